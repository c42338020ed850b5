import { present } from '../../../src/base/assert.ts'
import type { RecordOrigin, StreamsRecord } from '../api/record.ts'
import { HeapGuard } from '../state/heap-guard.ts'
import { planStages, type StagePlan } from '../topology/stage-plan.ts'
import type { ProcessorNode, SinkNode } from '../topology/topology-graph.ts'
import type { Subtopology } from '../topology/topology-plan.ts'
import { OperatorCalls, type AsyncCall } from './async-calls.ts'
import { Fifo } from './fifo.ts'
import { PunctuationQueue } from './punctuation-queue.ts'
import type { InputRecord } from './task-environment.ts'
import type { StreamClock, TaskNode } from './task-nodes.ts'
import type { TaskState } from './task-state.ts'
import { estimateBytes } from './value-size.ts'

// The input that an instance may have between its first and last stages. Its tasks get equal shares.
const MAX_QUEUED_ENTRIES = 50_000
const MAX_QUEUED_INPUT_BYTES = 32 * 1024 * 1024
/** Allows for parts that the estimate misses. It only decides how often the heap is checked. */
const QUEUED_ENTRY_BYTES = 4096
const GUARD = new HeapGuard(
  'the queue of an asynchronous operator',
  'emit fewer records per input record or punctuation',
)

interface QueuedRecord {
  readonly streamTimeMs: number
  readonly target: TaskNode
  readonly record: StreamsRecord<unknown, unknown>
  readonly origin: RecordOrigin | null
  readonly call: AsyncCall | null
}

/** Follows everything that one input record caused. */
interface EndOfInput {
  readonly streamTimeMs: number
  readonly target: null
  /** The test driver flushes the caches after the punctuators of all stages have run. */
  readonly action: 'punctuate' | 'flush'
  readonly inputBytes: number
  readonly call: null
}

class Stage implements StreamClock {
  streamTimeMs = -1
  readonly punctuators = new PunctuationQueue()
  /** The output of the previous stage. */
  readonly queue = new Fifo<QueuedRecord | EndOfInput>()
  readonly operators: OperatorCalls[] = []
  readonly storeNames: string[] = []
  next: Stage | null = null

  /** Whether an operator of this or a later stage has enough work. */
  get isFull(): boolean {
    for (const operator of this.operators) if (operator.isFull) return true
    return this.next?.isFull === true
  }
}

/**
 * The stages of a task. Everything that enters a stage passes through its one queue, whether it
 * waits for a call or not. Each stage thus sees the records, stream time and punctuations in the
 * order that blocking calls would give. A task without asynchronous operators has a single stage.
 */
export class TaskStages {
  readonly first: Stage
  /** The total size of the queues. */
  queuedEntries = 0
  readonly #all: readonly Stage[]
  readonly #plan: StagePlan
  readonly #state: TaskState
  #inputBytes = 0
  /** A failed call whose exception handler has not responded yet. */
  #undecided: AsyncCall | null = null

