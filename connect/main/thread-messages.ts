import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { javaClassOf } from '../runtime/errors/failure-trace.ts'
import type { Metric } from '../runtime/metrics/metric.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import type { TaskId } from '../common/task-id.ts'
import type { WorkerEvent } from '../common/worker-event.ts'

/** What the thread of a task begins with. */
export interface ThreadData {
  readonly id: TaskId
  readonly workerProperties: Properties
  readonly connectorProperties: Properties
  readonly taskProperties: Properties
  readonly target: TargetState
  /** URLs of modules with plugins, besides the built-in ones. */
  readonly modules: readonly string[]
  /** Whether the worker is one of a group. */
  readonly isDistributed: boolean
  readonly hasChecks: boolean
}

/** From the worker to the thread. */
export type ToThread =
  | { readonly kind: 'target'; readonly target: TargetState }
  | { readonly kind: 'stop' }
  | { readonly kind: 'answer'; readonly number: number; readonly offsets: readonly SourceOffset[] }
  | { readonly kind: 'refusal'; readonly number: number; readonly error: PlainError }

/** What only the worker can do for a task. */
export type Wish =
  | { readonly what: 'refresh' | 'beforeProducer' | 'afterProducer' }
  | { readonly what: 'write'; readonly offsets: readonly SourceOffset[] }

/** From the thread to the worker. */
export type FromThread =
  | { readonly kind: 'state'; readonly state: 'RUNNING' | 'PAUSED' }
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'event'; readonly event: WorkerEvent }
  /** The task's consumer is a member of its group now; null: it has left. */
  | { readonly kind: 'member'; readonly member: string | null }
  /** Sent again and again, as long as nothing blocks the thread. */
  | { readonly kind: 'alive'; readonly metrics: readonly Metric[] }
  | { readonly kind: 'wish'; readonly number: number; readonly wish: Wish }
  | { readonly kind: 'over'; readonly error: PlainError | null }

/** An error that goes from thread to thread; its class is a text. */
export interface PlainError {
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  readonly cause: PlainError | null
}

const MAX_CAUSES = 10

export function plainError(error: unknown, depth = 0): PlainError {
  const isError = error instanceof Error
  const hasCause = isError && error.cause !== undefined && depth < MAX_CAUSES
  return {
    name: javaClassOf(error),
    message: isError ? error.message : String(error),
    stack: isError ? error.stack : undefined,
    cause: hasCause ? plainError(error.cause, depth + 1) : null,
  }
}

export function errorOf({ name, message, stack, cause }: PlainError): Error {
  const error = new Error(message, cause === null ? {} : { cause: errorOf(cause) })
  error.name = name
  if (stack !== undefined) error.stack = stack
  return error
}
