import { expect, test, vi } from 'vitest'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import type { WorkerPair } from '../support/java-debezium.ts'
import { expectStrictParity, type StrictCase } from '../support/strict-comparison.ts'
import { Database, WAIT } from './database.ts'

interface PostgresCase extends StrictCase {
  /** Scripts to run after the slots exist, but before the connectors start. */
  readonly whileStopped?: readonly string[]
}

const AFTER = 'value.payload.after'
const BIG_TEXT = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)"
const BIG_FLOATS = 'ARRAY(SELECT sqrt(n) FROM generate_series(1, 2000) n)'
const insertRows = (id: number) => `
  INSERT INTO users VALUES (${id}, '123-45-6789', 'secret');
  INSERT INTO keyed VALUES (${id}, 'a', 'b', 1);
  INSERT INTO types VALUES (${id}, '{1}', '{{1,2},{3,4}}', '{{2020-01-01}}', 12300, '{1200}', 'ann',
    'b=>1, aa=>2, zebra=>NULL, 10=>x');`
const toasted = (table: string, key: string, value: string) =>
  `CREATE TABLE ${table} (${key} PRIMARY KEY, n int, big text);
  INSERT INTO ${table} VALUES (${value}, 1, ${BIG_TEXT});`

const CASES: Record<string, PostgresCase> = {
  'removed settings, masks, keys and types': {
    setup: `CREATE EXTENSION hstore; CREATE DOMAIN amount AS int; CREATE TYPE mood AS ENUM ('sad');
      CREATE TABLE users (id int PRIMARY KEY, ssn text, "pass-word" text);
      CREATE TABLE keyed (id int PRIMARY KEY, tenant text, region text NOT NULL, n int);
      CREATE TABLE types (id int PRIMARY KEY, amounts amount[], grid int[], days date[],
        hundreds numeric(5, -2), list numeric(5, -2)[], who name, tags hstore);
      CREATE TABLE moods (id int PRIMARY KEY, mood mood, moods mood[]);
      CREATE TABLE others (id int PRIMARY KEY, mood mood);
      CREATE TABLE stamped (id int PRIMARY KEY, at timestamp NOT NULL);
      INSERT INTO stamped VALUES (1, '2020-01-01'); ${insertRows(1)}`,
    settings: {
      'table.blacklist': 'public.others',
      'sanitize.field.names': true,
      'column.mask.with.6.chars': '.*pass-word',
      'column.truncate.to.4.chars': '.*pass-word',
      'message.key.columns': 'public.keyed:tenant,region',
      'column.exclude.list': 'public.keyed.(tenant|region)',
      'time.precision.mode': 'nanoseconds',
    },
    changes: [
      insertRows(2),
      "ALTER TYPE mood ADD VALUE 'ok'",
      "INSERT INTO moods VALUES (1, 'sad'); INSERT INTO others VALUES (1, 'sad')",
      "INSERT INTO moods VALUES (2, 'ok', '{ok}'); INSERT INTO others VALUES (2, 'ok')",
    ],
    counts: { users: 2, keyed: 2, types: 2, moods: 2, others: 2 },
    kept: [
      ['users', 0, `${AFTER}.pass_word`, '****'],
      ['keyed', 0, 'key.payload', { tenant: 'a', region: 'b' }],
      ['types', 1, `${AFTER}.amounts`, [1]],
      ['types', 1, `${AFTER}.grid`, null],
      ['types', 1, `${AFTER}.hundreds`, 'ew=='],
      ['types', 1, `${AFTER}.who`, 'ann'],
      ['types', 1, `${AFTER}.tags`, '{"10":"x","b":"1","aa":"2","zebra":null}'],
    ],
    failure: { sql: 'DELETE FROM stamped', java: 'required field: "at"', ours: 'stamped.at' },
    warnings: [
      'table.blacklist applies here',
      'sanitize.field.names applies here',
      'pass-word is masked here',
      'excluded column public.keyed.region',
      'optionality and defaults of public.keyed',
      'amounts is an array of a domain',
      'multidimensional array in public.types.grid',
      'hundreds has the scale -2',
      'values of public.types.who',
      'keys of an hstore',
      'values of the enum mood',
      'missing value of the NOT NULL column public.stamped.at',
    ],
  },

  'DDL while the connector is stopped, and unknown types': {
    setup: `CREATE TYPE pair AS (a int, b text); CREATE DOMAIN amount AS int;
      CREATE TABLE rekeyed (id int PRIMARY KEY, n int NOT NULL);
      CREATE TABLE required (id int PRIMARY KEY, n int, m int);
      CREATE TABLE dropped (id int PRIMARY KEY, n int NOT NULL DEFAULT 3);
      CREATE TABLE renamed (id int PRIMARY KEY);
      CREATE TABLE unknown (id int PRIMARY KEY, pairs pair[], amounts amount[], who name, ssn text)`,
    settings: {
      'snapshot.mode': 'no_data',
      'include.unknown.datatypes': true,
      'column.blacklist': 'public.unknown.ssn',
    },
    whileStopped: [
      `INSERT INTO rekeyed VALUES (1, 2); DELETE FROM rekeyed; INSERT INTO required VALUES (1);
        INSERT INTO dropped VALUES (1); INSERT INTO renamed VALUES (1)`,
      `ALTER TABLE rekeyed DROP CONSTRAINT rekeyed_pkey, ADD PRIMARY KEY (n);
        UPDATE required SET n = 1, m = 1; DROP TABLE dropped; ALTER TABLE renamed RENAME TO other;
        ALTER TABLE required ALTER n SET NOT NULL, ALTER m SET NOT NULL, ALTER m SET DEFAULT 7`,
    ],
    changes: [
      `INSERT INTO unknown VALUES (1, '{"(1,a)"}', '{1}', 'ann', '123'), (2, '{NULL}', NULL, '', '')`,
    ],
    counts: { rekeyed: 3, required: 2, dropped: 1, renamed: 1, unknown: 2 },
    kept: [
      ['rekeyed', 0, 'key.payload', { id: 1 }],
      ['required', 0, `${AFTER}.n`, null],
      ['dropped', 0, 'key.payload', { id: 1 }],
      ['unknown', 0, `${AFTER}.ssn`, undefined],
      ['unknown', 1, `${AFTER}.pairs`, [null]],
    ],
    warnings: [
      'column.blacklist applies here',
      'defaults of public.rekeyed',
      'defaults of public.dropped',
      'defaults of public.renamed',
      'A row of public.required',
      'items of public.unknown.pairs',
    ],
  },

  'removed transform settings, and an unchanged TOAST value in a NOT NULL column': {
    setup: `CREATE TABLE listed (id int PRIMARY KEY); INSERT INTO listed VALUES (1);
      CREATE TABLE toast (id int PRIMARY KEY, n int, floats float8[] NOT NULL);
      CREATE TABLE unlisted (id int PRIMARY KEY); INSERT INTO unlisted VALUES (1);
      INSERT INTO toast VALUES (1, 1, ${BIG_FLOATS})`,
    settings: {
      'table.whitelist': 'public.(listed|toast)',
      transforms: 'unwrap',
      'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
      'transforms.unwrap.drop.tombstones': false,
      'transforms.unwrap.delete.handling.mode': 'rewrite',
    },
    changes: ['DELETE FROM listed; INSERT INTO listed VALUES (2)'],
    counts: { listed: 3, unlisted: 1 },
    kept: [['listed', 1, 'value.payload', { id: 1, __deleted: 'true' }]],
    failure: { sql: 'UPDATE toast SET n = 2', java: 'field: "floats"', ours: 'toast.floats' },
    warnings: [
      'table.whitelist applies here',
      'drop.tombstones applies here',
      'delete.handling.mode applies here',
      'unchanged TOAST value of the NOT NULL column public.toast.floats',
    ],
  },

  ReselectColumnsPostProcessor: {
    setup: `CREATE TABLE wide (id int PRIMARY KEY, n int, big text, skipped text, cut text,
        floats float8[], ids uuid[], place point);
      INSERT INTO wide VALUES (1, 1, ${BIG_TEXT}, ${BIG_TEXT}, ${BIG_TEXT}, ${BIG_FLOATS},
        ARRAY(SELECT md5(n::text)::uuid FROM generate_series(1, 400) n));
      ${toasted('quoted', '"myId" int', '1')} ${toasted('dated', 'id date', "'2020-01-01'")}
      ${toasted('decimal', 'id numeric', '1.5')} ${toasted('texts', 'id text', "'a''b'")}
      ${toasted('gone', 'id int', '1')}`,
    settings: {
      'post.processors': 'again',
      'post.processors.again.type': 'io.debezium.processors.reselect.ReselectColumnsPostProcessor',
      'post.processors.again.reselect.columns.exclude.list': 'public.wide:skipped',
      'column.truncate.to.40.chars': '.*cut',
    },
    changes: [
      `${['wide', 'quoted', 'dated', 'decimal', 'texts', 'gone'].map((table) => `UPDATE ${table} SET n = 2;`).join('')}
        UPDATE wide SET place = '(1,2)'; DELETE FROM gone`,
    ],
    counts: { wide: 3, quoted: 2, dated: 2, decimal: 2, texts: 2, gone: 4 },
    kept: [
      ['texts', 1, `${AFTER}.big`, expect.stringMatching(/^[\da-f]{6400}$/)],
      ['wide', 1, `${AFTER}.skipped`, '__debezium_unavailable_value'],
    ],
    warnings: ['row in public.quoted', 'row in public.dated', 'row in public.gone'],
  },
}

export function compareStrictMode(setup: () => [ExternalServer, WorkerPair]): void {
  test.for(Object.keys(CASES))('strict mode equals Java Debezium: %s', async (title) => {
    const [server, workers] = setup()
    const { whileStopped, ...testCase } = CASES[title]!
    const name = `strict${Object.keys(CASES).indexOf(title)}`
    const publication = 'CREATE PUBLICATION dbz_publication FOR ALL TABLES'
    const database = await Database.create(server, name, `${testCase.setup}; ${publication}`)
    if (whileStopped !== undefined) {
      const slots = ['java', 'ours', 'usual'].map(
        (side) => `SELECT pg_create_logical_replication_slot('${name}_${side}', 'pgoutput')`,
      )
      await database.run(...slots, ...whileStopped)
    }
    const caseDatabase = {
      settingsFor: (side: string) => ({ ...database.settings, 'slot.name': `${name}_${side}` }),
      whenStreaming: () => vi.waitUntil(async () => (await database.streams()) === 3, WAIT),
      run: (sql: string) => database.run(sql),
      topicOf: (table: string) => `${name}.public.${table}`,
    }
    await expectStrictParity(workers, name, caseDatabase, testCase)
  })
}
