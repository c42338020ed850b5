import type { BatchScanner, SubmittedBatch } from '../../../src/ports/batch-scanner.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { BATCH_HEADER_BYTES, batchAttributes, CODEC_MASK } from '../../../src/wire/record-batch.ts'
import type { StepRunner } from '../step-runner.ts'
import type { AppendEntry, AppendInput } from './append-input.ts'
import { appendOrReject } from './append-slicer.ts'

export interface ScanQueueOptions {
  readonly scanner: BatchScanner
  readonly clock: Clock
  readonly steps: StepRunner
  readonly append: (inputs: readonly AppendInput[]) => void
}

interface WaitingAppend {
  readonly inputs: readonly AppendInput[]
  /** One for each entry of the inputs. */
  readonly batches: readonly SubmittedBatch[]
}

/**
 * Holds compressed batches until the end of the event loop's turn, while another thread validates
 * them. All appends keep the order of their arrival: one that cannot wait comes after those that do.
 */
export class ScanQueue {
  readonly #options: ScanQueueOptions
  readonly #waiting: WaitingAppend[] = []
  /** The appends that are waiting or running, and so use the scanner's memory. */
  #unfinished = 0
  #isClosed = false

  constructor(options: ScanQueueOptions) {
    this.#options = options
  }

  /** `inputs` are consecutive requests of one connection. */
  append(inputs: readonly AppendInput[]): void {
    const { scanner, clock, steps, append } = this.#options
    const mayWait = !this.#isClosed && inputs.length > 0 && inputs.every(canWait)
    const batches = mayWait ? scanner.submit(recordsOf(inputs)) : null
    if (batches === null) {
      this.#appendWaiting()
      return append(inputs)
    }

    const waiting = { inputs, batches }
    this.#waiting.push(waiting)
    this.#unfinished += 1

    // With a timer each, a client gets its responses while the others' batches are appended.
    clock.after(0, 'produce.scan', () => {
      while (this.#waiting.includes(waiting)) steps.run(() => this.#appendFirst())
    })
  }

  /** Finishes the waiting appends. Later ones do not wait. */
  close(): void {
    this.#isClosed = true
    this.#options.steps.run(() => this.#appendWaiting())
  }

  #appendWaiting(): void {
    while (this.#waiting.length > 0) this.#appendFirst()
  }

  #appendFirst(): void {
    const { inputs, batches } = this.#waiting.shift() as WaitingAppend

    let index = 0
    const withScan = (entry: AppendEntry): AppendEntry => {
      const { topic, topicId, partition } = entry
      const submitted = batches[index++] as SubmittedBatch
      return { topic, topicId, partition, records: submitted.batch, submitted }
    }
    const scanned = inputs.map((input) => ({ ...input, entries: input.entries.map(withScan) }))

    try {
      appendOrReject(this.#options.append, scanned)
    } finally {
      this.#unfinished -= 1
      if (this.#unfinished === 0) this.#options.scanner.releaseAll()
    }
  }
}

/** A client with acks=0 may disconnect at once. A transaction's marker must not overtake its batch. */
function canWait({ origin, requiredAcks, transaction, entries }: AppendInput): boolean {
  const isPlain = origin === 'client' && requiredAcks !== 0 && transaction === undefined
  return isPlain && entries.every(isCompressed)
}

function isCompressed({ records, rejection }: AppendEntry): boolean {
  if (rejection !== undefined || records.length < BATCH_HEADER_BYTES) return false
  return (batchAttributes(records, 0) & CODEC_MASK) !== 0
}

function recordsOf(inputs: readonly AppendInput[]): readonly Buffer[] {
  const batches: Buffer[] = []
  for (const { entries } of inputs) for (const { records } of entries) batches.push(records)
  return batches
}
