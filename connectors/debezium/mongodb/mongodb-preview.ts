import type {
  Claim,
  PreviewContext,
  PreviewInput,
  PreviewRecord,
  PreviewSample,
  Properties,
  SourcePreview,
} from '../../../connect/api/index.ts'
import {
  bsonBinary,
  documentOf,
  encodeDocument,
  isDocument,
  UUID_SUBTYPE,
  type BsonDocument,
} from '../../databases/bson/bson-values.ts'
import { valueAtPath } from '../../databases/mongodb-preview/offline-pipeline.ts'
import {
  DOCUMENT_OPERATIONS,
  SAMPLE_OBJECT_ID,
  SAMPLE_TOKEN,
  sampleDocument,
  sampleEvent,
  type EventOptions,
} from '../../databases/mongodb-preview/sample-events.ts'
import { applyToEvent, pipelineProblem } from '../../databases/mongodb-preview/stream-pipeline.ts'
import { nameFilter } from '../common/name-filters.ts'
import type { PreviewTables } from '../common/preview-inputs.ts'
import { PreviewRecorder, topicPrefixClaim } from '../common/preview-recorder.ts'
import { MongoCaptureScope, readCaptureValues } from './capture-scope.ts'
import { ChangeRecords, OPERATIONS } from './change-records.ts'
import { ENCODED_FIELDS, type ChangeEvent } from './change-stream.ts'
import { choiceOf, parsePipeline, URI } from './mongodb-settings.ts'
import { offsetAt } from './offsets.ts'
import { collectionFilterProblems, previewCollections } from './preview-filters.ts'
import { policyOf } from './snapshot-policy.ts'

const TOKEN = encodeDocument(SAMPLE_TOKEN)
const SESSION = documentOf('id', bsonBinary(Buffer.alloc(16), UUID_SUBTYPE))
const SIGNAL = documentOf('_id', SAMPLE_OBJECT_ID).set('type', 'log').set('data', new Map())
const REQUIRED_PATHS = ['operationType', 'ns.db', 'ns.coll', 'documentKey']

/** Passes the events of a sample document to the task's `ChangeRecords`. */
export class MongoPreview implements SourcePreview {
  readonly needsServer = ['the login and its privileges', 'the replica set']
  readonly claims: readonly Claim[]
  readonly #recorder: PreviewRecorder
  readonly #scope: MongoCaptureScope
  readonly #collections: PreviewTables
  readonly #stages: readonly BsonDocument[]
  readonly #images: Pick<EventOptions, 'hasPostImage' | 'hasPreImage'>

  constructor(properties: Properties, context: PreviewContext) {
    // The connection string may be a placeholder.
    const offline = { ...properties, [URI]: 'mongodb://offline' }
    const values = readCaptureValues(offline)
    this.claims = [topicPrefixClaim(values)]
    this.#recorder = new PreviewRecorder('mongodb', values, context)
    this.#scope = new MongoCaptureScope(offline, this.#recorder.context)
    this.#collections = previewCollections(this.#scope)
    this.#images = {
      hasPostImage: values['capture.mode'].includes('update_full'),
      hasPreImage: values['capture.mode'].includes('pre_image'),
    }

