import { expect, test } from 'vitest'
import type { Side } from '../support/java-debezium.ts'
import { valueAt } from '../support/record-differences.ts'
import { expectStrictParity, type StrictCase } from '../support/strict-comparison.ts'
import { runSql } from './database.ts'
import { settingsWithHistory, type JavaSetup } from './java-comparison.ts'

const AFTER = 'value.payload.after'
const CONVERTERS = 'io.debezium.connector.binlog.converters'
/** With a small cache, the server can neither log nor roll back this statement, and logs an incident. */
const INCIDENT = "INSERT INTO unsafe VALUES (REPEAT('x', 100000))"
const createTable = (name: string) => `CREATE TABLE ${name} (id INT PRIMARY KEY,
  flag BOOLEAN, one TINYINT(1) NOT NULL DEFAULT 1, plain TINYINT, wide TINYINT UNSIGNED,
  sink_flag BOOLEAN DEFAULT TRUE, sink_real REAL DEFAULT 1.5, sink_float FLOAT,
  sink_text VARCHAR(9) DEFAULT 'x', sink_national NCHAR(3),
  day DATE NOT NULL, due DATE DEFAULT '2020-01-02', at DATETIME NOT NULL DEFAULT 0,
  exact DATETIME(6), zoned TIMESTAMP(3) NULL, created TIMESTAMP NOT NULL DEFAULT NOW());`
const insertRows = (name: string, id: number) => `INSERT INTO ${name} VALUES
  (${id}, 2, -1, 3, 200, 0, 1.1, 1.1, 'é', 'é', '0001-02-03', '2021-01-01', '2020-01-01 01:02:03',
    '2020-01-01 01:02:03.123456', '2020-01-01 01:02:03.120', '2020-01-01'),
  (${id + 1}, NULL, 0, NULL, 0, NULL, NULL, NULL, NULL, NULL, 0, NULL, 0, 0, 0, 0);`

const createLiterals = (name: string) => String.raw`CREATE TABLE ${name} (id INT PRIMARY KEY,
  e ENUM('a\\b', 'c ', "it's") DEFAULT 'a\\b', s SET('a\nb', 'c') DEFAULT 'a\nb',
  d DECIMAL(5,2) DEFAULT 1.005, f FLOAT(5,2) DEFAULT 0.1, y YEAR DEFAULT 99, b BINARY(2) DEFAULT 'a',
  h VARBINARY(2) DEFAULT 0x61, v VARCHAR(9) DEFAULT 'it''s', bits BIT(4) DEFAULT 10,
  zoned TIMESTAMP NULL); INSERT INTO ${name} (id, zoned) VALUES (1, '2020-01-01');`

