import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import type { ConnectRecord, Transform } from '../api/plugin-types.ts'
import { copyFloatHint } from '../api/data/float-hints.ts'
import { DataError } from '../api/errors.ts'
import type { FieldPath } from './field-path.ts'
import { fieldReader, requireMap, requireStruct } from './requirements.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { FIELD_SYNTAX, readFieldPath, REPLACE_NULL } from './transform-settings.ts'

const PURPOSE = 'field extraction'

/** `ExtractField`: replaces the key or value with one of its fields. */
export const extractFieldPlugins = keyValuePlugins(
  'ExtractField',
  new ConfigDef([
    setting('field', 'string', undefined, { documentation: 'The name of the field to extract.' }),
    REPLACE_NULL,
    FIELD_SYNTAX,
  ]),
  (config, side) => new ExtractField(config, side),
)

class ExtractField implements Transform {
  readonly #side: Side
  readonly #name: string
  readonly #path: FieldPath
  readonly #read: ReturnType<typeof fieldReader>

  constructor(config: Config, side: Side) {
    this.#side = side
    this.#name = config.string('field')
    this.#path = readFieldPath(this.#name, config)
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R): R {
    const { schema, value } = this.#side.of(record)
    if (schema === null) {
      const parent = value === null ? null : this.#path.parentInMap(requireMap(value, PURPOSE))
      const name = this.#path.steps.at(-1) ?? ''
      const result = this.#side.replace(record, null, parent?.get(name) ?? null)
      if (parent !== null) copyFloatHint(parent, name, result, this.#side.name)
      return result
    }
    const struct = value === null ? null : requireStruct(value, schema, PURPOSE)
    const field = this.#path.fieldIn(schema)
    if (field === null) throw new DataError(`Unknown field: ${this.#name}`)
    const found = struct === null ? null : this.#path.valueIn(struct, this.#read)
    return this.#side.replace(record, field.schema, found)
  }
}
