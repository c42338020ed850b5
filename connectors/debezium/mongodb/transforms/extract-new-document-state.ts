import {
  DataError,
  isList,
  STRING_SCHEMA,
  Struct,
  type ConnectRecord,
  type Header,
  type Transform,
} from '../../../../connect/api/index.ts'
import { flattenPlugins } from '../../../../connect/transforms/flatten.ts'
import { present } from '../../../../src/base/assert.ts'
import {
  documentOf,
  type BsonDocument,
  type BsonValue,
} from '../../../databases/bson/bson-values.ts'
import { parseBsonDocument, parseBsonValue } from '../../../databases/bson/json-parser.ts'
import { adjustSchemaName } from '../../common/avro-names.ts'
import {
  parseReference,
  resolveReferences,
  type AddedField,
  type FieldReference,
} from '../../transforms/added-fields.ts'
import {
  DerivedSchemas,
  envelopeOf,
  readField,
  requireField,
  requireStruct,
} from '../../transforms/change-events.ts'
import { changeEventTransformPlugin } from '../../transforms/transform-plugin.ts'
import { DocumentConverter } from './document-converter.ts'
import { documentStateSettings, type DocumentStateValues } from './transform-settings.ts'

const NAME = 'ExtractNewDocumentState'

export const extractNewDocumentStatePlugin = changeEventTransformPlugin(
  `io.debezium.connector.mongodb.transforms.${NAME}`,
  documentStateSettings,
  (values) => new ExtractNewDocumentState(values),
)

/** Replaces a change event, whose documents are JSON text, with the new document as a struct. */
class ExtractNewDocumentState implements Transform {
  readonly #values: DocumentStateValues
  readonly #mode: string
  readonly #references: Readonly<Record<'add.fields' | 'add.headers', readonly FieldReference[]>>
  readonly #converter: DocumentConverter
  readonly #flatten: Transform | null
  readonly #added = new DerivedSchemas<readonly AddedField[]>()
  #previous: { readonly key: Struct; readonly added: readonly Header[] } | null = null

  constructor(values: DocumentStateValues) {
    const parse = (name: 'add.fields' | 'add.headers'): FieldReference[] =>
      values[name].map((text) => parseReference(text, values[`${name}.prefix`]))
    const flatten = flattenPlugins.find(({ className }) => className.endsWith('$Value'))
    this.#values = values
    this.#mode = values['delete.tombstone.handling.mode']?.toLowerCase() ?? 'tombstone'
    this.#references = { 'add.fields': parse('add.fields'), 'add.headers': parse('add.headers') }
    this.#converter = new DocumentConverter(
      values['array.encoding'],
      values['field.name.adjustment.mode'],
    )
    this.#flatten = values['flatten.struct']
      ? present(flatten, 'Flatten$Value').create({ delimiter: values['flatten.struct.delimiter'] })
      : null
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    if (record.keySchema?.name?.endsWith('.Key') !== true) return record
    const keyStruct = requireStruct(record.key, 'The key of a change event')
    const added = this.#headersOf(record)
    // In Debezium's source task, a tombstone shares the header list of its delete event.
    const isShared = record.value === null && this.#previous?.key === keyStruct
    const headers = [
      ...record.headers,
      ...(isShared ? (this.#previous?.added ?? []) : []),
      ...added,
    ]
    this.#previous = { key: keyStruct, added }
    const id = parseBsonValue(readField(keyStruct, 'id', NAME, 'STRING') as string)
    const envelope = envelopeOf(record)
    if (envelope === null && record.value !== null) return { ...record, headers }
    const document = envelope === null ? null : this.#documentOf(envelope, id)
    if (document === null && (envelope !== null || this.#mode !== 'rewrite-with-tombstone'))
      return null
    const key = this.#converter.convert(documentOf('id', id), null)
    const value = envelope && document?.size ? this.#valueOf(document, envelope) : null
    const valueSchema = value?.schema ?? null
    const result = { ...record, keySchema: key.schema, key, valueSchema, value, headers }
    return this.#flatten === null ? result : this.#flatten.apply(result)
  }

  /** Returns null to drop the record, and an empty document for a tombstone. */
  #documentOf(envelope: Struct, id: BsonValue): BsonDocument | null {
    const after = parseField(envelope, 'after')
    const update = envelope.get(requireField(envelope.schema, 'updateDescription', NAME).name)
    const state = after ?? (update instanceof Struct ? this.#changedFields(update, id) : null)
    if (!this.#mode.startsWith('rewrite'))
      return state ?? (this.#mode === 'drop' ? null : new Map())
    const document: BsonDocument = state ?? parseField(envelope, 'before') ?? new Map()
    document.set('__deleted', state === null)
    const addsId = this.#values['delete.tombstone.handling.mode.rewrite-with-id']
    return addsId && !document.has('_id') ? document.set('_id', id) : document
  }

  /** Without the new document, an update has only the fields that it set. */
  #changedFields(update: Struct, id: BsonValue): BsonDocument {
    const document: BsonDocument = parseField(update, 'updatedFields') ?? new Map()
    const removed = update.get('removedFields')
    for (const name of isList(removed) ? removed : []) document.delete(name as string)
    if (!document.has('_id')) document.set('_id', id)
    if (this.#flatten === null) return document
    const delimiter = this.#values['flatten.struct.delimiter']
    return new Map([...document].map(([name, value]) => [name.split('.').join(delimiter), value]))
  }

  #valueOf(document: BsonDocument, envelope: Struct): Struct {
    const added = this.#resolve('add.fields', envelope)
    const missing = this.#references['add.fields'].find(({ newName }) =>
      added.every(({ name }) => name !== newName),
    )
    if (missing !== undefined) {
      throw new DataError(
        `add.fields needs the field "${missing.field}", which the change event lacks`,
      )
    }
    const mode = this.#values['field.name.adjustment.mode']
    const parts = envelope.schema.name?.split('.').slice(0, -1) ?? []
    const schemaName = parts.map((part) => adjustSchemaName(part, mode)).join('.')
    // Debezium copies a struct's schema without its fields, so only a null struct can be added.
    const fields = added.map(({ name, schema }) => ({ name, schema: schema.with({ fields: [] }) }))
    const value = this.#converter.convert(document, schemaName, fields)
    for (const field of added) value.put(field.name, field.read(envelope))
    return value
  }

  #headersOf({ value }: ConnectRecord): readonly Header[] {
    const references = this.#references['add.headers']
    if (value === null || references.length === 0) {
      const operations = references.filter(({ field }) => field === 'op')
      return operations.map(({ newName }) => ({ key: newName, schema: STRING_SCHEMA, value: 'd' }))
    }
    const event = requireStruct(value, 'The value of a change event')
    return this.#resolve('add.headers', event).map((field) => ({
      key: field.name,
      schema: field.schema,
      value: field.read(event),
    }))
  }

  #resolve(setting: 'add.fields' | 'add.headers', { schema }: Struct): readonly AddedField[] {
    return this.#added.get(schema, setting, () =>
      resolveReferences(this.#references[setting], schema, setting),
    )
  }
}

function parseField(struct: Struct, name: string): BsonDocument | null {
  const json = readField(struct, name, NAME, 'STRING')
  return typeof json === 'string' ? parseBsonDocument(json) : null
}
