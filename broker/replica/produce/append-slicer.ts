import { messageOf, WireError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { rejectedAppend, type AppendResult } from '../../log/append-result.ts'
import {
  APPEND_COST_BYTES,
  LOG_COST_BYTES,
  type Sliced,
  type WorkBudget,
} from '../../log/work-budget.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'
import type { RequestSlicer } from '../request-slicer.ts'
import type { AppendEntry, AppendInput } from './append-input.ts'

/** A smaller append is unlikely to fill several large segments at once. */
const SMALL_BYTES = 64 * 1024

export interface AppendSlicerOptions {
  readonly hosted: Pick<HostedPartitions, 'find'>
  readonly slicer: RequestSlicer
  /** Appends in one piece. */
  readonly append: (inputs: readonly AppendInput[]) => void
}

/**
 * Divides appends to many partitions into slices. Each part of a request waits for its replication
 * as soon as it is appended, so it notices a leader change that happens between two slices. Appends
 * to one partition keep the order of their arrival.
 */
export class AppendSlicer {
  readonly #options: AppendSlicerOptions
  readonly #backlog: (readonly AppendInput[])[] = []
  /** For each partition in the backlog, the last slice that has it. */
  readonly #lastSlices = new Map<string, readonly AppendInput[]>()

  constructor(options: AppendSlicerOptions) {
    this.#options = options
  }

  /** `inputs` are consecutive requests of one connection. */
  append(inputs: readonly AppendInput[]): void {
    const { append, slicer } = this.#options
    const mustWait = this.#lastSlices.size > 0 && keysOf(inputs).some(this.#isInBacklog)
    const slices = this.#divide(inputs)
    const first = mustWait ? undefined : slices.shift()
    if (slices.length > 0) {
      const wasIdle = this.#backlog.length === 0
      for (const slice of slices) this.#enqueue(slice.map(withCopiedRecords))
      inputs.at(-1)?.onDeferred?.()
      if (wasIdle) return slicer.run((budget) => this.#drain(budget, first))
    }
    if (first === undefined) return
    if (slices.length > 0) appendOrReject(this.#options.append, first)
    else append(first)
  }

  readonly #isInBacklog = (key: string): boolean => this.#lastSlices.has(key)

  #enqueue(slice: readonly AppendInput[]): void {
    this.#backlog.push(slice)
    for (const key of keysOf(slice)) this.#lastSlices.set(key, slice)
  }

  /** An exception ends the generator, so a new one takes over the rest of the backlog. */
  *#drain(budget: WorkBudget, first: readonly AppendInput[] = []): Sliced<void> {
    try {
      appendOrReject(this.#options.append, first)
      yield
      yield* this.#appendBacklog(budget)
    } catch (error) {
      if (this.#backlog.length > 0) this.#options.slicer.run((next) => this.#drain(next))
      throw error
    }
  }

  /** Small slices share a turn, or one request per turn would keep the backlog from ending. */
  *#appendBacklog(budget: WorkBudget): Sliced<void> {
    for (let slice = this.#backlog[0]; slice !== undefined; slice = this.#backlog[0]) {
      if (budget.isSpent) yield
      const counted = new Set<Partition>()
      for (const { entries } of slice) {
        for (const entry of entries) budget.spend(this.#costOf(entry, counted))
      }
      for (const key of keysOf(slice)) {
        if (this.#lastSlices.get(key) === slice) this.#lastSlices.delete(key)
      }
      try {
        appendOrReject(this.#options.append, slice)
      } finally {
        // Only now, because a response can start another request, which would start a second drain.
        this.#backlog.shift()
      }
    }
  }

  #divide(inputs: readonly AppendInput[]): (readonly AppendInput[])[] {
    const { sliceBytes } = this.#options.slicer
    if (isSmall(inputs, sliceBytes)) return [inputs]
    let slice: AppendInput[] = []
    const slices = [slice]
    const counted = new Set<Partition>()
    let leftBytes = sliceBytes
    for (const input of inputs) {
      const starts = [0]
      input.entries.forEach((entry, index) => {
        if (leftBytes <= 0) {
          starts.push(index)
          leftBytes = sliceBytes
        }
        leftBytes -= this.#costOf(entry, counted)
      })
      split(input, starts).forEach((part, index) => {
        if (index > 0) slices.push((slice = []))
        slice.push(part)
      })
    }
    return slices
  }

  /** The batches of a partition share one write, so only the first has a cost. */
  #costOf(entry: AppendEntry, counted: Set<Partition>): number {
    const { partition } = this.#options.hosted.find(entry.topic, entry.partition)
    if (partition === null || entry.rejection !== undefined || counted.has(partition)) return 0
    counted.add(partition)
    return partition.appendCostBytes(entry.records)
  }
}

/**
 * If the append throws, the slice's partitions get UNKNOWN_SERVER_ERROR, as in Kafka. Any error
 * other than a `WireError` is a bug, and is rethrown.
 */
export function appendOrReject(
  append: AppendSlicerOptions['append'],
  slice: readonly AppendInput[],
): void {
  const inputs = slice.map(respondingOnce)
  try {
    append(inputs)
  } catch (error) {
    const reject = (entry: AppendEntry): AppendResult =>
      entry.rejection ??
      rejectedAppend(entry, ErrorCode.UNKNOWN_SERVER_ERROR, { message: messageOf(error) })
    for (const { entries, respond } of inputs) respond(entries.map(reject))
    if (!(error instanceof WireError)) throw error
  }
}

/** Avoids the cost of estimating, where an estimate would rarely find a second slice. */
function isSmall(inputs: readonly AppendInput[], sliceBytes: number): boolean {
  let count = 0
  let bytes = 0
  for (const { entries } of inputs) {
    count += entries.length
    for (const { records } of entries) bytes += records.length
  }
  if (count <= 1) return true
  return bytes < SMALL_BYTES && (count - 1) * (APPEND_COST_BYTES + LOG_COST_BYTES) < sliceBytes
}

/** The records belong to the caller, who may reuse their memory while the append waits. */
export function withCopiedRecords(input: AppendInput): AppendInput {
  const entries = input.entries.map((entry) => ({
    ...entry,
    records: Buffer.from(entry.records),
    submitted: undefined,
  }))
  return { ...input, entries }
}

function respondingOnce(input: AppendInput): AppendInput {
  let hasResponded = false
  return {
    ...input,
    respond: (results) => {
      if (hasResponded) return
      hasResponded = true
      input.respond(results)
    },
  }
}

/** Cuts the entries at `starts`. The request gets its response when all parts have theirs. */
function split(input: AppendInput, starts: readonly number[]): readonly AppendInput[] {
  if (starts.length === 1) return [input]
  const { respond } = input
  const results: (readonly AppendResult[])[] = []
  let waiting = starts.length
  return starts.map((start, index) => ({
    ...input,
    entries: input.entries.slice(start, starts[index + 1]),
    respond: (part) => {
      results[index] = part
      waiting -= 1
      if (waiting === 0) respond(results.flat())
    },
  }))
}

function keysOf(inputs: readonly AppendInput[]): readonly string[] {
  return inputs.flatMap(({ entries }) =>
    entries.map(({ topic, partition }) => topicPartitionKey(topic, partition)),
  )
}
