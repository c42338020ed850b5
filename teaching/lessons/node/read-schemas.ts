import type { Cluster, ReadRecord } from '../../../fixture/index.ts'
import type { SchemasState, SerializedRecord } from '../../../dashboard/model/index.ts'
import {
  hasSchemaPrefix,
  PREFIX_BYTES,
  readSchemaId,
} from '../../../platform/registry/client/wire-format.ts'
import { jsonText, type Json } from '../../../src/base/exact-json.ts'
import { attempt } from '../../../src/base/attempt.ts'
import type { FixtureHost } from '../runner/fixture-host.ts'

const REFRESH_MS = 1500
const SHOWN_RECORDS = 20
const SHOWN_BYTES = 40
const SHOWN_LENGTH = 200

interface Field {
  readonly name: string
  readonly type: unknown
  readonly default?: unknown
}

/**
 * Supplies the Schemas view, and keeps it current while frames are read, because the student can
 * also register and produce. Returns a function that reads at once.
 */
export function watchSchemas(host: FixtureHost, topic: string): () => Promise<void> {
  let schemas: SchemasState | null = null
  let [started, applied, dueMs] = [0, 0, Infinity]
  const refresh = async (): Promise<void> => {
    const number = ++started
    dueMs = Infinity
    try {
      const read = await readSchemas(host.k, topic)
      if (number > applied) [schemas, applied] = [read, number]
    } finally {
      dueMs = host.clock.monoMs() + REFRESH_MS
    }
  }
  host.exhibits = () => {
    // The view keeps its last state while the registry is down.
    if (host.clock.monoMs() >= dueMs) refresh().catch(() => undefined)
    return schemas === null ? [] : [{ id: 'schemas', view: 'schemas', schemas }]
  }
  return refresh
}

/** Reads the subject of a topic's values, and the topic's last records. */
export async function readSchemas(k: Cluster, topic: string): Promise<SchemasState> {
  const subject = `${topic}-value`
  const { client } = k.registry.components
  const config = await k.registry.request('GET', `config/${subject}?defaultToGlobal=true`)
  const numbers = (await k.registry.request('GET', `subjects/${subject}/versions`)) as number[]
  const versions = await Promise.all(numbers.map((number) => client.version(subject, number)))
  return {
    topic,
    subject,
    compatibility: (config as { readonly compatibilityLevel: string }).compatibilityLevel,
    versions: versions.map(({ version, id, schema }) => ({
      version,
      id,
      fields: fieldsOf(schema),
    })),
    records: (await k.read(topic)).slice(-SHOWN_RECORDS).map(describeRecord),
  }
}

/** Such as `00 2a`. */
export function hex(bytes: Buffer): string {
  return bytes.toString('hex').replaceAll(/..(?!$)/g, '$& ')
}

/** The student may have registered a schema that is not an Avro record. */
function fieldsOf(schema: string): readonly string[] {
  try {
    return (JSON.parse(schema) as { readonly fields: readonly Field[] }).fields.map((field) => {
      const type = typeof field.type === 'string' ? field.type : JSON.stringify(field.type)
      const fallback = 'default' in field ? ` = ${JSON.stringify(field.default)}` : ''
      return `${field.name}: ${type}${fallback}`
    })
  } catch {
    return [schema.slice(0, SHOWN_LENGTH)]
  }
}

function describeRecord(record: ReadRecord): SerializedRecord {
  const bytes = record.bytes ?? Buffer.alloc(0)
  const prefixBytes = hasSchemaPrefix(bytes) ? PREFIX_BYTES : 0
  return {
    offset: record.offset,
    schemaId: prefixBytes === 0 ? null : readSchemaId(bytes),
    prefix: hex(bytes.subarray(0, prefixBytes)),
    payload:
      hex(bytes.subarray(prefixBytes, SHOWN_BYTES)) + (bytes.length > SHOWN_BYTES ? ' …' : ''),
    decoded: decode(record),
  }
}

function decode(record: ReadRecord): string | null {
  return attempt(() => jsonText(record.decoded as Json).slice(0, SHOWN_LENGTH))
}
