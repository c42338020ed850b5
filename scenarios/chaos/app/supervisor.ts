import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { FunctionApp, AppExitError } from './app.ts'
import type { ConnectorApp } from '../connect/connector-app.ts'
import type { RunEnvironment } from '../environment.ts'
import type { Shutdown } from '../watch/evidence.ts'
import { Instance } from './instance.ts'
import { InstanceTracker } from './instance-tracker.ts'
import { quote } from '../record-id.ts'
import { formatMs, type RunClock } from '../run-clock.ts'
import { commandOf, dependencyNames, isInline } from '../scenario-fields.ts'
import type { AppCommand, RunContext, Scenario } from '../scenario.ts'

const MAX_CRASHES_IN_A_ROW = 5
const FIRST_BACKOFF_MS = 250
/** A process that has run this long did not crash during its start. */
const STABLE_MS = 5000
/** A fault is logged by a poll, which a process that exits at once can beat. */
const LOG_DELAY_MS = 200
const NOTICE_MS = 10_000
const HANG_MS = 5000
const MAX_HANGS = 5
const CLIENT_HANG =
  'The client hung after AddOffsetsToTxn and had to be restarted. librdkafka 2.10 and later can do that when the group ' +
  'coordinator goes down (https://github.com/confluentinc/librdkafka/issues/5511), so production needs a liveness check'

const FAILED_TASK =
  'A task failed and had to be restarted. Connect does not restart failed tasks, so production needs something that does'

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
  readonly env: Readonly<Record<string, string>>
  readonly timeoutMs: number
  /** Null unless the application consists of connectors. */
  readonly connectors: ConnectorApp | null
  /** Whether a function that rejects is called again, as a command would be. */
  readonly restartsFunction: boolean
  readonly hasFaultFired: () => boolean
  /** Whether a fault is active that can keep the application from starting. */
  readonly isUnderFault: () => boolean
  readonly log: (text: string) => void
  readonly onOutput: ((text: string) => void) | undefined
}

/**
 * Keeps the application running, as an orchestrator would. Exiting after an error is a legitimate
 * way to handle a fault, so a crash counts against the application only if it keeps crashing.
 */
export class Supervisor {
  crashes = 0
  /** How many processes have ended, for any reason. */
  exits = 0
  readonly warnings = new Set<string>()
  /** Empty unless the application is a command. */
  readonly instances: Instance[] = []
  readonly shutdowns: Shutdown[] = []
  readonly tracker: InstanceTracker
  readonly #options: SupervisorOptions
  readonly #functionLife = { startedMs: 0, crashesInARow: 0 }
  #hangs = 0
  #function: FunctionApp | null = null
  #lastToExit: Instance | undefined
  #isStopped = false

  constructor(options: SupervisorOptions) {
    this.#options = options
    this.tracker = new InstanceTracker(this.instances, options.clock, (id, claimant) =>
      this.#onSharedId(id, claimant),
    )
  }

  async start(): Promise<void> {
    const { scenario, environment, run, env, onOutput, clock, connectors } = this.#options
    if (connectors !== null) return this.#startConnectors(connectors)
    const command = commandOf(scenario)
    if (command !== null && isInline(scenario))
      this.tracker.watch(environment.cluster, environment.appIds)
    const count = command === null ? 0 : (command.instances ?? 1)
    while (this.instances.length < count) await this.add()
    if (typeof scenario.app !== 'function') return
    clock.signal.throwIfAborted()
    const onExit = (error: KafketteError): void => this.#onExit(null, error, false)
    const { cluster } = environment
    this.#function = new FunctionApp(scenario.app, { cluster, run, env, onOutput, onExit })
    this.#function.start()
  }

  /** Starts one more instance. */
  async add(): Promise<Instance> {
    const { scenario, environment, run, env, onOutput, clock } = this.#options
    const port = await findFreePort()
    clock.signal.throwIfAborted()
    const number = this.instances.length + 1
    const instance: Instance = new Instance(number, port, commandOf(scenario) as AppCommand, {
      cluster: environment.cluster,
      run,
      onOutput,
      env: { ...env, ...(scenario.workload !== undefined && { PORT: `${port}` }) },
      onExit: (error, isClean) => this.#onExit(instance, error, isClean),
    })
    this.instances.push(instance)
    this.#launch(instance)
    return instance
  }

