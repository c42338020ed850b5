import {
  ConnectError,
  rejectDifference,
  ToleratedError,
  type PreviewContext,
  type PreviewWrite,
  type Properties,
  type Schema,
  type SinkPreview,
  type SinkRecord,
} from '../../connect/api/index.ts'
import { PreviewBadRecords } from '../common/bad-records.ts'
import type { BulkOperation } from './bulk-operations.ts'
import { parseDocument } from './documents.ts'
import {
  INDIRECT_MAPPING,
  LEADING_TOMBSTONE,
  mappingOf,
  missingSchemaProblem,
  type Indices,
} from './indices.ts'
import { fieldNameProblem, PredictedMapping, type Mapping } from './predicted-mapping.ts'
import { RecordPlanner } from './record-planner.ts'
import { alwaysSkips, RejectedRecords, REPORTED_WITHOUT_TOLERANCE } from './rejected-records.ts'
import type { ErrorHandling, SearchSinkOptions } from './sink-options.ts'

/** These settings may be placeholders or name files, and do not affect a record. */
const CONNECTION_SETTING = /^(?:connection|elastic|proxy|kerberos|aws)\./

/** Creates a preview for the connector whose settings `readOptions` understands. */
export function createSearchPreview(
  readOptions: (properties: Properties) => SearchSinkOptions,
  properties: Properties,
  context: PreviewContext,
): SinkPreview {
  const entries = Object.entries(properties).filter(([name]) => !CONNECTION_SETTING.test(name))
  const options = readOptions({ ...Object.fromEntries(entries), 'connection.url': 'unused' })
  return new SearchPreview(options, properties, context)
}

/** Remembers why a task would skip a record, instead of logging or reporting it. */
class PreviewRejections extends RejectedRecords {
  skipped: ToleratedError | null = null

  override reject(record: SinkRecord, handling: ErrorHandling, problem: string): undefined {
    const { failure } = this.decide(handling, problem)
    if (failure !== null) throw failure

    const isIgnoredTombstone = record.value === null && handling.policy === 'ignore'
    if (!isIgnoredTombstone) this.skipped = new ToleratedError(problem)
  }
}

/** Simulates a server on which the indices are new. */
class SearchPreview implements SinkPreview, Indices {
  readonly needsServer = ['the login', 'existing mappings', 'index templates']
  readonly needsSample: boolean
  readonly deleteSetting?: string
  readonly #options: SearchSinkOptions
  readonly #context: PreviewContext
  readonly #rejected: PreviewRejections
  readonly #planner: RecordPlanner
  readonly #mappings = new Map<string, PredictedMapping>()
  #newMapping: string | null = null

  constructor(options: SearchSinkOptions, properties: Properties, context: PreviewContext) {
    this.#options = options
    this.#context = context

    const topics = properties.topics?.split(',') ?? []
    const assigned = topics.map((topic) => ({ topic: topic.trim(), partition: 0 }))
    const taskContext = { ...context, errantRecords: null, assignment: () => assigned }
    const javaSink = { name: options.javaName, tolerance: 'skips' } as const
    const badRecords = new PreviewBadRecords(properties, context, javaSink)
    this.#rejected = new PreviewRejections(badRecords, taskContext)
    this.#planner = new RecordPlanner(options, this, this.#rejected, taskContext)

    this.needsSample = options.versionHeader !== null || options.routingOf !== undefined
    if (options.onNullValue === 'delete') this.deleteSetting = 'behavior.on.null.values'
    if (options.existingResources !== null) this.needsServer.push('the mapped resources')

    if (options.isUpsert && options.ignoresAllKeys && options.keylessIdStrategy !== 'record.key') {
      const message =
        'With key.ignore=true, every record gets a new document ID, so an upsert never updates an earlier document'
      context.report('doubtful', 'key.ignore', message)
    }

    const reportsSkipped = [
      options.onNullValue,
      options.onInvalidRecord,
      options.onMalformedDocument,
    ].some((each) => each !== 'delete' && each.alwaysReports && alwaysSkips(each))
    if (reportsSkipped && badRecords.areReported && !badRecords.areTolerated) {
      context.report('doubtful', 'errors.tolerance', REPORTED_WITHOUT_TOLERANCE)
    }
  }

