import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  checkConnectorFiles,
  type CheckOptions,
  type CheckReport,
} from '../../../../connect/check/index.ts'
import { bundledPlugins } from '../../../../connectors/index.ts'

export type Settings = Readonly<Record<string, string>>

export const AVRO = 'io.confluent.connect.avro.AvroConverter'
export const UNWRAP = 'io.debezium.transforms.ExtractNewRecordState'
export const FILE_SINK = { name: 'sink', 'connector.class': 'FileStreamSink', topics: 'orders' }
export const FILE_SOURCE = {
  name: 'source',
  'connector.class': 'FileStreamSource',
  topic: 'orders',
}
export const JDBC_SINK = {
  name: 'jdbc',
  'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
  'connection.url': 'jdbc:postgresql://db.invalid/shop',
  topics: 'shop.public.orders',
  'table.name.format': 'orders',
}
export const POSTGRES = {
  name: 'cdc',
  'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
  'database.hostname': 'db.invalid',
  'database.user': 'app',
  'database.dbname': 'shop',
  'plugin.name': 'pgoutput',
  'topic.prefix': 'shop',
}

/** A source without deletes, and so without tombstones. */
export const APPEND_ONLY = { ...POSTGRES, 'skipped.operations': 'u,d,t' }

export const SCHEMALESS = {
  'value.converter': 'JsonConverter',
  'value.converter.schemas.enable': 'false',
}

export function registryConverter(className = AVRO, url = 'https://registry.invalid'): Settings {
  return { 'value.converter': className, 'value.converter.schema.registry.url': url }
}

/** The settings of transforms, by alias. */
export function transforms(all: Readonly<Record<string, Settings>>): Settings {
  const entries = Object.entries(all).flatMap(([alias, settings]) =>
    Object.entries(settings).map(([name, text]) => [`transforms.${alias}.${name}`, text]),
  )
  return { transforms: Object.keys(all).join(), ...Object.fromEntries(entries) }
}

/** Checks one file for each entry. Settings become a properties file, in their order. */
export async function check(
  files: readonly (Settings | string)[],
  options: Partial<CheckOptions> = {},
): Promise<CheckReport> {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-check-'))
  try {
    const paths = files.map((content, index) => {
      const path = join(directory, `file-${index}`)
      const lines = Object.entries(content).map(
        ([name, text]) => `${name}=${text.replaceAll('\\', '\\\\')}`,
      )
      writeFileSync(path, typeof content === 'string' ? content : lines.join('\n'))
      return path
    })
    return await checkConnectorFiles(paths, { plugins: bundledPlugins, ...options })
  } finally {
    rmSync(directory, { recursive: true })
  }
}

/** `KIND SETTING` for every finding of the connectors. */
export function summaryOf({ connectors }: CheckReport): readonly string[] {
  return connectors.flatMap(({ findings }) =>
    findings.map(({ kind, setting }) => `${kind} ${setting}`),
  )
}
