import { messageOf } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { RequestError, TooManyTasksError } from '../../api/errors.ts'
import type { Voice } from '../../common/worker-event.ts'

const FIRST_RETRY_MS = 250
const MAX_RETRY_MS = 60_000
/** A leader that refuses a signature so soon may have got a new key that is not here yet. */
const NEW_KEY_MS = 60_000
const FORBIDDEN = 403

export interface TaskPublisherOptions {
  readonly clock: Clock
  readonly voice: Voice
  /** What the running connector makes of its settings. */
  readonly taskConfigs: (name: string) => Promise<readonly Properties[]>
  /** Has them written by whoever leads, if they are others than before. */
  readonly publish: (name: string, configs: readonly Properties[]) => Promise<void>
  /** The connector runs here and is to have tasks. */
  readonly isDue: (name: string) => boolean
  readonly onTooManyTasks: (name: string, error: Error) => void
}

/**
 * Sees to it that the tasks of the connectors here are as their connector wants them. What fails is tried again as long
 * as the connector is here: a connector whose tasks were never written would do nothing for ever.
 */
export class TaskPublisher {
  readonly #options: TaskPublisherOptions
  /** Number of the last order, by connector: an older one ends. */
  readonly #orders = new Map<string, number>()
  #orderCount = 0
  #isClosed = false

  constructor(options: TaskPublisherOptions) {
    this.#options = options
  }

  /** Returns at once. */
  order(name: string): void {
    this.#orderCount += 1
    const number = this.#orderCount
    this.#orders.set(name, number)
    void this.#untilDone(name, number).then(() => {
      if (this.#orders.get(name) === number) this.#orders.delete(name)
    })
  }

  close(): void {
    this.#isClosed = true
  }

  async #untilDone(name: string, number: number): Promise<void> {
    const { clock, voice, taskConfigs, publish, isDue, onTooManyTasks } = this.#options
    const startMs = clock.monoMs()
    const goesOn = (): boolean =>
      !this.#isClosed && this.#orders.get(name) === number && isDue(name)
    for (let delayMs = FIRST_RETRY_MS; goesOn(); delayMs = Math.min(2 * delayMs, MAX_RETRY_MS)) {
      try {
        const configs = await taskConfigs(name)
        if (goesOn()) await publish(name, configs)
        return
      } catch (error) {
        if (!goesOn()) return
        if (error instanceof TooManyTasksError) return onTooManyTasks(name, error)
        const isKeyOld =
          error instanceof RequestError &&
          error.status === FORBIDDEN &&
          clock.monoMs() - startMs < NEW_KEY_MS
        const text = `the tasks of connector ${name} could not be configured, which is tried again: ${messageOf(error)}`
        if (!isKeyOld) voice.tell('warning', 'error', text)
      }
      await new Promise<void>((resolve) => {
        clock.after(delayMs, 'connect.tasks.retry', resolve)
      })
    }
  }
}