  async write(record: SinkRecord): Promise<readonly PreviewWrite[]> {
    this.#reset()
    const operation = await this.#planner.plan(record)
    if (operation !== null) this.#predictResponse(operation)
    if (this.#rejected.skipped !== null) throw this.#rejected.skipped
    if (operation !== null) return this.#describe(operation)

    if (record.key !== null && this.#options.onNullValue === 'delete') {
      const message =
        'A tombstone deletes nothing, because the document IDs are not the record keys'
      this.#context.report('doubtful', 'behavior.on.null.values', message)
    }
    return []
  }

  ensureIndex(name: string): void {
    const { existingResources, dataStream } = this.#options
    if (existingResources !== null || this.#mappings.has(name)) return

    const mapping = new PredictedMapping(this.#options.product)
    if (dataStream !== null) {
      mapping.declare({ properties: { [dataStream.field]: { type: 'date' } } })
    }
    this.#mappings.set(name, mapping)
  }

  checkLeadingTombstone(name: string): void {
    if (!this.#mappings.has(name)) return
    this.#context.report('doubtful', 'schema.ignore', LEADING_TOMBSTONE)
  }

  ensureMapping(name: string, schema: Schema | null): void {
    const { product, dataStream, requiresAliases } = this.#options
    const predicted = this.#mappings.get(name)
    if (schema === null) {
      if (dataStream !== null || requiresAliases) {
        if (product === 'Elasticsearch') rejectDifference(this.#context, INDIRECT_MAPPING)
      } else if (predicted !== undefined) {
        this.#context.report('doubtful', 'schema.ignore', missingSchemaProblem(name))
      }
      return
    }
    if (predicted === undefined) return

    const text = mappingOf(schema)
    const mapping = JSON.parse(text) as Mapping
    const problem =
      mapping.properties === undefined
        ? `The value's schema is ${schema.type}, not a struct or a map`
        : fieldNameProblem(Object.keys(mapping.properties))
    if (problem !== null) {
      throw new ConnectError(`${product} rejects the mapping of "${name}". ${problem}`)
    }

    predicted.declare(mapping)
    this.#newMapping = text
  }

  #reset(): void {
    this.#newMapping = null
    this.#rejected.skipped = null
  }

  #predictResponse({ record, index, document }: BulkOperation): void {
    const { product, dataStream, onMalformedDocument } = this.#options
    const members = parseDocument(document ?? '{}')
    let problem = fieldNameProblem(Object.keys(members))
    if (dataStream !== null) {
      const { field } = dataStream
      const timestamp = members[field] ?? members[field.replace(/\..*/, '')] ?? null
      if (document === null) problem = 'A data stream does not accept deletes'
      else if (timestamp === null) {
        problem ??= `A document in a data stream needs the field ${field}. Check data.stream.timestamp.field.`
      }
    }
    if (problem !== null) return this.#rejected.reject(record, onMalformedDocument, problem)

    const [conflict] = this.#mappings.get(index)?.add(members) ?? []
    if (conflict === undefined) return
    const message = `${product} rejects the document unless "${index}" already has a suitable mapping: ${conflict}`
    this.#context.report('doubtful', null, message)
  }

  #describe({ index, action, id, routing, document }: BulkOperation): readonly PreviewWrite[] {
    const parts = {
      [this.#options.dataStream === null ? 'index' : 'data stream']: index,
      action,
      id: id ?? '(generated by the server)',
      routing,
      mapping: this.#newMapping,
      document,
    }
    return Object.entries(parts).flatMap(([name, text]) => (text === null ? [] : [{ name, text }]))
  }
}
