import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Schema } from '../api/data/schema.ts'
import type { ConnectRecord, Transform } from '../api/plugin-types.ts'
import { Struct } from '../api/data/struct.ts'
import { DataError } from '../api/errors.ts'
import { fieldReader } from './requirements.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { REPLACE_NULL } from './transform-settings.ts'

/** `SetSchemaMetadata`: sets a schema's name or version. */
export const setSchemaMetadataPlugins = keyValuePlugins(
  'SetSchemaMetadata',
  new ConfigDef([
    setting('schema.name', 'string', null, { importance: 'high', documentation: 'The new name.' }),
    setting('schema.version', 'int', null, {
      importance: 'high',
      documentation: 'The new version.',
    }),
    REPLACE_NULL,
  ]),
  (config, side) => new SetSchemaMetadata(config, side),
)

class SetSchemaMetadata implements Transform {
  readonly #side: Side
  readonly #read: ReturnType<typeof fieldReader>
  readonly #name: string | null
  readonly #version: number | null
  readonly #schemaOf = cacheByIdentity((schema: Schema) => {
    // Kafka's transform always calls fields(), so it works only for structs.
    if (schema.type !== 'STRUCT') throw new DataError('Cannot list fields on non-struct type')
    return schema.with({
      name: this.#name ?? schema.name,
      version: this.#version ?? schema.version,
    })
  })

  constructor(config: Config, side: Side) {
    this.#side = side
    this.#name = config.nullableString('schema.name')
    this.#version = config.nullableNumber('schema.version')
    if (this.#name === null && this.#version === null) {
      throw new ConfigError('Neither schema name nor version configured')
    }
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R): R {
    const { schema, value } = this.#side.of(record)
    if (schema === null) {
      if (value === null) return record
      throw new DataError('Schema required for [updating schema metadata]')
    }
    const changed = this.#schemaOf(schema)
    if (!(value instanceof Struct)) return this.#side.replace(record, changed, value)
    const struct = new Struct(changed)
    for (const { name } of changed.fields) struct.put(name, this.#read(value, name))
    return this.#side.replace(record, changed, struct)
  }
}