  /** Ends an instance for good. */
  async remove(instance: Instance, graceMs: number, reason: string): Promise<void> {
    instance.removal ??= reason
    await this.end(instance, graceMs)
    const index = this.instances.indexOf(instance)
    if (index >= 0) this.instances.splice(index, 1)
    await this.expireSessions()
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. */
  async end(instance: Instance, graceMs: number): Promise<void> {
    const { clock } = this.#options
    const shutdown = { isGraceful: graceMs > 0, fromMs: clock.nowMs(), toMs: Infinity }
    this.shutdowns.push(shutdown)
    await instance.app.stop(graceMs)
    shutdown.toMs = clock.nowMs()
    this.exits += 1
  }

  /** Expires the members and the transactions that no running instance has. */
  async expireSessions(): Promise<void> {
    const { environment, clock, timeoutMs } = this.#options
    const isLive = (id: string): boolean =>
      this.instances.some(
        ({ app, memberIds, transactionalIds }) =>
          app.isRunning && (memberIds.has(id) || transactionalIds.has(id)),
      )
    await clock.until(timeoutMs, () => environment.expireSessions(isLive))
  }

  /** Waits for the instance to consume or, without an input, to send any request. */
  async restart(instance: Instance): Promise<void> {
    const { scenario, environment } = this.#options
    const count = (): Promise<number> =>
      scenario.input === undefined ? environment.countRequests() : environment.countFetches()
    const before = await count()
    this.#launch(instance)
    await this.waitFor(
      instance,
      async () => (await this.tracker.isReady(instance)) && (await count()) > before,
    )
  }

  /** Waits for an instance that is starting. Returns false after the timeout. */
  async waitFor(instance: Instance, isUp: () => Promise<boolean>): Promise<boolean> {
    const { clock, timeoutMs, run } = this.#options
    const isOver = async (): Promise<boolean> => instance.removal !== null || isUp()
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += NOTICE_MS) {
      if (waitedMs > 0)
        run.log(`${this.nameOf(instance)} is still starting after ${formatMs(waitedMs)}`)
      if (await clock.until(Math.min(NOTICE_MS, timeoutMs - waitedMs), isOver)) return true
    }
    return false
  }

