import {
  DataError,
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structOf,
  structSchema,
  type Struct,
} from '../../../connect/api/index.ts'
import { decodeValue, isDocument, numberOf } from '../../databases/bson/bson-values.ts'
import { documentJson, valueJson } from '../../databases/bson/extended-json.ts'
import { findRawField } from '../../databases/bson/raw-bson.ts'
import { SourceBlock, TRANSACTION_BLOCK } from '../common/envelope.ts'
import { adjustSchemaName, tableTopic } from '../common/names.ts'
import { semanticSchema } from '../common/semantic-types.ts'
import type { CaptureValues } from '../common/shared-settings.ts'
import { FieldRules } from './field-rules.ts'
import { layOutJson } from './json-layout.ts'
import type { MongoValues } from './mongodb-settings.ts'

const PACKAGE = 'io.debezium.connector.mongodb.changestream'
const JSON_TEXT = semanticSchema('STRING', 'data.Json').with({ optional: true })
const TRUNCATED_ARRAY = structSchema(
  { field: STRING_SCHEMA, size: INT32_SCHEMA },
  { name: `${PACKAGE}.truncatedarray`, version: 1 },
)
const UPDATE_DESCRIPTION = structSchema(
  {
    removedFields: new Schema('ARRAY', { valueSchema: STRING_SCHEMA, optional: true }),
    updatedFields: JSON_TEXT,
    truncatedArrays: new Schema('ARRAY', { valueSchema: TRUNCATED_ARRAY, optional: true }),
  },
  { name: `${PACKAGE}.updatedescription`, version: 1, optional: true },
)

/** A collection's topic and schemas. Converts encoded BSON to the fields of its records. */
export class CapturedCollection {
  readonly database: string
  readonly name: string
  /** `DATABASE.COLLECTION`. */
  readonly id: string
  readonly topic: string
  readonly source: SourceBlock
  readonly envelopeSchema: Schema
  readonly #keySchema: Schema
  readonly #rules: FieldRules

  constructor(values: MongoValues & CaptureValues, database: string, name: string) {
    this.database = database
    this.name = name
    this.id = `${database}.${name}`
    this.topic = tableTopic(values, database, name)
    this.source = new SourceBlock('mongodb', values['topic.prefix'], {
      collection: STRING_SCHEMA,
      ord: INT32_SCHEMA,
      lsid: optionalSchema('STRING'),
      txnNumber: optionalSchema('INT64'),
      wallTime: optionalSchema('INT64'),
    })
    this.envelopeSchema = structSchema(
      {
        before: JSON_TEXT,
        after: JSON_TEXT,
        updateDescription: UPDATE_DESCRIPTION,
        source: this.source.schema,
        op: optionalSchema('STRING'),
        ts_ms: optionalSchema('INT64'),
        transaction: TRANSACTION_BLOCK,
      },
      { name: adjustSchemaName(values, `${this.topic}.Envelope`) },
    )
    const keyName = adjustSchemaName(values, `${this.topic}.Key`)
    this.#keySchema = structSchema({ id: STRING_SCHEMA }, { name: keyName })
    this.#rules = new FieldRules(values, this.id)
  }

  /** The key is in relaxed Extended JSON, although documents are in the legacy strict form. */
  keyOf(document: Buffer): Struct {
    const id = findRawField(document, '_id')
    return structOf(this.#keySchema, [id === null ? 'null' : layOutJson(valueJson(id))])
  }

  textOf(document: Buffer | null): string | null {
    return document === null ? null : strictJson(this.#rules.applyToDocument(document))
  }

  /** Converts the `updateDescription` of a change event. */
  describeUpdate(description: Buffer): Struct {
    const updated = findRawField(description, 'updatedFields')
    const itemsOf = (name: string) => {
      const field = findRawField(description, name)
      const items = field === null ? null : decodeValue(field)
      return Array.isArray(items) ? items : []
    }
    const removed = itemsOf('removedFields')
      .filter((name) => typeof name === 'string')
      .flatMap((name) => this.#rules.applyToName(name) ?? [])
    const truncated = itemsOf('truncatedArrays')
      .filter(isDocument)
      .map((item) => this.#describeTruncation(item.get('field') as string, item.get('newSize')))
    return structOf(UPDATE_DESCRIPTION, [
      removed.length === 0 ? null : removed,
      updated === null ? null : documentJson(this.#rules.applyToUpdatedFields(updated.bytes)),
      truncated.length === 0 ? null : truncated,
    ])
  }

  #describeTruncation(field: string, size: Parameters<typeof numberOf>[0]): Struct {
    const name = this.#rules.applyToName(field)
    if (name !== null) return structOf(TRUNCATED_ARRAY, [name, Number(numberOf(size))])
    throw new DataError(
      `An update truncated the array "${field}" in ${this.id}. Debezium fails on this if field.exclude.list has the array or one of its fields`,
    )
  }
}

export function strictJson(document: Buffer): string {
  return layOutJson(documentJson(document, 'strict'))
}
