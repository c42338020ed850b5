import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { Schema } from '../api/data/schema.ts'
import type { ConnectRecord, Transform } from '../api/plugin-types.ts'
import { copyFloatHint } from '../api/data/float-hints.ts'
import { Struct } from '../api/data/struct.ts'
import { structOf } from './schema-changes.ts'
import { keyValuePlugins, type Side } from './side.ts'

/** `HoistField`: wraps the key or value in a struct or map with a single field. */
export const hoistFieldPlugins = keyValuePlugins(
  'HoistField',
  new ConfigDef([
    setting('field', 'string', undefined, {
      documentation: 'The name of the field that wraps the key or value.',
    }),
  ]),
  (config, side) => new HoistField(config, side),
)

class HoistField implements Transform {
  readonly #side: Side
  readonly #field: string
  readonly #schemaOf = cacheByIdentity((schema: Schema) =>
    structOf([{ name: this.#field, schema }]),
  )

  constructor(config: Config, side: Side) {
    this.#side = side
    this.#field = config.string('field')
  }

  apply<R extends ConnectRecord>(record: R): R {
    const { schema, value } = this.#side.of(record)
    if (schema === null) {
      const map = new Map([[this.#field, value]])
      copyFloatHint(record, this.#side.name, map, this.#field)
      return this.#side.replace(record, null, map)
    }
    const struct = new Struct(this.#schemaOf(schema)).put(this.#field, value)
    return this.#side.replace(record, struct.schema, struct)
  }
}
