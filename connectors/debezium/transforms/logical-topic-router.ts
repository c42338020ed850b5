import {
  ConnectorSettings,
  STRING_SCHEMA,
  Struct,
  type ConnectRecord,
  type Schema,
  type SettingOptions,
  type Transform,
  type TransformPlugin,
  type ValuesOf,
} from '../../../connect/api/index.ts'
import { cacheByName, JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { ADJUSTMENT_MODES, adjustSchemaName } from '../common/avro-names.ts'
import { DerivedSchemas, envelopeOf, requireStruct } from './change-events.ts'
import { checkRegex, debeziumTransformPlugin } from './transform-plugin.ts'

const SETTINGS = {
  'topic.regex': {
    type: 'string',
    valid: 'non-empty string',
    check: checkRegex('topic.regex'),
    documentation: 'A regular expression that must match the entire topic.',
  },
  'topic.replacement': {
    type: 'string',
    valid: 'non-empty string',
    documentation: 'The new topic, with references to the groups of topic.regex.',
  },
  'key.enforce.uniqueness': {
    type: 'boolean',
    default: true,
    documentation: 'Whether to add a field that identifies the original topic to the key.',
  },
  'key.field.regex': {
    type: 'string',
    default: '',
    check: checkRegex('key.field.regex'),
    documentation: 'If this matches the original topic, key.field.replacement identifies it.',
  },
  'key.field.replacement': {
    type: 'string',
    default: '',
    documentation:
      'The value of the added key field, with references to groups of key.field.regex.',
  },
  'schema.name.adjustment.mode': {
    type: 'string',
    default: 'none',
    valid: ADJUSTMENT_MODES,
    documentation: 'How to make the new schema names valid in Avro.',
  },
} as const satisfies Record<string, SettingOptions>

type RouterValues = ValuesOf<typeof SETTINGS> & { readonly 'key.field.name': string }

/** Debezium renamed the class, and changed the default name of the key field with it. */
export const logicalTopicRouterPlugins: readonly TransformPlugin[] = [
  routerPlugin('ByLogicalTableRouter', '__dbz__physicalTableIdentifier'),
  routerPlugin('ToLogicalTopicRouter', '__dbz__sourceIdentifier'),
]

function routerPlugin(className: string, keyField: string): TransformPlugin {
  const documentation = 'The name of the field that is added to the key.'
  const settings = new ConnectorSettings({
    settings: {
      ...SETTINGS,
      'key.field.name': { type: 'string', default: keyField, documentation },
    },
    ineffective: [
      {
        names: 'logical.table.cache.size logical.destination.cache.size',
        reason: 'Derived schemas are cached for as long as the original schema is in use.',
      },
    ],
    check: (values) => {
      if (values['key.field.regex'] === '' || values['key.field.replacement'] !== '') return []
      const name = 'key.field.replacement'
      return [{ name, message: `${name} is required when key.field.regex is set.` }]
    },
  })
  return debeziumTransformPlugin(className, settings, (values) => new LogicalTopicRouter(values))
}

/** Sends the change events of several tables to one topic, and names their schemas after it. */
class LogicalTopicRouter implements Transform {
  readonly #values: RouterValues
  readonly #topicOf: (topic: string) => string | false
  readonly #identifierOf: (topic: string) => string | false
  readonly #keySchemas = new DerivedSchemas()
  readonly #envelopeSchemas = new DerivedSchemas()

  constructor(values: RouterValues) {
    this.#values = values
    this.#topicOf = createReplacer(values['topic.regex'], values['topic.replacement'])
    this.#identifierOf = createReplacer(values['key.field.regex'], values['key.field.replacement'])
  }

  apply<R extends ConnectRecord>(record: R): R {
    const topic = this.#topicOf(record.topic)
    if (topic === false || topic === '') return record
    const key = record.key === null ? null : this.#keyOf(record, topic)
    const routed = { ...record, topic, keySchema: key?.schema ?? null, key }
    const envelope = envelopeOf(record)
    if (envelope === null) return routed
    const valueSchema = this.#envelopeSchemas.get(envelope.schema, topic, () => {
      const fields = envelope.schema.fields.map(({ name, schema }) => ({
        name,
        schema: isRow(name) ? this.#rename(schema, `${topic}.Value`) : schema,
      }))
      return this.#rename(envelope.schema, `${topic}.Envelope`).with({ fields })
    })
    const value = new Struct(valueSchema)
    for (const { name, schema } of valueSchema.fields) {
      const old = envelope.get(name)
      value.put(name, isRow(name) && old instanceof Struct ? copyAs(schema, old) : old)
    }
    return { ...routed, valueSchema, value }
  }

  #keyOf(record: ConnectRecord, topic: string): Struct {
    const old = requireStruct(record.key, `The key of a record in ${record.topic}`)
    const { 'key.enforce.uniqueness': addsField, 'key.field.name': name } = this.#values
    const schema = this.#keySchemas.get(old.schema, topic, () => {
      const fields = old.schema.fields.concat(addsField ? [{ name, schema: STRING_SCHEMA }] : [])
      return this.#rename(old.schema, `${topic}.Key`).with({ fields })
    })
    const key = copyAs(schema, old)
    if (!addsField) return key
    const identifier = this.#identifierOf(record.topic)
    return key.put(name, identifier === false ? record.topic : identifier)
  }

  #rename(schema: Schema, name: string): Schema {
    const mode = this.#values['schema.name.adjustment.mode']
    return schema.with({ name: adjustSchemaName(name, mode), defaultValue: null })
  }
}

/** The function returns false for a topic that does not match. */
function createReplacer(regex: string, replacement: string): (topic: string) => string | false {
  const pattern = new JavaPattern(regex)
  return cacheByName((topic) => pattern.test(topic) && pattern.replaceFirst(topic, replacement))
}

function isRow(field: string): boolean {
  return field === 'before' || field === 'after'
}

function copyAs(schema: Schema, struct: Struct): Struct {
  const copy = new Struct(schema)
  for (const { name } of struct.schema.fields) copy.put(name, struct.getWithoutDefault(name))
  return copy
}
