import type { Cluster } from '../../fixture/index.ts'
import { changeLoad, CHANGE_KINDS } from './change-load.ts'
import { mysqlTarget, postgresTarget, sqliteTarget } from './database-targets.ts'
import { avroSettings, ORDER_SCHEMA, ordersFrom, PRODUCE_ROWS, type SinkTarget } from './orders.ts'
import type { SinkLoad } from './sink-speed.ts'
import { snowflakeTarget } from './snowflake-target.ts'
import { hdfsTarget, openSearchTarget, s3Target } from './storage-targets.ts'

interface SinkRow {
  /** The prefix of its measurements' IDs. */
  readonly id: string
  readonly start: (cluster: Cluster, rows: number) => Promise<SinkLoad>
}

export const SINK_LOADS: Readonly<Record<string, SinkRow>> = {
  postgres: insertRow('jdbc.postgres.insert', postgresTarget),
  ...changeRows('postgres', postgresTarget),
  mysql: insertRow('jdbc.mysql.insert', mysqlTarget),
  ...changeRows('mysql', mysqlTarget),
  sqlite: insertRow('jdbc.sqlite.insert', sqliteTarget),
  opensearch: insertRow('sink.opensearch', openSearchTarget),
  s3: insertRow('sink.s3', () => s3Target('json')),
  's3-bytes': insertRow('sink.s3-bytes', () => s3Target('bytes')),
  hdfs: insertRow('sink.hdfs', hdfsTarget),
  snowflake: insertRow('sink.snowflake', snowflakeTarget),
}

function changeRows(database: string, start: typeof postgresTarget): Record<string, SinkRow> {
  const rows = CHANGE_KINDS.map((kind): [string, SinkRow] => [
    `${database}-${kind}`,
    {
      id: `jdbc.${database}.${kind}`,
      start: async (cluster, rows) => changeLoad(cluster, await start(), kind, rows),
    },
  ])
  return Object.fromEntries(rows)
}

function insertRow(id: string, start: () => Promise<SinkTarget>): SinkRow {
  return { id, start: async (cluster, rows) => insertLoad(cluster, await start(), rows) }
}

function insertLoad(cluster: Cluster, target: SinkTarget, rows: number): SinkLoad {
  const { batchRows, needsSchema } = target
  const options = needsSchema ? { valueSchema: { schema: ORDER_SCHEMA } } : {}
  return {
    rows,
    produce: async (topic) => {
      for (let done = 0; done < rows; done += PRODUCE_ROWS) {
        const records = ordersFrom(done, PRODUCE_ROWS).map((order) => ({
          value: needsSchema ? order : JSON.stringify(order),
        }))
        await cluster.produce(topic, records, options)
      }
    },
    create: (name) => target.create(name),
    connector: (name) => ({
      ...(needsSchema && avroSettings(cluster, 'value')),
      ...target.connector(name),
    }),
    progress: (name, topic) => target.countRows(name, topic),
    bareSteps: (name) =>
      Array.from({ length: rows / batchRows }, (_, index) => {
        const orders = ordersFrom(index * batchRows, batchRows)
        return () => target.write(name, orders)
      }),
    [Symbol.asyncDispose]: () => target[Symbol.asyncDispose](),
  }
}
