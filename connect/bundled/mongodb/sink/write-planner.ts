import type { AnyBulkWriteOperation, Document } from 'mongodb'
import { warnOnce } from '../../../api/differences.ts'
import { DataError } from '../../../api/errors.ts'
import type { SinkRecord, TaskContext } from '../../../api/plugin-types.ts'
import type { BsonDocument } from '../../databases/bson/bson-values.ts'
import { toDriverValue, type MongoDriver } from '../../databases/mongodb.ts'
import { createCdcHandler, type CdcHandler } from './cdc-handlers.ts'
import { createIdStrategy, newObjectId } from './id-strategies.ts'
import { createPostProcessors } from './post-processors.ts'
import { lookUpField, RecordDocuments } from './record-documents.ts'
import { sinkClassOf } from './sink-classes.ts'
import { checkDatabaseName, mapsFields, type TopicValues } from './topic-settings.ts'
import { WriteStrategies, type WriteModel } from './write-models.ts'

export interface PlannedWrite {
  readonly database: string
  readonly collection: string
  readonly operation: AnyBulkWriteOperation
}

/** The fields of a DBRef, which are the only ones that may start with `$` in a replacement. */
const REFERENCE_FIELDS = new Set(['$ref', '$id', '$db'])

/** Decides the namespace and the write for each record of one topic. */
export class WritePlanner {
  readonly #values: TopicValues
  readonly #driver: MongoDriver
  readonly #modelOf: CdcHandler

  constructor(
    values: TopicValues,
    driver: MongoDriver,
    context: Pick<TaskContext, 'nowMs' | 'warn'>,
  ) {
    this.#values = values
    this.#driver = driver
    const handler = values['change.data.capture.handler']
    if (handler !== '') {
      this.#modelOf = createCdcHandler(sinkClassOf('sink.cdc', handler), {
        newId: () => newObjectId(driver),
        warnOnce: (message) => warnOnce(context, message),
      })
      return
    }
    const idOf = createIdStrategy(values, driver)
    const processors = createPostProcessors(values, idOf)
    const strategies = new WriteStrategies(values, idOf)
    this.#modelOf = (documents) => {
      for (const process of processors) process(documents)
      return strategies.modelOf(documents, context.nowMs())
    }
  }

  /** Returns null if the record needs no write. Throws if the record is invalid. */
  plan(record: SinkRecord): PlannedWrite | null {
    const documents = new RecordDocuments(record)
    const database = this.#mappedName(documents, 'database') ?? this.#values.database
    const collection =
      this.#mappedName(documents, 'collection') ?? (this.#values.collection || record.topic)
    checkDatabaseName(database)
    if (collection === '') throw new DataError('The name of the collection is empty')
    const model = this.#modelOf(documents)
    return model === null ? null : { database, collection, operation: this.#operationOf(model) }
  }

  #mappedName(documents: RecordDocuments, kind: 'database' | 'collection'): string | null {
    const values = this.#values
    const part = values[`namespace.mapper.key.${kind}.field`] === '' ? 'value' : 'key'
    const path = values[`namespace.mapper.${part}.${kind}.field`]
    if (path === '' || !mapsFields(values)) return null
    const document = documents.find(part)
    const name = document === null ? null : lookUpField(document, path)
    if (typeof name === 'string') return name
    if (!values['namespace.mapper.error.if.invalid']) return null
    throw new DataError(`The ${part} needs a string in ${path}, which names the ${kind}`)
  }

  #operationOf(model: WriteModel): AnyBulkWriteOperation {
    const convert = (document: BsonDocument): Map<string, unknown> =>
      toDriverValue(this.#driver, document) as Map<string, unknown>
    if (model.kind === 'insert') return { insertOne: { document: convert(model.document) } }
    const filter = convert(model.filter) as Document
    if (model.kind === 'delete') return { deleteOne: { filter } }
    const { upsert } = model
    const document = convert(model.document)
    const names = [...document.keys()]
    if (model.kind === 'update') {
      if (names.length === 0 || !names.every((name) => name.startsWith('$')))
        throw new DataError('An update must consist of operators such as $set')
      return { updateOne: { filter, update: Object.fromEntries(document), upsert } }
    }
    // The server would run such a replacement as an update.
    const operator = names.find((name) => name.startsWith('$') && !REFERENCE_FIELDS.has(name))
    if (operator !== undefined) throw new DataError(`Invalid BSON field name ${operator}`)
    return { replaceOne: { filter, replacement: document, upsert } }
  }
}
