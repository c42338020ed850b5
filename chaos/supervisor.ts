import { exponentialBackoffMs } from '../src/base/backoff.ts'
import { KafketteError } from '../src/base/errors.ts'
import { CommandApp, FunctionApp, type App } from './app.ts'
import type { RunClock } from './run-clock.ts'
import type { RunContext, Scenario } from './scenario.ts'
import type { RunEnvironment } from './environment.ts'
import { commandOf, inputOf } from './scenario-fields.ts'

const MAX_CRASHES_IN_A_ROW = 5
const FIRST_BACKOFF_MS = 250
/** A process that has run this long did not crash during its start. */
const STABLE_MS = 5000

/** The application cannot continue. This is a violation if a fault has fired before it. */
export class AppFailure extends KafketteError {
  constructor(message: string) {
    super('APPLICATION', message)
  }
}

export interface SupervisorOptions {
  readonly scenario: Scenario
  readonly environment: RunEnvironment
  readonly clock: RunClock
  readonly run: RunContext
  readonly timeoutMs: number
  readonly hasFaultFired: () => boolean
  readonly log: (text: string) => void
  readonly onOutput: ((text: string) => void) | undefined
}

/**
 * Keeps the application running, as an orchestrator would. Exiting after an error is a legitimate
 * way to handle a fault, so a crash counts against the application only if it keeps crashing.
 */
export class Supervisor {
  crashes = 0
  readonly #options: SupervisorOptions
  readonly #app: App | null
  #crashesInARow = 0
  #startedMs = 0
  #isStopped = false

  constructor(options: SupervisorOptions) {
    const { scenario, environment, run, onOutput } = options
    const command = commandOf(scenario)
    const common = { cluster: environment.cluster, run, onOutput, onExit: this.#onExit.bind(this) }
    this.#options = options
    if (command !== null) this.#app = new CommandApp(command, common)
    else
      this.#app = typeof scenario.app === 'function' ? new FunctionApp(scenario.app, common) : null
  }

  /** The application, if it is a process that is running. */
  get process(): CommandApp | null {
    return this.#app instanceof CommandApp && this.#app.isRunning ? this.#app : null
  }

  start(): void {
    this.#options.clock.signal.throwIfAborted()
    if (this.#isStopped) return
    this.#startedMs = this.#options.clock.nowMs()
    this.#app?.start()
  }

  /** Waits for the application to consume or, without an input, to send any request. */
  async restart(): Promise<void> {
    const { scenario, environment, clock, timeoutMs } = this.#options
    const filter = scenario.input === undefined ? {} : ({ api: 'Fetch' } as const)
    const before = await environment.countRequests(filter)
    this.start()
    await clock.until(timeoutMs, async () => (await environment.countRequests(filter)) > before)
  }

  /** A function gets the scenario's timeout instead of `graceMs`, because it cannot be killed. */
  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true
    await this.#app?.stop(this.#app instanceof FunctionApp ? this.#options.timeoutMs : graceMs)
  }

  /** Appends the end of the application's output to a message. */
  withOutput(message: string): string {
    const output = this.#app?.output ?? ''
    return output === ''
      ? message
      : `${message}\nIts output ends with:\n${output.replaceAll(/^/gm, '  ')}`
  }

  #onExit(error: KafketteError, isClean: boolean): void {
    const { scenario, clock, hasFaultFired, log } = this.#options
    if (error.code === 'COMMAND') return clock.abort(error)
    // Without an input, the application may be a job that ends on its own.
    if (isClean && inputOf(scenario) === null) return log('The application finishes')
    if (!hasFaultFired()) {
      return clock.abort(new AppFailure(this.withOutput(`${error.message} before the first fault`)))
    }
    if (this.#app instanceof FunctionApp) return clock.abort(new AppFailure(error.message))
    this.crashes += 1
    this.#crashesInARow = clock.nowMs() - this.#startedMs > STABLE_MS ? 1 : this.#crashesInARow + 1
    if (this.#crashesInARow < MAX_CRASHES_IN_A_ROW) {
      log(`Unexpectedly, ${error.message}; it is restarted`)
      this.#recover().catch((cause: unknown) => clock.abort(cause))
    } else {
      const text = `${error.message}, after ${MAX_CRASHES_IN_A_ROW - 1} restarts that all failed`
      clock.abort(new AppFailure(this.withOutput(text)))
    }
  }

  async #recover(): Promise<void> {
    const { environment, clock, timeoutMs } = this.#options
    await clock.sleep(exponentialBackoffMs(this.#crashesInARow - 1, FIRST_BACKOFF_MS))
    await clock.until(timeoutMs, () => environment.expireSessions())
    this.start()
  }

  /** A new fault may cause a new crash, which is not part of a crash loop. */
  onFault(): void {
    this.#crashesInARow = 0
  }
}
