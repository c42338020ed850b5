// The write model strategies, which turn a processed record into one write.
import { DataError } from '../../../connect/api/index.ts'
import {
  bsonDate,
  documentOf,
  encodeDocument,
  isDocument,
  type BsonDocument,
  type BsonValue,
} from '../../databases/bson/bson-values.ts'
import type { IdStrategy } from './id-strategies.ts'
import type { RecordDocuments } from './record-documents.ts'
import { sinkClassOf, type SinkClass } from './sink-classes.ts'
import { idStrategyOf, type TopicValues } from './topic-settings.ts'

export type WriteModel =
  | { readonly kind: 'insert'; readonly document: BsonDocument }
  | { readonly kind: 'delete'; readonly filter: BsonDocument }
  | {
      readonly kind: 'replace' | 'update'
      readonly filter: BsonDocument
      /** The replacement, or the update operators. */
      readonly document: BsonDocument
      readonly upsert: boolean
    }

/** The fields of a DBRef, which may start with `$` although they are not operators. */
const REFERENCE_FIELDS = new Set(['$ref', '$id', '$db'])

export function isOperator(name: string): boolean {
  return name.startsWith('$') && !REFERENCE_FIELDS.has(name)
}

/** Throws `DataError` if the server would mistake a replacement for an update, or the reverse. */
export function checkOperators(model: WriteModel): void {
  if (model.kind !== 'replace' && model.kind !== 'update') return

  const names = [...model.document.keys()]
  if (model.kind === 'replace') {
    const operator = names.find(isOperator)
    if (operator !== undefined) throw new DataError(`Invalid BSON field name ${operator}`)
  } else if (names.length === 0 || !names.every((name) => name.startsWith('$'))) {
    throw new DataError('An update must consist of operators such as $set')
  }
}

/** Returns the BSON of a write's parts, by name. Throws `DataError` where Java's driver fails. */
export function encodeModel(model: WriteModel): Map<string, Buffer> {
  checkOperators(model)

  const parts = new Map<string, Buffer>()
  if (model.kind !== 'insert') parts.set('filter', encodeDocument(model.filter))
  if (model.kind !== 'delete')
    parts.set(model.kind === 'update' ? 'update' : 'document', encodeDocument(model.document))
  return parts
}

export function upsertOf(filter: BsonDocument, document: BsonDocument): WriteModel {
  return { kind: 'replace', filter, document, upsert: true }
}

export class WriteStrategies {
  readonly #values: TopicValues
  readonly #idOf: IdStrategy
  readonly #idStrategy: SinkClass<'sink.processor.id.strategy'>
  readonly #forValues: SinkClass<'sink.writemodel.strategy'>
  readonly #forTombstones: SinkClass<'sink.writemodel.strategy'>

  constructor(values: TopicValues, idOf: IdStrategy) {
    this.#values = values
    this.#idOf = idOf
    this.#idStrategy = idStrategyOf(values)
    this.#forValues = sinkClassOf('sink.writemodel.strategy', values['writemodel.strategy'])
    this.#forTombstones = sinkClassOf(
      'sink.writemodel.strategy',
      values['delete.writemodel.strategy'],
    )
  }

  /** Throws `DataError`. */
  modelOf(documents: RecordDocuments, nowMs: number): WriteModel {
    const { key, value } = documents.record
    if (value !== null) return this.#apply(this.#forValues, documents, nowMs)
    if (key === null) throw new DataError('The record has neither a key nor a value')
    if (!this.#values['delete.on.null.values'])
      throw new DataError(
        'The record is a tombstone. Set delete.on.null.values=true, or filter it out',
      )
    return this.#forTombstones === 'DeleteOneDefaultStrategy'
      ? { kind: 'delete', filter: documentOf('_id', this.#idOf(documents)) }
      : this.#apply(this.#forTombstones, documents, nowMs)
  }

  #apply(
    strategy: SinkClass<'sink.writemodel.strategy'>,
    documents: RecordDocuments,
    nowMs: number,
  ): WriteModel {
    if (strategy === 'DeleteOneDefaultStrategy') {
      const key = documents.get('key')
      return { kind: 'delete', filter: key.has('_id') ? key : documentOf('_id', key) }
    }
    if (strategy === 'DeleteOneTombstoneBusinessKeyStrategy') {
      if (this.#idStrategy !== 'PartialKeyStrategy' || documents.record.key === null)
        throw new DataError(`${strategy} needs PartialKeyStrategy and a record with a key`)
      return { kind: 'delete', filter: this.#businessKey(this.#idOf(documents)) }
    }
    const document = documents.get('value')
    const isSeries =
      strategy === 'DefaultWriteModelStrategy' && this.#values['timeseries.timefield'] !== ''
    if (isSeries || strategy === 'InsertOneDefaultStrategy') return { kind: 'insert', document }
    const id = document.get('_id')
    if (id === undefined)
      throw new DataError(`${strategy} needs an _id, but a post processor removed it`)
    const hasBusinessKey = strategy.includes('BusinessKey')
    const filter = hasBusinessKey ? this.#businessKey(id) : documentOf('_id', id)
    if (hasBusinessKey || strategy === 'UpdateOneDefaultStrategy') document.delete('_id')
    if (strategy === 'DeleteOneBusinessKeyStrategy') return { kind: 'delete', filter }
    if (!strategy.startsWith('Update')) return upsertOf(filter, document)
    const operators = documentOf('$set', document)
    if (strategy.includes('Timestamp')) {
      document.set('_modifiedTS', bsonDate(nowMs))
      operators.set('$setOnInsert', documentOf('_insertedTS', bsonDate(nowMs)))
    }
    return { kind: 'update', filter, document: operators, upsert: true }
  }

  /** A partial ID matches by dotted paths, because its documents lack some of their fields. */
  #businessKey(id: BsonValue): BsonDocument {
    if (!isDocument(id)) {
      throw new DataError(
        'A business key must be an _id that is a document. If the value has its own _id, set document.id.strategy.overwrite.existing=true',
      )
    }
    return this.#idStrategy.startsWith('Partial') ? new Map(flatten(id, '')) : id
  }
}

function flatten(document: BsonDocument, prefix: string): (readonly [string, BsonValue])[] {
  return [...document].flatMap(([name, value]) =>
    isDocument(value) ? flatten(value, `${prefix}${name}.`) : [[prefix + name, value] as const],
  )
}
