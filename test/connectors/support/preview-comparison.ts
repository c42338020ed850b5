// Compares the preview of a Debezium source with a real run.
import { expect, test } from 'vitest'
import type { Struct } from '../../../connect/api/data/struct.ts'
import type { SchemaAndValue } from '../../../connect/api/data/value.ts'
import { createMysqlPreview } from '../../../connectors/debezium/mysql/mysql-preview.ts'
import { createPostgresPreview } from '../../../connectors/debezium/postgres/postgres-preview.ts'
import { schemaFromJson } from '../../../connect/converters/json-schema-reader.ts'
import { jsonToData } from '../../../connect/converters/json-value-reader.ts'
import { JsonWriter } from '../../../connect/converters/json-writer.ts'
import type { Cluster } from '../../../fixture/index.ts'
import { createConnector, waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import type { SqlDatabase } from './signal-database.ts'

const WRITER = new JsonWriter({ hasNumericDecimals: false, replacesNull: true })
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const COLUMNS = `id int PRIMARY KEY, card varchar(255), price decimal(10,2) NOT NULL DEFAULT 1.5,
  born date, opens time(3), doc json, ratio double precision`
const VALUES = `'4111', 19.99, '1969-02-03', '08:30:00.125', '[1]', 0.5, '2024-01-02 03:04:05.678901', 'ab'`
const POSTGRES = {
  columns: `seen timestamp, raw bytea, "my tags" text[], zoned timestamptz`,
  values: `ARRAY['a"b', NULL], '2024-01-01Z'`,
}
const MYSQL = {
  columns: "seen datetime(6), raw blob, `my flag` bit(1), size enum('s', 'm')",
  values: "1, 'm'",
}

/** `createDatabase` gets the name of the connector. */
export function testPreview(
  cluster: () => Cluster,
  createDatabase: (name: string) => Promise<SqlDatabase>,
): void {
  test('a preview has the topics, schemas and rows of a real run', async () => {
    const k = cluster()
    const database = await createDatabase('previewed')
    const { name, namespace, isPostgres } = database
    const { columns, values } = isPostgres ? POSTGRES : MYSQL
    const insert = `INSERT INTO t VALUES (1, ${VALUES}, ${values})`
    const topic = `${name}.${namespace}.t`
    await database.sql(`CREATE TABLE t (${COLUMNS}, ${columns}); ${insert}`)

    // The sample is the row as the default modes represent it.
    const base = {
      ...Object.fromEntries(
        Object.entries(database.settings).map(([key, value]) => [key, String(value)]),
      ),
      'topic.creation.default.partitions': '1',
      'topic.creation.default.replication.factor': '1',
      'key.converter': JSON_CONVERTER,
      'value.converter': JSON_CONVERTER,
    }
    await createConnector(k, 'sampled', {
      ...base,
      'topic.prefix': 'sampled',
      'snapshot.mode': 'initial_only',
    })
    const first = await firstRecord(k, 'sampled', `sampled.${namespace}.t`)
    const row = (toData(first.value!).value as Struct).get('after') as Struct
    await k.connect.remove('sampled')

    const settings = {
      ...base,
      'column.exclude.list': 'ratio',
      'column.mask.with.3.chars': `${namespace}.t.card`,
      'decimal.handling.mode': 'string',
      'binary.handling.mode': 'hex',
      'time.precision.mode': 'connect',
      'field.name.adjustment.mode': 'avro',
      'skipped.operations': 'none',
      'provide.transaction.metadata': 'true',
      'heartbeat.interval.ms': '200',
    }
    const reports: string[] = []
    const preview = (isPostgres ? createPostgresPreview : createMysqlPreview)(settings, {
      connector: name,
      warn: (message) => reports.push(message),
      report: (_harm, _setting, message) => reports.push(message),
    })
    const records = await preview.emit({
      topic,
      timestampMs: 0,
      key: toData(first.key!),
      value: { schema: row.schema, value: row },
      json: { key: null, value: null },
    })
    const predicted = records.map(({ record }) =>
      outline(
        record.topic,
        toText({ schema: record.keySchema, value: record.key }),
        toText({ schema: record.valueSchema, value: record.value }),
      ),
    )

    const logged: unknown[] = []
    k.connect.follow(({ fields }) => logged.push(fields['message']))
    await createConnector(k, name, settings)
    await firstRecord(k, name, topic)
    await database.sql(`DELETE FROM t; ${insert}; UPDATE t SET card = '5500'; TRUNCATE TABLE t`)
    await database.signal(['signal-1', 'log', { message: 'sample' }])
    if (isPostgres) await database.sql("SELECT pg_logical_emit_message(true, 'sample', '{}')")

    const others = ['.notes', '.transaction', `.${namespace}.signals`, isPostgres ? '.message' : '']
    const topics = [topic, `__debezium-heartbeat.${name}`, ...others.map((suffix) => name + suffix)]
    const outlinesOf = async (each: string) =>
      (await k.read(each).catch(() => [])).map(({ key, value }) => outline(each, key, value))
    await expect
      .poll(async () => new Set((await Promise.all(topics.map(outlinesOf))).flat()))
      .toEqual(new Set(predicted))
    expect(reports).toEqual([expect.stringContaining('"ratio" in column.exclude.list')])
    expect(logged).toContain(`${name}-0: ${reports[0]}`)
    await k.connect.remove(name)
  })
}

async function firstRecord(k: Cluster, connector: string, topic: string) {
  await waitWhileRunning(k, connector, async () => (await k.read(topic).catch(() => [])).length > 0)
  return (await k.read(topic))[0]!
}

function toData(text: string): SchemaAndValue {
  const { schema, payload } = JSON.parse(text)
  return jsonToData(schemaFromJson(schema, false), payload, false)
}

function toText({ schema, value }: SchemaAndValue): string | null {
  return schema && `{"schema":${WRITER.schema(schema)},"payload":${WRITER.value(schema, value)}}`
}

/** Leaves out times, positions and IDs. */
function outline(topic: string, keyText: string | null, valueText: string | null): string {
  const key = JSON.parse(keyText ?? '{}')
  const value = JSON.parse(valueText ?? '{}')
  const { op, before, after, status } = value.payload ?? {}
  return JSON.stringify([topic, op, status, before, after, key.schema, value.schema])
}
