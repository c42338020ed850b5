import { messageOf } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { RequestError, TooManyTasksError } from '../../api/errors.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'

const FIRST_RETRY_MS = 250
const MAX_RETRY_MS = 60_000
/** For this long, a 403 is not logged: this worker may not have read the new session key yet. */
const KEY_ROTATION_GRACE_MS = 60_000
const FORBIDDEN = 403

export interface TaskPublisherOptions {
  readonly clock: Clock
  readonly log: WorkerLogger
  readonly taskConfigs: (name: string) => Promise<readonly Properties[]>
  /** Writes the task configs through the leader, if they have changed and are still current. */
  readonly publish: (
    name: string,
    configs: readonly Properties[],
    isCurrent: () => boolean,
  ) => Promise<void>
  /** Whether these are the last task configs that this worker has read from the config topic. */
  readonly isStored: (name: string, configs: readonly Properties[]) => boolean
  /** Waits for a pending rebalance and reads the config topic to its end. Never rejects. */
  readonly catchUp: () => Promise<unknown>
  /** Whether the connector runs on this worker and its target state is STARTED. */
  readonly isDue: (name: string) => boolean
  readonly onTooManyTasks: (name: string, error: Error) => void
}

interface PublishRequest {
  /** Resolves with the task configs, or with null if the request was cancelled or failed. */
  published: Promise<readonly Properties[] | null>
}

/**
 * Publishes the task configs of this worker's connectors. Failures are retried for as long as the
 * connector stays on this worker, because a connector without task configs would never do anything.
 */
export class TaskPublisher {
  readonly #options: TaskPublisherOptions
  /** The latest request for each running connector. A newer request cancels an older one. */
  readonly #requests = new Map<string, PublishRequest>()
  #isClosed = false

  constructor(options: TaskPublisherOptions) {
    this.#options = options
  }

  request(name: string): void {
    const request: PublishRequest = { published: Promise.resolve(null) }
    this.#requests.set(name, request)
    request.published = this.#publishWithRetries(name, request)
  }

  /** Call this when the connector stops, because its next instance may generate other configs. */
  cancel(name: string): void {
    this.#requests.delete(name)
  }

  /**
   * Publishes again if the connector's task configs have been overwritten. The leader cannot tell
   * that a write is outdated, such as a delayed request from the connector's previous owner.
   */
  async repair(name: string): Promise<void> {
    const { isStored, catchUp } = this.#options
    const request = this.#requests.get(name)
    if (request === undefined) return
    const published = await request.published
    const isOverwritten = (): boolean =>
      published !== null && this.#isCurrent(name, request) && !isStored(name, published)
    if (!isOverwritten()) return
    // This worker may not have read its own write yet.
    await catchUp()
    if (isOverwritten()) this.request(name)
  }

  close(): void {
    this.#isClosed = true
  }

  #isCurrent(name: string, request: PublishRequest): boolean {
    return !this.#isClosed && this.#requests.get(name) === request && this.#options.isDue(name)
  }

  async #publishWithRetries(name: string, request: PublishRequest): PublishRequest['published'] {
    const { clock, log, taskConfigs, publish, onTooManyTasks } = this.#options
    const startMs = clock.monoMs()
    const isCurrent = (): boolean => this.#isCurrent(name, request)
    for (let delayMs = FIRST_RETRY_MS; isCurrent(); delayMs = Math.min(2 * delayMs, MAX_RETRY_MS)) {
      try {
        const configs = await taskConfigs(name)
        if (!isCurrent()) return null
        await publish(name, configs, isCurrent)
        return configs
      } catch (error) {
        if (!isCurrent()) return null
        if (error instanceof TooManyTasksError) {
          onTooManyTasks(name, error)
          return null
        }
        const isKeyOld =
          error instanceof RequestError &&
          error.status === FORBIDDEN &&
          clock.monoMs() - startMs < KEY_ROTATION_GRACE_MS
        const text = `Failed to reconfigure the tasks of connector ${name}, retrying: ${messageOf(error)}`
        if (!isKeyOld) log.emit('warning', 'error', text)
      }
      await new Promise<void>((resolve) => {
        clock.after(delayMs, 'connect.tasks.retry', resolve)
      })
    }
    return null
  }
}
