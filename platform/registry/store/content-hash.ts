import { createHash } from 'node:crypto'
import { cacheByIdentity } from '../../../src/base/cache-by-identity.ts'
import type { SchemaContent, SchemaVersion } from './records.ts'

/** Identifies a schema's content. It is Confluent's MD5, unless there are metadata or rules. */
const hashOf = cacheByIdentity((content: SchemaContent): string => {
  const { schema, references, metadata, ruleSet } = content
  const md5 = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(version | 0)
    md5.update(name).update(subject).update(bytes)
  }
  if ((metadata ?? ruleSet) !== undefined) md5.update(sortedJson([metadata, ruleSet]))
  return md5.digest('hex')
})

/** The same text can be both an Avro schema and a JSON Schema, and then needs two IDs. */
export function identityOf(content: SchemaContent): string {
  return content.schemaType + hashOf(content)
}

export function guidOf(version: SchemaVersion): string {
  const { md5 } = version
  const hex = md5 === undefined ? hashOf(version) : Buffer.from(md5, 'base64').toString('hex')
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** JSON text that does not depend on the order of keys. */
export function sortedJson(value: unknown): string {
  return JSON.stringify(value ?? null, (_key, item: unknown) =>
    typeof item === 'object' && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  )
}
