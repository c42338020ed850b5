import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { javaClassOf } from '../runtime/errors/failure-trace.ts'
import type { Metric } from '../runtime/metrics/metric.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import type { TaskId } from '../common/task-id.ts'
import type { WorkerEvent } from '../common/worker-event.ts'

export interface ThreadData {
  readonly id: TaskId
  readonly workerProperties: Properties
  readonly connectorProperties: Properties
  readonly taskProperties: Properties
  readonly target: TargetState
  /** The URLs of the modules loaded from `plugin.path`. */
  readonly modules: readonly string[]
  readonly isDistributed: boolean
  readonly hasChecks: boolean
}

export type ToThread =
  | { readonly kind: 'target'; readonly target: TargetState }
  | { readonly kind: 'stop' }
  | { readonly kind: 'answer'; readonly number: number; readonly offsets: readonly SourceOffset[] }
  | { readonly kind: 'refusal'; readonly number: number; readonly error: PlainError }

/** An operation that the worker performs on behalf of a task thread. */
export type Wish =
  | { readonly what: 'refresh' | 'beforeProducer' | 'afterProducer' }
  | { readonly what: 'write'; readonly offsets: readonly SourceOffset[] }

export type FromThread =
  | { readonly kind: 'state'; readonly state: 'RUNNING' | 'PAUSED' }
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'event'; readonly event: WorkerEvent }
  /** The task's consumer has joined its group, or has left it if `member` is null. */
  | { readonly kind: 'member'; readonly member: string | null }
  /** A heartbeat, which stops while the thread's event loop is blocked. */
  | { readonly kind: 'alive'; readonly metrics: readonly Metric[] }
  | { readonly kind: 'wish'; readonly number: number; readonly wish: Wish }
  | { readonly kind: 'over'; readonly error: PlainError | null }

/** An error that can be sent between threads. `name` holds its Java class name. */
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
