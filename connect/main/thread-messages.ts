import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { javaClassOf } from '../runtime/errors/failure-trace.ts'
import type { Metric } from '../api/metric.ts'
import type { SourceOffset } from '../store/offset-records.ts'
import type { TaskId } from '../common/task-id.ts'
import type { WorkerEvent } from '../common/worker-event.ts'

export interface ThreadData {
  readonly id: TaskId
  readonly workerProperties: Properties
  readonly converterDefaults: Properties
  readonly classicConsumerDefaults: Properties | undefined
  readonly connectorProperties: Properties
  readonly taskProperties: Properties
  /** The `secrets` of the worker's redactor, for the headers of dead letters. */
  readonly secrets: ReadonlyMap<string, string>
  readonly target: TargetState
  /** The URLs of the modules loaded from `plugin.path`. */
  readonly modules: readonly string[]
  readonly isDistributed: boolean
  readonly hasChecks: boolean
}

export type ToThread =
  | { readonly kind: 'target'; readonly target: TargetState }
  | { readonly kind: 'stop' }
  | {
      readonly kind: 'response'
      readonly number: number
      readonly offsets: readonly SourceOffset[]
    }
  | { readonly kind: 'error'; readonly number: number; readonly error: SerializedError }

/** An operation that the worker performs on behalf of a task thread. */
export type ThreadRequest =
  | { readonly operation: 'refresh' | 'beforeProducer' | 'afterProducer' }
  | { readonly operation: 'write'; readonly offsets: readonly SourceOffset[] }

export type FromThread =
  | { readonly kind: 'state'; readonly state: 'RUNNING' | 'PAUSED' }
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'event'; readonly event: WorkerEvent }
  /** The task's consumer has joined its group, or has left it if `member` is null. */
  | { readonly kind: 'member'; readonly member: string | null }
  /** A heartbeat, which stops while the thread's event loop is blocked. */
  | { readonly kind: 'heartbeat'; readonly metrics: readonly Metric[] }
  | { readonly kind: 'request'; readonly number: number; readonly request: ThreadRequest }
  | { readonly kind: 'exit'; readonly error: SerializedError | null }

/** An error that can be sent between threads. `name` holds its Java class name. */
export interface SerializedError {
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  readonly cause: SerializedError | null
}

const MAX_CAUSES = 10

export function serializeError(error: unknown, depth = 0): SerializedError {
  const isError = error instanceof Error
  const hasCause = isError && error.cause !== undefined && depth < MAX_CAUSES
  return {
    name: javaClassOf(error),
    message: isError ? error.message : String(error),
    stack: isError ? error.stack : undefined,
    cause: hasCause ? serializeError(error.cause, depth + 1) : null,
  }
}

export function deserializeError({ name, message, stack, cause }: SerializedError): Error {
  const error = new Error(message, cause === null ? {} : { cause: deserializeError(cause) })
  error.name = name
  if (stack !== undefined) error.stack = stack
  return error
}
