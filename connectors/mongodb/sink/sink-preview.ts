import { isDeepStrictEqual } from 'node:util'
import {
  DataError,
  ToleratedError,
  type PreviewContext,
  type PreviewWrite,
  type Properties,
  type SinkPreview,
  type SinkRecord,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { PreviewBadRecords } from '../../common/bad-records.ts'
import { isDocument } from '../../databases/bson/bson-values.ts'
import { documentJson } from '../../databases/bson/extended-json.ts'
import { SAMPLE_OBJECT_ID } from '../../databases/mongodb-preview/sample-events.ts'
import { checkServerLimits } from './server-limits.ts'
import { propertiesOfTopic, readTopicValues, toleranceOf } from './sink-settings.ts'
import { idStrategyOf, type TopicValues } from './topic-settings.ts'
import { encodeModel, type WriteModel } from './write-models.ts'
import { WritePlanner, type GeneratedValues } from './write-planner.ts'

const DELETES = 'delete.on.null.values'
const DELETE_STRATEGY = 'delete.writemodel.strategy'
const OVERWRITE = 'document.id.strategy.overwrite.existing'
const FIXED_VALUES: GeneratedValues = {
  objectId: () => SAMPLE_OBJECT_ID,
  uuid: () => '00000000-0000-4000-8000-000000000000',
  nowMs: () => 0,
}

export function createMongoSinkPreview(
  properties: Properties,
  context: PreviewContext,
): SinkPreview {
  const workerErrors = new PreviewBadRecords(properties, context)
  const topics = new Map<string, TopicPreview>()
  const previewOf = (topic: string): TopicPreview =>
    new TopicPreview(propertiesOfTopic(properties, topic), context, workerErrors)

  return {
    needsServer: [
      'the login and its privileges',
      "the collection's indexes, validator and shard key",
    ],
    get needsSample() {
      return [...topics.values()].some((topic) => topic.needsSample)
    },
    get deleteSetting() {
      return [...topics.values()].every((topic) => topic.needsTombstones) ? DELETES : undefined
    },
    get readsEvents() {
      return [...topics.values()].every((topic) => topic.readsEvents)
    },
    write: (record) =>
      getOrInsert(topics, record.topic, () => previewOf(record.topic)).write(record),
  }
}

/** Whether a write needs an `_id`, the fields of a change event, or a date. */
function readsUnnamedFields(values: TopicValues): boolean {
  return (
    idStrategyOf(values).includes('Provided') ||
    values['writemodel.strategy'].includes('BusinessKey') ||
    values['change.data.capture.handler'] !== '' ||
    values['timeseries.timefield'] !== ''
  )
}

/** The counterpart of `TopicWriter`, with the same planner. */
class TopicPreview {
  /** This becomes false once a record has had the fields that the sink reads. */
  needsSample: boolean
  readonly readsEvents: boolean
  readonly needsTombstones: boolean
  readonly #properties: Properties
  readonly #context: PreviewContext
  readonly #workerErrors: PreviewBadRecords
  readonly #values: TopicValues
  readonly #planner: WritePlanner

  constructor(properties: Properties, context: PreviewContext, workerErrors: PreviewBadRecords) {
    this.#properties = properties
    this.#context = context
    this.#workerErrors = workerErrors
    this.#values = readTopicValues(properties)
    this.#planner = new WritePlanner(this.#values, FIXED_VALUES, context)
    this.needsSample = readsUnnamedFields(this.#values)
    this.readsEvents = this.#values['change.data.capture.handler'] !== ''
    this.needsTombstones = this.#values[DELETES] && !this.readsEvents
  }

  write(record: SinkRecord): readonly PreviewWrite[] {
    const write = this.#guard(() => this.#planner.plan(record))
    if (write === null) return []

    const { database, collection, model } = write
    const parts = this.#guard(() => encodeModel(model), this.#context.strict === true)
    this.#guard(() => checkServerLimits(write, this.#values['timeseries.timefield']))
    this.#reportWarnings(record, model)
    this.needsSample &&= record.value === null

    const upsert = 'upsert' in model && model.upsert ? ' with upsert' : ''
    return [
      { name: 'namespace', text: `${database}.${collection}` },
      { name: 'write model', text: `${model.kind}One${upsert}` },
      ...[...parts].map(([name, bytes]) => ({ name, text: documentJson(bytes) })),
    ]
  }

  /** Applies the error tolerance to a step. */
  #guard<Result>(step: () => Result, failsBatch = false): Result {
    try {
      return step()
    } catch (cause) {
      const tolerance = toleranceOf(this.#properties)
      const message = messageOf(cause) + (failsBatch ? '. This fails the whole batch' : '')
      if (tolerance === 'none' || (failsBatch && tolerance === 'data'))
        throw new DataError(message, { cause })

      if (this.#workerErrors.areReported && !this.#workerErrors.areTolerated) {
        const reason = 'A dead letter queue or an error log also needs errors.tolerance=all'
        throw new DataError(`${message}. ${reason}`, { cause })
      }
      throw new ToleratedError(message, { cause })
    }
  }

  /** Reports the writes that succeed, but probably change the wrong document. */
  #reportWarnings(record: SinkRecord, model: WriteModel): void {
    const report = (setting: string, message: string): void =>
      this.#context.report('doubtful', setting, message)
    const strategy = idStrategyOf(this.#values)

    const fields = model.kind === 'insert' ? model.document : model.filter
    const id = fields.get('_id')
    if (isDocument(id) ? id.size === 0 : model.kind !== 'insert' && fields.size === 0) {
      report(
        'document.id.strategy',
        `${strategy} selects no field of the record, so all such records write to one document`,
      )
    }

    if (strategy !== 'BsonOidStrategy' && this.#ignoresIdStrategy(record, model))
      report(
        OVERWRITE,
        `The value has its own _id, so ${strategy} applies only with ${OVERWRITE}=true`,
      )

    const deletesById =
      this.needsTombstones && this.#values[DELETE_STRATEGY].endsWith('.DeleteOneDefaultStrategy')
    if (deletesById && this.#values['writemodel.strategy'].includes('BusinessKey')) {
      report(
        DELETES,
        `Writes match a business key, but a tombstone looks for that key in _id and deletes nothing. Set ${DELETE_STRATEGY} to DeleteOneTombstoneBusinessKeyStrategy, with PartialKeyStrategy`,
      )
    }

    if (model.kind === 'delete' && !this.#values['bulk.write.ordered']) {
      report(
        'bulk.write.ordered',
        'With bulk.write.ordered=false, a delete can run before an older write of its document, or after a newer one',
      )
    }
  }

  #ignoresIdStrategy(record: SinkRecord, model: WriteModel): boolean {
    if (OVERWRITE in this.#properties) return false

    const values = { ...this.#values, [OVERWRITE]: true }
    try {
      const other = new WritePlanner(values, FIXED_VALUES, this.#context).plan(record)
      return !isDeepStrictEqual(other?.model, model)
    } catch {
      // The strategy cannot serve this record, so it is good that the value has an ID.
      return false
    }
  }
}
