import type { Clock } from '../../src/ports/clock.ts'
import type { Random } from '../../src/ports/random.ts'
import type { Converter, HeaderConverter, Properties, Transform } from '../api/plugin-types.ts'
import type { TaskId } from '../common/task-id.ts'
import type { Voice } from '../common/worker-event.ts'
import type { DeadLetterQueue } from './errors/dead-letter-queue.ts'
import type { ErrorSettings } from './errors/error-operator.ts'
import type { TaskLife } from './task-life.ts'

/** A part of a plugin with its Java name, for messages. */
export interface Named<T> {
  readonly className: string
  readonly it: T
}

/** What source and sink tasks need alike. */
export interface TaskOptions {
  readonly id: TaskId
  readonly className: string
  /** Handed to the task at start. */
  readonly properties: Properties
  readonly keyConverter: Named<Converter>
  readonly valueConverter: Named<Converter>
  readonly headerConverter: Named<HeaderConverter>
  readonly transforms: readonly Named<Transform>[]
  readonly errors: ErrorSettings
  /** Of a sink that has one. */
  readonly deadLetters: DeadLetterQueue | null
  /** `offset.flush.interval.ms` */
  readonly commitIntervalMs: number
  /** `offset.flush.timeout.ms` */
  readonly commitTimeoutMs: number
  readonly clock: Clock
  readonly random: Random
  readonly voice: Voice
  readonly life: TaskLife
  /** RUNNING once the task has started, and when it was paused before. */
  readonly onState: (state: 'RUNNING' | 'PAUSED') => void
  /** A record went to or came from this topic; told again and again. */
  readonly onTopicUsed: (topic: string) => void
}

/** A task at work; its `TaskLife` tells it what to do. */
export interface RunningTask {
  /** Resolves when everything is over; rejects with the reason when the task failed. */
  run(): Promise<void>
}