  constructor(subtopology: Subtopology, state: TaskState) {
    this.#plan = planStages(subtopology)
    this.#state = state
    this.#all = Array.from({ length: this.#plan.stageCount }, () => new Stage())
    for (const [index, stage] of this.#all.entries()) stage.next = this.#all[index + 1] ?? null
    for (const { builder } of subtopology.stores) {
      this.#at(this.#plan.storeStages.get(builder.name)).storeNames.push(builder.name)
    }
    this.first = this.#at(0)
    if (this.first.next !== null) state.environment.scheduler.tasks.add(this)
  }

  /** Whether the task should take no more input for now. */
  get isFull(): boolean {
    if (this.queuedEntries === 0) return false
    const taskCount = this.#state.environment.scheduler.tasks.size
    return (
      this.#plan.isSerial ||
      this.first.isFull ||
      this.queuedEntries * taskCount >= MAX_QUEUED_ENTRIES ||
      this.#inputBytes * taskCount >= MAX_QUEUED_INPUT_BYTES
    )
  }

  stageOf(nodeName: string): Stage {
    return this.#at(this.#plan.nodeStages.get(nodeName))
  }

  restoreStreamTime(timeMs: number): void {
    for (const stage of this.#all) stage.streamTimeMs = Math.max(stage.streamTimeMs, timeMs)
  }

  /** Returns the node to which a parent in the stage `from` forwards the records for `running`. */
  connect(from: Stage, node: ProcessorNode | SinkNode, running: TaskNode): TaskNode {
    if (from === this.stageOf(node.name)) return running
    const { current, environment } = this.#state
    const to = present(from.next, 'the next stage')
    const target = this.connect(to, node, running)
    const spec = node.kind === 'processor' ? node.asyncCall : undefined
    const operator = spec && new OperatorCalls(spec, environment.scheduler)
    if (operator !== undefined) to.operators.push(operator)
    return {
      name: node.name,
      process: ({ key, value, timestampMs, headers }) => {
        const valueBytes = estimateBytes(value)
        GUARD.onAdded(QUEUED_ENTRY_BYTES + valueBytes)
        const { origin } = current
        // The parent may reuse the record, and another branch may add to its headers.
        const record = { key, value, timestampMs, headers: [...headers] }
        const call = operator?.add(record, origin, valueBytes) ?? null
        this.#enqueue(to, { streamTimeMs: from.streamTimeMs, target, record, origin, call })
      },
    }
  }

  /** Call it when the first of several stages has processed an input record. */
  endInput(input: InputRecord): void {
    let bytes = (input.key?.length ?? 0) + (input.value?.length ?? 0)
    for (const { value } of input.headers) bytes += value?.length ?? 0
    this.#inputBytes += bytes
    this.#endInput(this.first, 'punctuate', bytes)
    if (this.#state.environment.flushesEachRecord === true) this.#endInput(this.first, 'flush', 0)
  }

  /** Processes one queued entry, from the last stage that has one ready. Returns false if none has. */
  advance(): boolean {
    this.#undecided?.operator.release(this.#undecided)
    this.#undecided = null
    const stage = this.#all.findLast(isReady)
    const entry = stage?.queue.shift()
    if (stage === undefined || entry === undefined) return false
    this.queuedEntries -= 1
    stage.streamTimeMs = entry.streamTimeMs
    if (entry.target === null) this.#endInput(stage, entry.action, entry.inputBytes)
    else this.#process(entry)
    return true
  }

  /** Flushes the stores stage by stage, and stops as soon as that has queued an entry. */
  flush(): void {
    for (const stage of this.#all) if (this.queuedEntries === 0) this.#flush(stage)
  }

  /** Aborts the running calls, and discards the queued entries. */
  close(): void {
    this.#state.environment.scheduler.tasks.delete(this)
    for (const { operators, queue } of this.#all) {
      for (const operator of operators) operator.close()
      while (queue.size > 0) queue.shift()
    }
    this.queuedEntries = 0
  }

  #at(index: number | undefined): Stage {
    return present(this.#all[index ?? -1], 'a stage')
  }

  #enqueue(stage: Stage, entry: QueuedRecord | EndOfInput): void {
    stage.queue.push(entry)
    this.queuedEntries += 1
  }

  #process({ target, record, origin, call }: QueuedRecord): void {
    const state = this.#state
    state.current.origin = origin
    state.current.timestampMs = record.timestampMs
    state.current.headers = record.headers
    state.finishedCall = call
    target.process(record)
    if (state.failures.isPending) this.#undecided = call
    else call?.operator.release(call)
  }

  #endInput(stage: Stage, action: EndOfInput['action'], inputBytes: number): void {
    const { next, streamTimeMs } = stage
    if (action === 'flush') this.#flush(stage)
    else stage.punctuators.run(streamTimeMs)
    if (next === null) this.#inputBytes -= inputBytes
    else this.#enqueue(next, { streamTimeMs, target: null, action, inputBytes, call: null })
  }

  #flush({ storeNames }: Stage): void {
    for (const name of storeNames) present(this.#state.stores.get(name), name).flush()
  }
}

function isReady({ queue: { first }, next }: Stage): boolean {
  return first !== undefined && first.call?.state !== 'pending' && next?.isFull !== true
}
