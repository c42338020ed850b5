import { TopologyError } from '../api/errors.ts'
import { NO_HEADERS, describeOrigin, positionOf, type CurrentRecord } from '../api/record.ts'
import type { OpenStore } from '../api/store-builder.ts'
import type { AsyncCall } from './async-calls.ts'
import { FailureHandling } from './failure-handling.ts'
import { PunctuationQueue } from './punctuation-queue.ts'
import type { OutputRecord, TaskEnvironment } from './task-environment.ts'

/** The state that a task shares with its nodes. */
export class TaskState {
  readonly id: string
  readonly partition: number
  readonly environment: TaskEnvironment
  readonly send: (record: OutputRecord) => void
  readonly current: CurrentRecord = { origin: null, timestampMs: -1, headers: NO_HEADERS }
  readonly stores = new Map<string, OpenStore<unknown>>()
  readonly metadata = new Map<string, number>()
  readonly shared = new Map<object, unknown>()
  readonly failures: FailureHandling
  readonly wallClockPunctuators = new PunctuationQueue()
  /** The call whose record an asynchronous operator is processing. */
  finishedCall: AsyncCall | null = null
  isCommitRequested = false
  /** Whether the task is calling its processors. */
  isActive = false

  constructor(
    id: string,
    partition: number,
    environment: TaskEnvironment,
    send: (record: OutputRecord) => void,
    isGlobal: boolean,
  ) {
    this.id = id
    this.partition = partition
    this.environment = environment
    this.send = send
    this.failures = new FailureHandling(environment, isGlobal ? null : send)
  }

  /** What a timer or a promise does later would belong to no commit, and could be lost. */
  checkActive(action: string): void {
    if (this.isActive) return
    throw new TopologyError(
      `Task ${this.id} can ${action} only during init(), process() or a punctuator, not from a timer or a promise`,
    )
  }

  dropRecord(reason: string, subject?: string): void {
    const record = positionOf(this.current.origin)
    const what =
      record === null ? 'a record from a punctuator' : `the record ${describeOrigin(record)}`
    const at = record === null ? '' : ` at ${what}`
    this.environment.onSkipped({
      record,
      message: `Dropped ${subject === undefined ? what : subject + at} because ${reason}`,
      error: null,
    })
  }
}
