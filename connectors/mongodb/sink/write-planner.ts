import {
  DataError,
  warnOnce,
  type PluginContext,
  type SinkRecord,
} from '../../../connect/api/index.ts'
import { createCdcHandler, type CdcHandler } from './cdc-handlers.ts'
import { createIdStrategy, type IdGenerator } from './id-strategies.ts'
import { createPostProcessors } from './post-processors.ts'
import { lookUpField, RecordDocuments } from './record-documents.ts'
import { sinkClassOf } from './sink-classes.ts'
import { checkDatabaseName, mapsFields, type TopicValues } from './topic-settings.ts'
import { WriteStrategies, type WriteModel } from './write-models.ts'

export interface PlannedWrite {
  readonly database: string
  readonly collection: string
  readonly model: WriteModel
}

/** The values that a sink adds to documents. */
export interface GeneratedValues extends IdGenerator {
  nowMs(): number
}

/** Decides the namespace and the write for each record of one topic. */
export class WritePlanner {
  readonly #values: TopicValues
  readonly #context: PluginContext
  readonly #modelOf: CdcHandler

  constructor(values: TopicValues, generated: GeneratedValues, context: PluginContext) {
    this.#values = values
    this.#context = context
    const handler = values['change.data.capture.handler']
    if (handler !== '') {
      this.#modelOf = createCdcHandler(sinkClassOf('sink.cdc', handler), {
        newId: () => generated.objectId(),
        warnOnce: (message) => warnOnce(context, message),
      })
      return
    }
    const idOf = createIdStrategy(values, generated)
    const processors = createPostProcessors(values, idOf)
    const strategies = new WriteStrategies(values, idOf)
    this.#modelOf = (documents) => {
      for (const process of processors) process(documents)
      return strategies.modelOf(documents, generated.nowMs())
    }
  }

  /** Returns null if the record needs no write. Throws if the record is invalid. */
  plan(record: SinkRecord): PlannedWrite | null {
    const documents = new RecordDocuments(record, this.#context)
    const database = this.#mappedName(documents, 'database') ?? this.#values.database
    const collection =
      this.#mappedName(documents, 'collection') ?? (this.#values.collection || record.topic)
    checkDatabaseName(database)
    if (collection === '') throw new DataError('The name of the collection is empty')
    const model = this.#modelOf(documents)
    return model === null ? null : { database, collection, model }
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
}
