// There is no Oracle server to test against, so these tests check the calls to the driver.
import oracledb from 'oracledb'
import { describe, expect, it } from 'vitest'
import { Decimal } from '../../../../connect/plugin-api.ts'
import { Database } from '../../../../connectors/jdbc/database.ts'
import type { WriteStatement } from '../../../../connectors/jdbc/dialect.ts'
import { OracleSession } from '../../../../connectors/jdbc/dialects/oracle-session.ts'
import { createOracleBatch } from '../../../../connectors/jdbc/dialects/oracle-statements.ts'
import { RowMapping } from '../../../../connectors/jdbc/source/row-mapping.ts'
import { sourceSettings } from '../../../../connectors/jdbc/source/source-settings.ts'

const FORMAT = "'SYYYY-MM-DD HH24:MI:SS.FF9'"
const PROPERTIES = {
  'connection.url': 'jdbc:oracle:thin:@//127.0.0.1:1/pdb',
  mode: 'bulk',
  'numeric.mapping': 'best_fit',
  'timestamp.granularity': 'nanos_long',
}
const values = sourceSettings.read(PROPERTIES)
const database = new Database(values, PROPERTIES)

function batchOf(kind: WriteStatement['kind']) {
  const keys = [{ name: '"ID"', type: 'INT64', typeName: 'NUMBER' }] as const
  const others = [{ name: '"AT"', type: 'TIMESTAMP', typeName: 'TIMESTAMP(6)' }] as const
  const statement = { kind, table: '"T"', keys, values: kind === 'delete' ? [] : others }
  return createOracleBatch(statement, [[9007199254740993n, 'time']], oracledb)
}

describe('Oracle', () => {
  it.each([
    [
      'insert',
      `INSERT INTO "T" ("ID","AT") VALUES (TO_NUMBER(:1),TO_TIMESTAMP(:2, ${FORMAT}))`,
      ['9007199254740993', 'time'],
    ],
    [
      'update',
      `UPDATE "T" SET "AT" = TO_TIMESTAMP(:1, ${FORMAT}) WHERE "ID" = TO_NUMBER(:2)`,
      ['time', '9007199254740993'],
    ],
    ['delete', 'DELETE FROM "T" WHERE "ID" = TO_NUMBER(:1)', ['9007199254740993']],
    [
      'upsert',
      `MERGE INTO "T" existing USING (SELECT TO_NUMBER(:1) "ID",TO_TIMESTAMP(:2, ${FORMAT}) "AT" FROM dual) incoming ` +
        'ON (existing."ID" = incoming."ID") WHEN MATCHED THEN UPDATE SET existing."AT" = incoming."AT" ' +
        'WHEN NOT MATCHED THEN INSERT ("ID","AT") VALUES (incoming."ID",incoming."AT")',
      ['9007199254740993', 'time'],
    ],
  ] as const)('binds an %s in the order of its SQL', (kind, sql, binds) => {
    expect(batchOf(kind)).toMatchObject({ sql, binds: [binds] })
  })

  it('sizes binds in bytes, and binds long values as LOBs', () => {
    const columns = [
      { name: 'a', type: 'STRING', typeName: 'VARCHAR2' },
      { name: 'b', type: 'STRING', typeName: 'CLOB' },
      { name: 'c', type: 'BYTES', typeName: 'BLOB' },
      { name: 'd', type: 'DECIMAL', typeName: 'NUMBER' },
      { name: 'e', type: 'STRING', typeName: 'NVARCHAR2' },
      { name: 'f', type: 'STRING', typeName: 'NCLOB' },
      { name: 'g', type: 'BYTES', typeName: 'LONG RAW' },
    ] as const
    const rows = [
      [
        '😀',
        'x'.repeat(4001),
        Buffer.alloc(2001),
        Decimal.parse('-0.10'),
        'x'.repeat(1000),
        'x'.repeat(1001),
        Buffer.alloc(2001),
      ],
      columns.map(() => null),
    ]
    const { bindDefs } = createOracleBatch(
      { kind: 'insert', table: 't', keys: [], values: columns },
      rows,
      oracledb,
    )
    expect(bindDefs).toEqual([
      { type: oracledb.DB_TYPE_VARCHAR, maxSize: 4 },
      { type: oracledb.DB_TYPE_CLOB },
      { type: oracledb.DB_TYPE_BLOB },
      { type: oracledb.DB_TYPE_VARCHAR, maxSize: 5 },
      { type: oracledb.DB_TYPE_NVARCHAR, maxSize: 1000 },
      { type: oracledb.DB_TYPE_NCLOB },
      { type: oracledb.DB_TYPE_RAW, maxSize: 2001 },
    ])
  })

  it('selects timestamps as text and maps numbers by precision', async () => {
    const executed: string[] = []
    const metaData = [
      { name: 'ID', dbType: oracledb.DB_TYPE_NUMBER, precision: 18, scale: 0, nullable: false },
      { name: 'N', dbType: oracledb.DB_TYPE_NUMBER, precision: 0, scale: -127, nullable: true },
      { name: 'AT', dbType: oracledb.DB_TYPE_TIMESTAMP, nullable: true },
      { name: 'SPAN', dbType: oracledb.DB_TYPE_INTERVAL_DS, nullable: true },
      { name: 'X', dbType: oracledb.DB_TYPE_XMLTYPE, dbTypeName: 'SYS.XMLTYPE', nullable: true },
    ]
    const resultSet = {
      getRows: async () => [
        ['9007199254740993', '.5', ' 1970-01-01 00:00:01.000000001', null, '<a/>'],
      ],
    }
    const connection = {
      getStatementInfo: async () => ({ metaData }),
      execute: async (sql: string) => (executed.push(sql), { resultSet }),
    } as unknown as oracledb.Connection
    const { signal: closed } = new AbortController()
    const session = await OracleSession.open({
      driver: oracledb,
      connection,
      closed,
      calendar: database.calendar,
    })
    const cursor = await session.openCursor('SELECT * FROM t', 10)
    expect(executed.at(-1)).toBe(
      `SELECT "ID","N",TO_CHAR(CAST("AT" AS TIMESTAMP(9)), ${FORMAT}),NULL,"X" FROM (SELECT * FROM t\n) WHERE ROWNUM > 0`,
    )
    const options = { description: 'T', values, database, context: { warn: () => {} } }
    const struct = new RowMapping('T', cursor.columns, options).structOf((await cursor.read())[0]!)
    expect(struct.schema.fields.map(({ name }) => struct.get(name))).toEqual([
      9007199254740993n,
      new Decimal(5n * 10n ** 126n, 127),
      1_000_000_001,
      '<a/>',
    ])
  })

  it('has no year 0', () => {
    const { dialect, calendar } = database
    const text = '-0001-12-31 00:00:00'
    const lastDayBc = dialect.readTimestamp(text, calendar)
    expect(calendar.parse('0001-01-01').epochMs - lastDayBc.epochMs).toBe(86_400_000)
    expect(dialect.writeTimestamp(lastDayBc, 'DATE', calendar)).toBe(text)
  })

  it('writes a floating-point default that NUMBER cannot hold', () => {
    expect(database.dialect.defaultLiteral(-Infinity, 'FLOAT64')).toBe("TO_BINARY_DOUBLE('-INF')")
  })

  it('distinguishes bad rows and outages from other errors', () => {
    const kinds = ['ORA-12899: a', 'NJS-500: b', 'NJS-519: b', 'ORA-01017: c'].map((text) =>
      database.dialect.classify(new Error(text)),
    )
    expect(kinds).toEqual(['data', 'transient', 'transient', 'other'])
  })
})
