import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { Schema } from '../api/data/schema.ts'
import { sortLikeHashMap } from '../api/data/map-order.ts'
import type { ConnectRecord, PluginContext, Transform } from '../api/plugin-types.ts'
import { copyFloatHint } from '../api/data/float-hints.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import type { FieldPath } from './field-path.ts'
import { fieldReader, requireMap, requireStruct } from './requirements.ts'
import { structOf } from './schema-changes.ts'
import { transformPlugin } from './side.ts'
import {
  FIELD_SYNTAX,
  nonEmpty,
  readFieldPath,
  readNames,
  REPLACE_NULL,
} from './transform-settings.ts'

const PURPOSE = 'copying fields from value to key'

/** `ValueToKey`: builds a new key from fields of the value. */
export const valueToKeyPlugin = transformPlugin(
  'ValueToKey',
  new ConfigDef([
    nonEmpty(
      setting('fields', 'list', undefined, {
        importance: 'high',
        documentation: 'The fields of the value that make up the key.',
      }),
    ),
    REPLACE_NULL,
    FIELD_SYNTAX,
  ]),
  (config, context) => new ValueToKey(config, context),
)

class ValueToKey implements Transform {
  readonly #context: PluginContext
  /** A field of the key is named by its whole path. */
  readonly #fields: readonly { readonly name: string; readonly path: FieldPath }[]
  readonly #read: ReturnType<typeof fieldReader>
  readonly #schemaOf = cacheByIdentity((schema: Schema) =>
    structOf(
      this.#fields.map(({ name, path }) => {
        const field = path.fieldIn(schema)
        if (field === null) throw new DataError(`Field does not exist: ${name}`)
        return { name, schema: field.schema }
      }),
    ),
  )

  constructor(config: Config, context: PluginContext) {
    this.#context = context
    this.#fields = [...readNames(config, 'fields', context)].map((name) => ({
      name,
      path: readFieldPath(name, config),
    }))
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R): R {
    const { valueSchema, value } = record
    if (valueSchema === null) {
      const map = requireMap(value, PURPOSE)
      const key = new Map<Value, Value>()
      for (const { name, path } of this.#fields) {
        const parent = path.parentInMap(map)
        const last = path.steps.at(-1) ?? ''
        key.set(name, parent?.get(last) ?? null)
        if (parent !== null) copyFloatHint(parent, last, key, name)
      }
      sortLikeHashMap(key, this.#context, { capacity: this.#fields.length })
      return { ...record, keySchema: null, key }
    }
    const struct = requireStruct(value, valueSchema, PURPOSE)
    const key = new Struct(this.#schemaOf(struct.schema))
    for (const { name, path } of this.#fields) key.put(name, path.valueIn(struct, this.#read))
    return { ...record, keySchema: key.schema, key }
  }
}