  /**
   * Restarts an instance whose client hangs between AddOffsetsToTxn and TxnOffsetCommit, where none of
   * the application's code runs. Returns whether there was one.
   */
  async restartIfClientHangs(): Promise<boolean> {
    const { clock, log } = this.#options
    const instance = this.instances.find(
      (each) => each.isAvailable && (each.addedOffsetsMs ?? Infinity) < clock.nowMs() - HANG_MS,
    )
    if (instance === undefined || this.#hangs === MAX_HANGS) return false
    this.#hangs += 1
    this.warnings.add(CLIENT_HANG)
    log(`${this.nameOf(instance)} hangs in its client after AddOffsetsToTxn; it is restarted`)
    instance.isClaimed = true
    await this.end(instance, 0)
    await this.expireSessions()
    await this.restart(instance)
    instance.isClaimed = false
    return true
  }

  /** A function gets the scenario's timeout instead of `graceMs`, because it cannot be killed. */
  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.instances.map(({ app }) => app.stop(graceMs)))
    await this.#function?.stop(this.#options.timeoutMs)
  }

  /** For messages, at the start of a sentence. */
  nameOf(instance: Instance): string {
    return this.instances.length > 1 || instance.isExtra
      ? `Instance ${instance.number}`
      : 'The application'
  }

  /** Appends the end of the application's output to a message. */
  withOutput(message: string, instance = this.#lastToExit ?? this.instances[0]): string {
    const trace = this.#options.connectors?.lastTrace ?? ''
    if (trace !== '') return `${message}\nThe last failure was:\n${trace.replaceAll(/^/gm, '  ')}`
    const output = instance?.app.output ?? ''
    return output === ''
      ? message
      : `${message}\nIts output ends with:\n${output.replaceAll(/^/gm, '  ')}`
  }

  /** A new fault may cause a new crash, which is not part of a crash loop. */
  onFault(): void {
    for (const each of [...this.instances, this.#functionLife]) each.crashesInARow = 0
  }

  async #startConnectors(connectors: ConnectorApp): Promise<void> {
    const { scenario, env, clock, hasFaultFired, isUnderFault, log } = this.#options
    await connectors.start(env, dependencyNames(scenario))
    const onFailure = async (text: string, isLast: boolean): Promise<void> => {
      if (!(await clock.until(LOG_DELAY_MS, hasFaultFired))) {
        throw new AppFailure(this.withOutput(`${text} before the first fault`))
      }
      this.crashes += 1
      this.exits += 1
      if (isLast) throw new AppFailure(this.withOutput(`${text}, and again after each restart`))
      this.warnings.add(FAILED_TASK)
      log(`Unexpectedly, ${text} (${connectors.lastTrace.split('\n', 1)[0]}); it is restarted`)
    }
    connectors
      .restartFailed({ isUnderFault, onFailure })
      .catch((error: unknown) => clock.abort(error))
  }

  /** The instances would fence each other, so the application is meant to run alone. */
  #onSharedId(id: string, claimant: Instance): 'drop' | undefined {
    const extra = this.instances.find(
      (each) => this.#isImplicit(each) && each.transactionalIds.has(id),
    )
    if (extra === undefined) return undefined
    const reason = `both instances use the transactional ID ${quote(id)}`
    this.remove(extra, 0, reason).catch((error: unknown) => this.#options.clock.abort(error))
    return extra === claimant ? 'drop' : undefined
  }

  /** Whether the instance was added although the user did not ask for several. */
  #isImplicit({ isExtra }: Instance): boolean {
    return isExtra && commandOf(this.#options.scenario)?.instances === undefined
  }

  #launch(instance: Instance): void {
    const { clock } = this.#options
    clock.signal.throwIfAborted()
    if (!this.#isStopped && instance.removal === null) instance.start(clock.nowMs())
  }

  /** `instance` is null for a function. */
  #onExit(instance: Instance | null, error: KafketteError, isClean: boolean): void {
    const { scenario, clock, log } = this.#options
    if (error.code === 'COMMAND') return clock.abort(error)
    // Without an input, the application may be a job that ends on its own.
    if (isClean && (scenario.input ?? scenario.workload) === undefined) {
      return log('The application finishes')
    }
    this.#recover(instance, error).catch((cause: unknown) => clock.abort(cause))
  }

  async #recover(instance: Instance | null, error: KafketteError): Promise<void> {
    const { clock, hasFaultFired, isUnderFault, restartsFunction, log } = this.#options
    const life = instance ?? this.#functionLife
    const isFresh = clock.nowMs() - life.startedMs > STABLE_MS || isUnderFault()
    life.crashesInARow = isFresh ? 1 : life.crashesInARow + 1
    // An instance may join its group before it finds that its port is taken.
    if (
      instance !== null &&
      (instance.isOnTrial || (this.#isImplicit(instance) && life.crashesInARow > 1))
    ) {
      const line = instance.app.output.split('\n').find((each) => /error/i.test(each))
      const detail = line === undefined ? '' : ` (${quote(line.trim())})`
      const reason = error instanceof AppExitError ? `another instance ${error.how}` : error.message
      return this.remove(instance, 0, reason + detail)
    }
    this.#lastToExit = instance ?? undefined
    if (!(await clock.until(LOG_DELAY_MS, hasFaultFired))) {
      throw new AppFailure(this.withOutput(`${error.message} before the first fault`))
    }
    if (instance === null && !restartsFunction) throw new AppFailure(error.message)
    this.crashes += 1
    this.exits += 1
    if (life.crashesInARow >= MAX_CRASHES_IN_A_ROW) {
      const text = `${error.message}, after ${MAX_CRASHES_IN_A_ROW - 1} restarts that all failed`
      throw new AppFailure(this.withOutput(text))
    }
    log(`Unexpectedly, ${error.message}; it is restarted`)
    await clock.sleep(exponentialBackoffMs(Math.max(0, life.crashesInARow - 1), FIRST_BACKOFF_MS))
    await this.expireSessions()
    if (instance !== null) return this.#launch(instance)
    life.startedMs = clock.nowMs()
    if (!this.#isStopped) this.#function?.start()
  }
}
