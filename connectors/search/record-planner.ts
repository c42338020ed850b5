import { setBounded } from '../../src/base/bounded-map.ts'
import {
  DataError,
  rejectDifference,
  type PluginContext,
  type SinkRecord,
  type SinkTaskContext,
} from '../../connect/api/index.ts'
import {
  MalformedDocumentError,
  OperationBuilder,
  UnsendableRecordError,
  type BulkOperation,
} from './bulk-operations.ts'
import { DocumentEncoder } from './documents.ts'
import type { Indices } from './indices.ts'
import { alwaysSkips, type RejectedRecords } from './rejected-records.ts'
import { followsConfluent, type SearchSinkOptions } from './sink-options.ts'

/** Transforms such as TimestampRouter produce ever more topic names. */
const MAX_CACHED_TOPICS = 1000
const CHANGED_TOPIC =
  "A transform may change the topic or partition here, but that fails the task of Confluent's Elasticsearch sink. Set flush.synchronously=true"
const EMPTY_RECORD =
  "A tombstone without a key is skipped here, but Confluent's Elasticsearch sink stops committing the offsets of its partition. Set flush.synchronously=true"

type PlannerContext = PluginContext & Pick<SinkTaskContext, 'assignment'>

interface TopicState {
  readonly builder: OperationBuilder
  needsIndex: boolean
  needsMapping: boolean
}

/** Converts records to bulk operations and prepares their indices, for a task or a preview. */
export class RecordPlanner {
  readonly #options: SearchSinkOptions
  readonly #indices: Indices
  readonly #rejected: RejectedRecords
  readonly #context: PlannerContext
  readonly #topics = new Map<string, TopicState>()
  /** Confluent's connector takes the mapping from the first record, even if it then drops it. */
  readonly #mapsAnyRecord: boolean
  #hasReportedRouting = false

  constructor(
    options: SearchSinkOptions,
    indices: Indices,
    rejected: RejectedRecords,
    context: PlannerContext,
  ) {
    this.#options = options
    this.#indices = indices
    this.#rejected = rejected
    this.#context = context
    this.#mapsAnyRecord = followsConfluent(options, context)
  }

  /** Returns null if the record is skipped, and a promise only while its index needs preparing. */
  plan(record: SinkRecord): BulkOperation | null | Promise<BulkOperation | null> {
    const { onNullValue, javaTracksOffsets } = this.#options
    if (javaTracksOffsets) this.#compareOffsetTracking(record)

    const operation = this.#convert(record)
    const isIgnored =
      record.value === null && onNullValue !== 'delete' && onNullValue.policy === 'ignore'
    if (isIgnored || (operation === null && !this.#mapsAnyRecord)) return null

    const topic = this.#stateOf(record.topic)
    if (!topic.needsIndex && !topic.needsMapping) return operation
    return this.#prepare(topic, record).then(() => operation)
  }

  #compareOffsetTracking(record: SinkRecord): void {
    const { topic, kafkaPartition, key, value } = record
    if (key === null && value === null && this.#options.onNullValue === 'delete') {
      rejectDifference(this.#context, EMPTY_RECORD)
    }

    const isRouted = topic !== record.originalTopic || kafkaPartition !== record.originalPartition
    if (!isRouted || this.#hasReportedRouting) return

    const assignment = this.#context.assignment()
    if (assignment.some((each) => each.topic === topic && each.partition === kafkaPartition)) return
    rejectDifference(this.#context, CHANGED_TOPIC)
    this.#hasReportedRouting = true
  }

  #convert(record: SinkRecord): BulkOperation | null {
    const { product, onNullValue, onInvalidRecord, onMalformedDocument } = this.#options
    if (record.value === null && onNullValue !== 'delete') {
      const problem = 'The value is null, and behavior.on.null.values is not "delete"'
      void this.#rejected.reject(record, onNullValue, problem)
      return null
    }

    try {
      return this.#stateOf(record.topic).builder.build(record)
    } catch (error) {
      if (!(error instanceof DataError)) throw error

      const handling =
        error instanceof MalformedDocumentError ? onMalformedDocument : onInvalidRecord
      if (
        alwaysSkips(handling) &&
        product === 'Elasticsearch' &&
        error instanceof UnsendableRecordError
      ) {
        rejectDifference(
          this.#context,
          `This record is skipped here, but fails the task of Confluent's Elasticsearch sink. ${error.message}`,
        )
      }
      void this.#rejected.reject(record, handling, error.message)
      return null
    }
  }

  async #prepare(topic: TopicState, { value, valueSchema }: SinkRecord): Promise<void> {
    const { index } = topic.builder
    const isBareTombstone = value === null && valueSchema === null
    if (topic.needsIndex) {
      await this.#indices.ensureIndex(index)
      if (topic.needsMapping && isBareTombstone && this.#options.product === 'Elasticsearch') {
        await this.#indices.checkLeadingTombstone(index)
      }
      topic.needsIndex = false
    }

    if (topic.needsMapping && !isBareTombstone && (value !== null || this.#mapsAnyRecord)) {
      await this.#indices.ensureMapping(index, valueSchema)
      topic.needsMapping = false
    }
  }

  #stateOf(topic: string): TopicState {
    const known = this.#topics.get(topic)
    if (known !== undefined) return known

    const { settings, isUpsert, javaName } = this.#options
    const ignoresSchema =
      settings['schema.ignore'] || settings['topic.schema.ignore'].includes(topic)
    const hasCompactMaps = settings['compact.map.entries']
    const format = { ignoresSchema, hasCompactMaps, isUpsert, javaName }
    const documents = new DocumentEncoder(format, this.#context)
    const builder = new OperationBuilder(topic, this.#options, documents, this.#context)
    const state = { builder, needsIndex: true, needsMapping: !ignoresSchema }
    return setBounded(this.#topics, topic, state, MAX_CACHED_TOPICS)
  }
}
