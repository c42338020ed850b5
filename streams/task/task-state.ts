import { NO_HEADERS, describeOrigin, type CurrentRecord } from '../api/record.ts'
import type { OpenStore } from '../api/store-builder.ts'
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
  readonly streamTimePunctuators = new PunctuationQueue()
  readonly wallClockPunctuators = new PunctuationQueue()
  streamTimeMs = -1
  isCommitRequested = false

  constructor(
    id: string,
    partition: number,
    environment: TaskEnvironment,
    send: (record: OutputRecord) => void,
  ) {
    this.id = id
    this.partition = partition
    this.environment = environment
    this.send = send
  }

  dropRecord(reason: string, subject?: string): void {
    const { origin } = this.current
    const record =
      origin === null
        ? null
        : { topic: origin.topic, partition: origin.partition, offset: origin.offset }
    const what =
      record === null ? 'a record from a punctuator' : `the record ${describeOrigin(record)}`
    this.environment.onSkipped({
      record,
      message: `Dropped ${subject === undefined ? what : `${subject} at ${what}`} because ${reason}`,
      error: null,
    })
  }
}