/** The first table of `counts` has rows in the snapshot. The table `''` stands for the schema changes. */
const CASES: Record<string, StrictCase> = {
  'the built-in converters': {
    setup: createTable('old') + insertRows('old', 1),
    settings: {
      converters: 'sink, one, wide, zero',
      'sink.type': `${CONVERTERS}.JdbcSinkDataTypesConverter`,
      'sink.selector.boolean': '.*sink_flag',
      'sink.selector.real': '.*sink_real,.*sink_float',
      'sink.selector.string': '.*sink_(text|national)',
      'one.type': 'io.debezium.connector.mysql.converters.TinyIntOneToBooleanConverter',
      'wide.type': `${CONVERTERS}.TinyIntOneToBooleanConverter`,
      'wide.selector': '.*wide',
      'wide.length.checker': false,
      'zero.type': `${CONVERTERS}.ZeroDateFallbackConverter`,
      'zero.fallback.datetime': '1999-01-01 00:00:01',
      'zero.fallback.timestamp': '1999-01-01T00:30:00+01:00',
      'zero.column.strict0.new.day.fallback': '1999-12-31',
      'time.precision.mode': 'connect',
    },
    changes: [insertRows('old', 3) + createTable('new') + insertRows('new', 1)],
    counts: { old: 4, new: 2 },
    kept: [
      ['old', 0, `${AFTER}.flag`, true],
      ['old', 0, `${AFTER}.exact`, 1_577_840_523_123_456],
    ],
    warnings: ['keeps the first value of strict0.old.exact'],
  },

  'DDL, an incident and ReselectColumnsPostProcessor': {
    setup: `CREATE TABLE a (id INT PRIMARY KEY, v INT COMMENT 'kept', w INT COMMENT 'lost', ssn INT);
      INSERT INTO a VALUES (1, 1, 1, 1); CREATE TABLE unsafe (t LONGTEXT) ENGINE MyISAM;
      CREATE TABLE late (id VARCHAR(9) PRIMARY KEY, n INT, flag BOOL, zoned TIMESTAMP(3) NULL, other INT)`,
    settings: {
      'include.schema.comments': true,
      'column.blacklist': '.*ssn',
      'post.processors': 'again',
      'again.type': 'io.debezium.processors.reselect.ReselectColumnsPostProcessor',
      'again.reselect.columns.include.list': 'strict1.late:(?!other).*',
    },
    changes: [
      `ALTER TABLE a CHANGE v x INT, MODIFY w INT; INSERT INTO a VALUES (2, 2, 2, 2);
        CREATE TABLE zz (r REAL); INSERT INTO zz VALUES (1.1); CREATE TABLE orders (n INT);
        DROP TABLE zz, orders`,
      'SET GLOBAL max_binlog_stmt_cache_size = 4096, GLOBAL binlog_stmt_cache_size = 4096',
      INCIDENT,
      'SET GLOBAL max_binlog_stmt_cache_size = DEFAULT, GLOBAL binlog_stmt_cache_size = DEFAULT',
      `BEGIN; INSERT INTO late (id) VALUES ('é''');
        UPDATE late SET n = 1, flag = 2, zoned = '2020-01-01 00:00:00.12', other = 1; COMMIT`,
    ],
    counts: { a: 2, zz: 1, late: 2, '': 15 },
    kept: [
      ['a', 1, AFTER, { id: 2, x: 2, w: 2 }],
      ['late', 0, `${AFTER}.n`, 1],
    ],
    failure: {
      sql: 'SET sql_log_bin = 0; CREATE TABLE hidden (n INT); SET sql_log_bin = 1; INSERT INTO hidden VALUES (1)',
      java: "whose schema isn't known",
      ours: 'the schema history must have the table',
    },
    warnings: [
      'column.blacklist applies here',
      'removed the comment of strict1.a.x',
      'REAL column strict1.zz.r',
      'statement on several tables',
      'The server reports lost changes',
      'definition of strict1.hidden is read from the server',
    ],
  },

  'literals, a redefined key and swapped columns': {
    setup: createLiterals('old') + 'CREATE TABLE swapped (a INT, b INT)',
    settings: { 'database.connectionTimeZone': '-03:30' },
    changes: [
      createLiterals('new'),
      'ALTER TABLE old CHANGE id ID BIGINT; INSERT INTO old (ID) VALUES (2)',
    ],
    counts: { old: 2, new: 1 },
    kept: [['new', 0, `${AFTER}.e`, 'a\\b']],
    failure: {
      sql: 'ALTER TABLE swapped CHANGE a b INT, CHANGE b a INT; INSERT INTO swapped VALUES (1, 2)',
      java: 'DebeziumException',
      ours: 'depends on a later one',
    },
    warnings: [
      'members of strict2.new.e',
      'default of strict2.old.b is',
      'key column strict2.old.ID',
      'ALTER TABLE strict2.swapped',
    ],
  },
}

export function compareStrictMode(setup: () => JavaSetup): void {
  test.for(Object.keys(CASES))('strict mode equals Java Debezium: %s', async (title) => {
    const { server, workers } = setup()
    const testCase = CASES[title]!
    const name = `strict${Object.keys(CASES).indexOf(title)}`
    const topicOf = (table: string) => (table === '' ? name : `${name}.${name}.${table}`)
    const run = (sql: string) =>
      runSql(server, `USE ${name}; SET sql_mode = ''; ${sql}`).catch((error: unknown) => {
        if (sql !== INCIDENT) throw error
      })
    await runSql(server, `CREATE DATABASE ${name}`)
    await run(testCase.setup)
    const first = topicOf(Object.keys(testCase.counts)[0]!)
    const database = {
      settingsFor: () => settingsWithHistory(server, name),
      whenStreaming: (sides: readonly Side[]) =>
        Promise.all(sides.map((side) => side.read(name, first, 1))),
      run,
      topicOf,
    }
    await expectStrictParity(workers, name, database, testCase)
  })

  test("strict mode rejects a snapshot in another time zone than the server's", async () => {
    const { server, workers } = setup()
    await runSql(
      server,
      `CREATE DATABASE zones; CREATE TABLE zones.t (at TIMESTAMP);
      INSERT INTO zones.t VALUES ('2020-01-01 12:00:00')`,
    )
    await using pair = await workers.run('zones', () => ({
      ...settingsWithHistory(server, 'zones'),
      'database.connectionTimeZone': 'Asia/Seoul',
    }))

    const [shifted] = await workers.java.read(pair.name, 'zones.zones.t', 1)
    expect(valueAt(shifted, `${AFTER}.at`)).toBe('2020-01-01T03:00:00Z')
    await expect(workers.ours.read(pair.name, 'zones.zones.t', 1)).rejects.toThrow(
      "Asia/Seoul is not the server's time zone",
    )
  })
}
