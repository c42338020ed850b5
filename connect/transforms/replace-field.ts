import { cacheByIdentity } from '../../src/base/cache-by-identity.ts'
import { reportLoss } from '../../src/base/data-loss.ts'
import { ConfigDef, setting, type Config, type ConfigKey } from '../../src/base/config-def.ts'
import { invalidValue, type ConfigValue } from '../../src/base/config-value.ts'
import type { Schema } from '../api/data/schema.ts'
import { sortLikeHashMap } from '../api/data/map-order.ts'
import type { ConnectRecord, PluginContext, Transform } from '../api/plugin-types.ts'
import { copyFloatHint } from '../api/data/float-hints.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { fieldReader, requireMap, requireName, requireStruct } from './requirements.ts'
import { structLike } from './schema-changes.ts'
import { keyValuePlugins, type Side } from './side.ts'
import { readNames, REPLACE_NULL } from './transform-settings.ts'
import { warnOnce } from '../api/differences.ts'

const PURPOSE = 'field replacement'

/** `ReplaceField`: filters and renames fields. */
export const replaceFieldPlugins = keyValuePlugins(
  'ReplaceField',
  new ConfigDef([
    fields('exclude', 'The fields to drop. This takes precedence over include.'),
    fields('include', 'The fields to keep. If empty, all fields are kept.'),
    { ...fields('renames', 'Field renames, as `old:new` pairs.'), check: validateRenames },
    REPLACE_NULL,
  ]),
  (config, side, context) => new ReplaceField(config, side, context),
)

function fields(name: string, documentation: string): ConfigKey {
  return setting(name, 'list', [], { documentation })
}

function validateRenames(value: ConfigValue): string | null {
  const pairs: readonly string[] = Array.isArray(value) ? value : []
  const invalid = pairs.find((pair) => pair.replace(/(?<!:):+$/, '').split(':').length !== 2)
  if (invalid === undefined) return null
  return invalidValue('renames', `[${pairs.join(', ')}]`, `Invalid rename mapping: ${invalid}`)
}

class ReplaceField implements Transform {
  readonly sharesNoValue: boolean
  readonly #context: PluginContext
  readonly #side: Side
  readonly #exclude: ReadonlySet<string>
  readonly #include: ReadonlySet<string>
  readonly #renames: ReadonlyMap<string, string>
  readonly #read: ReturnType<typeof fieldReader>
  readonly #schemaOf = cacheByIdentity((schema: Schema) => this.#updateSchema(schema))

  constructor(config: Config, side: Side, context: PluginContext) {
    this.#context = context
    this.#side = side
    this.sharesNoValue = side.name === 'value'
    this.#exclude = readNames(config, 'exclude', context)
    this.#include = readNames(config, 'include', context)
    this.#renames = new Map(
      config.list('renames').map((pair) => {
        const [from = '', to = ''] = pair.split(':')
        return [from, to]
      }),
    )
    this.#read = fieldReader(config.boolean('replace.null.with.default'))
  }

  apply<R extends ConnectRecord>(record: R): R {
    const { schema, value } = this.#side.of(record)
    if (value === null) return record
    if (schema === null) {
      const map = new Map<Value, Value>()
      const source = requireMap(value, PURPOSE)
      for (const [name, item] of source) {
        const text = requireName(name, this.#context)
        if (!this.#isKept(text)) continue
        const renamed = this.#renamed(text)
        if (map.has(renamed)) reportLoss('a field replaced another one with the same name')
        map.set(renamed, item)
        copyFloatHint(source, name, map, renamed)
      }
      sortLikeHashMap(map, this.#context, { capacity: source.size })
      return this.#side.replace(record, null, map)
    }
    const struct = requireStruct(value, schema, PURPOSE)
    const result = new Struct(this.#schemaOf(schema))
    for (const { name } of schema.fields) {
      if (this.#isKept(name)) result.put(this.#renamed(name), this.#read(struct, name))
    }
    return this.#side.replace(record, result.schema, result)
  }

  #updateSchema(schema: Schema): Schema {
    const kept = schema.fields.filter(({ name }) => this.#isKept(name))
    const changed = structLike(
      schema,
      kept.map((field) => ({ ...field, name: this.#renamed(field.name) })),
    )
    // Kafka finds a field's value by reversing the renames, even one that did not apply.
    for (const { name } of kept) {
      const target = this.#renamed(name)
      if ([...this.#renames].some(([from, to]) => to === target && from !== name)) {
        warnOnce(
          this.#context,
          `Apache Kafka may fill "${target}" from another field that renames maps to it`,
        )
      }
    }
    return changed
  }

  #isKept(name: string): boolean {
    if (this.#exclude.has(name)) return false
    return this.#include.size === 0 || this.#include.has(name)
  }

  #renamed(name: string): string {
    return this.#renames.get(name) ?? name
  }
}
