import { ConnectError, rejectDifference, type PluginContext } from '../../connect/api/index.ts'
import type { BulkOperation } from './bulk-operations.ts'
import type { RejectedRecords } from './rejected-records.ts'
import {
  describeError,
  isRetriableStatus,
  parseBody,
  type SearchClient,
  type SearchResponse,
  type ServerError,
} from './search-client.ts'
import type { ErrorHandling, SearchSinkOptions } from './sink-options.ts'

const VERSION_CONFLICT = 'version_conflict_engine_exception'
const describeUpsertConflict = (javaName: string): string =>
  `An upsert with a version conflict is retried here, but ${javaName} does not apply it`
/** Elasticsearch 8 reports `document_parsing_exception` where 7 has `mapper_parsing_exception`. */
const MALFORMED: ReadonlySet<string | undefined> = new Set([
  'action_request_validation_exception',
  'document_parsing_exception',
  'illegal_argument_exception',
  'mapper_parsing_exception',
  'strict_dynamic_mapping_exception',
])

interface BulkItem {
  readonly status: number
  readonly error?: ServerError
}

/** Writes one batch, and handles the result of each of its items. */
export class BulkSender {
  readonly #client: SearchClient
  readonly #options: SearchSinkOptions
  readonly #rejected: RejectedRecords
  readonly #context: PluginContext

  constructor(
    client: SearchClient,
    options: SearchSinkOptions,
    rejected: RejectedRecords,
    context: PluginContext,
  ) {
    this.#context = context
    this.#client = client
    this.#options = options
    this.#rejected = rejected
  }

  /** Resolves when all operations are done. Rejects if the task must fail. */
  async send(batch: readonly BulkOperation[], isRepeat = false): Promise<void> {
    for (let retry = 0; ; retry += 1) {
      const operations = batch.filter(({ isDone }) => !isDone)
      if (operations.length === 0) return
      const response = await this.#client.bulk(operations.map(({ lines }) => lines).join(''))
      isRepeat ||= response.isRepeat || retry > 0
      const documentProblem = this.#documentProblemOf(response)
      if (documentProblem !== null) {
        if (this.#options.product === 'Elasticsearch') {
          const remedy = response.status === 413 ? '. Reduce bulk.size.bytes or batch.size' : ''
          rejectDifference(
            this.#context,
            `A batch that is rejected with HTTP ${response.status} is split here, but fails the task of Confluent's Elasticsearch sink${remedy}`,
          )
        }
        return await this.#sendInHalves(operations, documentProblem, isRepeat)
      }
      const items = this.#itemsOf(response, operations.length)
      const problem = await this.#applyResults(operations, items, isRepeat)
      if (problem !== null) await this.#client.backOff(retry + 1, problem)
    }
  }

  /** Returns null unless a single document may have caused the rejection of the whole request. */
  #documentProblemOf(response: SearchResponse): string | null {
    const { product } = this.#options
    if (response.status === 413) return `The document is too large for ${product} (HTTP 413)`
    if (response.status !== 400) return null
    // The server parses the documents of upserts together with the request.
    const error = parseBody(response)?.error as ServerError | undefined
    if (error?.type !== 'x_content_parse_exception') return null
    return `${product} cannot parse the document: ${describeError(error)}`
  }

  async #sendInHalves(
    operations: readonly BulkOperation[],
    problem: string,
    isRepeat: boolean,
  ): Promise<void> {
    const [first, second] = operations
    if (first !== undefined && second === undefined) {
      return await this.#reject(first, this.#options.onMalformedDocument, problem)
    }
    const half = operations.length >> 1
    await this.send(operations.slice(0, half), isRepeat)
    await this.send(operations.slice(half), isRepeat)
  }

  #itemsOf(response: SearchResponse, count: number): readonly BulkItem[] {
    if (response.status !== 200) throw this.#client.rejection('write a batch', response)
    const entries = parseBody(response)?.items
    // Each entry has a single member, which is named after the action.
    const items = (Array.isArray(entries) ? (entries as (object | null)[]) : []).map(
      (entry) => Object.values(entry ?? {})[0] as BulkItem | undefined,
    )
    const isItem = (item?: BulkItem): item is BulkItem => typeof item?.status === 'number'
    if (items.length === count && items.every(isItem)) return items
    throw new ConnectError(
      `The bulk response does not have ${count} results. Check that connection.url points to ${this.#options.product}.`,
    )
  }

  /** Returns the reason to retry the operations that are not done, or null if there are none. */
  async #applyResults(
    operations: readonly BulkOperation[],
    items: readonly BulkItem[],
    isRepeat: boolean,
  ): Promise<string | null> {
    const { product, onMalformedDocument } = this.#options
    const retriedKeys = new Set<string | null>()
    const rejections: Promise<void>[] = []
    let retryReason: string | null = null
    for (const [position, operation] of operations.entries()) {
      const { status, error } = items[position] as BulkItem
      // Later operations on a retried document are repeated, so that the last one still wins.
      if (operation.isDone || retriedKeys.has(operation.key)) continue
      const isVersionedDelete = this.#context.strict === true && operation.record.value === null
      const isUpsert = this.#options.isUpsert && !isVersionedDelete
      const isConflict = error?.type === VERSION_CONFLICT
      // In a repeated request, an operation conflicts with its own earlier attempt.
      if (error === undefined || (isConflict && isRepeat && !isUpsert)) {
        operation.isDone = true
        continue
      }
      const problem = `${product} rejected a document for "${operation.index}" with HTTP ${status}, ${describeError(error)}`
      if (isRetriableStatus(status) || (isConflict && isUpsert)) {
        if (isConflict)
          rejectDifference(this.#context, describeUpsertConflict(this.#options.javaName))
        else if (product === 'Elasticsearch') {
          rejectDifference(
            this.#context,
            `A document that was rejected with HTTP ${status} is retried here, but fails the task of Confluent's Elasticsearch sink`,
          )
        }
        retryReason ??= problem
        if (operation.key !== null) retriedKeys.add(operation.key)
      } else if (isConflict) {
        rejections.push(this.#reject(operation, this.#onConflictOf(operation), problem))
      } else if (isMalformed(error)) {
        rejections.push(this.#reject(operation, onMalformedDocument, problem))
      } else rejections.push(Promise.reject(new ConnectError(problem)))
    }
    await Promise.all(rejections)
    return retryReason
  }

  /** Confluent's connector reports a conflict that a redelivery does not explain. */
  #onConflictOf({ action, key }: BulkOperation): ErrorHandling {
    const { product, onVersionConflict } = this.#options
    const alwaysReports = product === 'Elasticsearch' && action === 'index' && key === null
    return { ...onVersionConflict, alwaysReports }
  }

  async #reject(operation: BulkOperation, handling: ErrorHandling, problem: string): Promise<void> {
    await this.#rejected.reject(operation.record, handling, problem)
    operation.isDone = true
  }
}

function isMalformed({ type, caused_by: cause }: ServerError): boolean {
  return MALFORMED.has(type) || (cause !== undefined && isMalformed(cause))
}
