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
  /** Writes the task configs through the leader, if they have changed. */
  readonly publish: (name: string, configs: readonly Properties[]) => Promise<void>
  /** Whether the connector runs on this worker and its target state is STARTED. */
  readonly isDue: (name: string) => boolean
  readonly onTooManyTasks: (name: string, error: Error) => void
}

/**
 * Publishes the task configs of this worker's connectors. Failures are retried for as long as the
 * connector stays on this worker, because a connector without task configs would never do anything.
 */
export class TaskPublisher {
  readonly #options: TaskPublisherOptions
  /** The latest request number for each connector. A newer request cancels an older one. */
  readonly #requests = new Map<string, number>()
  #requestCount = 0
  #isClosed = false

  constructor(options: TaskPublisherOptions) {
    this.#options = options
  }

  request(name: string): void {
    this.#requestCount += 1
    const number = this.#requestCount
    this.#requests.set(name, number)
    void this.#publishWithRetries(name, number).then(() => {
      if (this.#requests.get(name) === number) this.#requests.delete(name)
    })
  }

  close(): void {
    this.#isClosed = true
  }

  async #publishWithRetries(name: string, number: number): Promise<void> {
    const { clock, log, taskConfigs, publish, isDue, onTooManyTasks } = this.#options
    const startMs = clock.monoMs()
    const isCurrent = (): boolean =>
      !this.#isClosed && this.#requests.get(name) === number && isDue(name)
    for (let delayMs = FIRST_RETRY_MS; isCurrent(); delayMs = Math.min(2 * delayMs, MAX_RETRY_MS)) {
      try {
        const configs = await taskConfigs(name)
        if (isCurrent()) await publish(name, configs)
        return
      } catch (error) {
        if (!isCurrent()) return
        if (error instanceof TooManyTasksError) return onTooManyTasks(name, error)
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
  }
}