    for (const { harm, setting, message } of collectionFilterProblems(this.#scope))
      context.report(harm, setting, message)

    const stages = policyOf(values).streams ? parsePipeline(values['cursor.pipeline'] ?? '') : []
    const problem = pipelineProblem(stages, this.#images, REQUIRED_PATHS)
    if (problem !== null) context.report('fails', 'cursor.pipeline', `cursor.pipeline ${problem}`)
    this.#stages = problem === null ? stages : []

    if (stages.length > 0) this.needsServer.push("the pipeline's conditions and expressions")
    if (this.#images.hasPreImage || choiceOf(values, 'capture.mode.full.update.type') !== 'lookup')
      this.needsServer.push("the collections' pre- and post-images")
  }

  inputs(topics: readonly string[]): readonly PreviewInput[] {
    return this.#collections.inputs(topics)
  }

  emit(sample: PreviewSample): readonly PreviewRecord[] {
    const table = this.#collections.tableOf(sample.topic)
    if (table === null) return []

    const { timestampMs } = sample
    const namespace = [table.namespace, table.name] as const
    const options = { ...this.#images, namespace, document: sampleDocument(sample), timestampMs }
    const changes = new ChangeRecords(this.#scope, this.#recorder.emitter)
    this.#recorder.timestampMs = timestampMs
    // An earlier sample may have failed in the middle of a transaction.
    this.#recorder.emitter.reset()

    const { streams, snapshots } = policyOf(this.#scope.values)
    return [
      ...(streams ? this.#stream(changes, options) : []),
      ...(snapshots === 'never' ? [] : this.#snapshot(changes, options)),
      ...this.#recorder.takeAuxiliary(),
    ]
  }

  #snapshot(changes: ChangeRecords, { namespace, document }: EventOptions): PreviewRecord[] {
    const collection = this.#scope.collection(...namespace)
    const includes = nameFilter(this.#scope.values['snapshot.include.collection.list'])
    if (collection === null || !includes(collection.id)) return []

    const content = changes.readContent(collection, encodeDocument(document))
    if (content !== null) changes.sendRead(collection, content, 'last', offsetAt(TOKEN))
    return this.#recorder.take('snapshot read')
  }

  #stream(changes: ChangeRecords, options: EventOptions): PreviewRecord[] {
    const { values, signalCollection } = this.#scope
    const hasOwnFilters = choiceOf(values, 'cursor.pipeline.order') !== 'user_only'
    const skipped = hasOwnFilters ? values['skipped.operations'] : []
    const operations = DOCUMENT_OPERATIONS.filter(
      (operation) => !skipped.includes(OPERATIONS.get(operation) ?? ''),
    )
    const records = operations.flatMap((operation) =>
      this.#send(changes, operation, sampleEvent(operation, options)),
    )

    const [first] = records
    if (first !== undefined && values['provide.transaction.metadata']) {
      // Only a change outside of the transaction ends it.
      const event = sampleEvent(first.kind, options)
      const all = [new Map(event).set('lsid', SESSION), event].flatMap((each) =>
        this.#send(changes, first.kind, each),
      )
      records.push(...all.filter(({ record }) => record.topic !== first.record.topic))
    }

    if (signalCollection !== null && operations.includes('insert')) {
      const signal = { ...options, namespace: signalCollection, document: SIGNAL }
      records.push(...this.#send(changes, 'signal', sampleEvent('insert', signal)))
    }
    return records
  }

  #send(changes: ChangeRecords, kind: string, event: BsonDocument): PreviewRecord[] {
    const result = applyToEvent(this.#stages, event)
    if (result === null) return []

    // A guess could make the event invalid, so an inexact result is not used.
    const { timestampMs } = this.#recorder
    changes.sendChange(asReceived(result.isExact ? result.document : event, timestampMs), TOKEN)
    const records = this.#recorder.take(kind)
    return result.isExact ? records : records.map((record) => ({ ...record, isRare: true }))
  }
}

/** The form in which `ChangeStream` gets an event from the driver. */
function asReceived(event: BsonDocument, timestampMs: number): ChangeEvent {
  const textAt = (path: string): string | undefined => {
    const value = valueAtPath(event, path)
    return typeof value === 'string' ? value : undefined
  }
  const encoded = ENCODED_FIELDS.map((name) => {
    const value = event.get(name)
    return [name, [isDocument(value) ? encodeDocument(value) : null]] as const
  })

  return {
    ...Object.fromEntries(encoded),
    _id: SAMPLE_TOKEN,
    operationType: textAt('operationType'),
    ns: { db: textAt('ns.db'), coll: textAt('ns.coll') },
    clusterTime: { t: Math.floor(timestampMs / 1000), i: 1 },
    wallTime: new Date(timestampMs),
    txnNumber: event.has('lsid') ? 1 : undefined,
  }
}
