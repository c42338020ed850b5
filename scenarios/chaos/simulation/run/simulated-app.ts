import { KafketteError } from '../../../../src/base/errors.ts'
import {
  countCrash,
  isUnderFault,
  namePorts,
  quoteOutput,
  restartDelayMs,
  withOutput,
  type Application,
  type Clues,
  type Pacing,
  type Restart,
} from '../../app/application.ts'
import { instanceEnvironment } from '../../app/instance.ts'
import type { ProcessEntry } from '../../history/evidence.ts'
import { hasFired } from '../../history/fault-record.ts'
import { quote } from '../../record-id.ts'
import { commandOf, hasInvalidInput } from '../../scenario-fields.ts'
import { ProcessIncarnation, type SimulatedInstance } from './incarnation.ts'
import type { SimulatedKafka } from './simulated-kafka.ts'
import { createProcess, type Surroundings } from './create-process.ts'

const FIRST_PORT = 18_000
const FIRST_PID = 1000
/** The last requests of a process reach the brokers within this time. */
const DOWN_MS = 50
/** The successor of a process has this long to abort its transaction, before the runner does. */
const OPEN_TRANSACTION_MS = 1000
const START_POLL_MS = 100
const MAX_POLL_MS = 2500
const CONSUMER_APIS = ['Fetch', 'JoinGroup', 'Heartbeat', 'ConsumerGroupHeartbeat'] as const

export interface SimulatedAppOptions extends Surroundings {
  readonly kafka: SimulatedKafka
  readonly timeoutMs: number
  readonly log: (text: string) => void
}

/** Keeps the instances of a simulated service running, by the same rules as `Supervisor`. */
export class SimulatedApp implements Application {
  readonly ownTopics = []
  readonly instances: SimulatedInstance[] = []
  crashes = 0
  readonly #options: SimulatedAppOptions
  readonly #transactionOwners = new Map<string, ProcessIncarnation>()
  readonly #exits = new Map<ProcessIncarnation, Promise<void>>()
  #env: Readonly<Record<string, string>> = {}
  #lastToCrash: ProcessIncarnation | undefined
  #isStopped = false

  constructor(options: SimulatedAppOptions) {
    this.#options = options
  }

  /** The longer the service has been idle, the less often it is worth a reading. */
  get pacing(): Pacing {
    const { driver, effects } = this.#options
    const pollMs = Math.min(MAX_POLL_MS, (driver.clock.nowMs() - effects.lastWriteMs) / 2)
    return { pollMs, backlog: { records: 0, quietMs: 0 }, hitTimeoutMs: 0, maxKillsIfAhead: 0 }
  }

  /** The processes to which a load balancer would send requests. */
  get serving(): readonly ProcessIncarnation[] {
    return this.instances.flatMap(({ current, machine }) =>
      current?.isRunning === true && !machine.isPaused ? current : [],
    )
  }

  start(env: Readonly<Record<string, string>>): Promise<void> {
    this.#env = env
    const count = commandOf(this.#options.scenario)?.instances ?? 1
    while (this.instances.length < count) this.add(false)
    return Promise.resolve()
  }

  awaitSteady(): Promise<void> {
    return Promise.resolve()
  }

  onFault(): void {
    for (const each of this.instances) each.crashesInARow = 0
  }

  /** An extra instance is never restarted. */
  add(isExtra: boolean): ProcessIncarnation {
    const number = this.instances.length + 1
    const machine = this.#options.driver.world.node(`app-${number}`)
    machine.mayAwait = true

    const instance = {
      number,
      port: FIRST_PORT + number,
      machine,
      isExtra,
      current: null,
      startedMs: 0,
      crashesInARow: 0,
    }
    this.instances.push(instance)
    return this.#launch(instance)
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. With 0, the process has ended when this returns. */
  async end(target: ProcessIncarnation, graceMs: number): Promise<void> {
    const { process, instance } = target
    if (!process.isAlive) return

    target.isEnding = true
    this.#record(instance, graceMs > 0 ? 'stopping' : 'killed')
    if (graceMs > 0) {
      process.signal('SIGTERM')
      await this.#options.driver.clock.within(graceMs, Promise.resolve(this.#exits.get(target)))
    }

    process.kill()
  }

  /** Ends the sessions of a process that has exited, and starts its successor. */
  async replace(ended: ProcessIncarnation, onStart?: () => void): Promise<void> {
    const { driver, kafka } = this.#options
    const { instance } = ended

    await driver.clock.sleep(DOWN_MS)
    if (this.#isStopped || instance.current !== ended) return

    kafka.evict(instance.machine.name)
    driver.spawn(this.#abortTransactions(ended))
    if (instance.isExtra) return

    onStart?.()
    this.#launch(instance)
  }

  async restart({ graceMs, reason, log }: Restart): Promise<boolean> {
    const all = this.instances.flatMap(({ current, isExtra }) => (isExtra ? [] : (current ?? [])))
    if (!all.every(({ isRunning }) => isRunning)) return false

    for (const each of all) log('injected', `${this.nameOf(each)} gets SIGTERM${reason}`)
    await Promise.all(all.map((each) => this.end(each, graceMs)))
    await Promise.all(
      all.map((each) => this.replace(each, () => log('undone', `${this.nameOf(each)} restarts`))),
    )

    // A consumer that starts at the latest offset would skip the markers, although no fault fired.
    const { scenario, driver, timeoutMs } = this.#options
    const isFetching = (): boolean => this.serving.some((each) => each.hasSentSince(0, 'Fetch'))
    if (scenario.input !== undefined) await driver.clock.until(timeoutMs, isFetching, START_POLL_MS)
    return true
  }

  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true
    await Promise.all([...this.#exits.keys()].map((each) => this.end(each, graceMs)))
    if (graceMs > 0) await this.#options.driver.clock.sleep(DOWN_MS)
  }

  /** Returns false for an extra instance that would fence the others, which shows that it must not run. */
  claimTransactionalId(id: string, claimant: ProcessIncarnation): boolean {
    const owner = this.#transactionOwners.get(id)
    const extra = [claimant, owner].find((each) => each?.instance.isExtra)

    if (owner !== undefined && owner.instance !== claimant.instance && extra?.isRunning === true) {
      const message = `a further instance, because it would use the same transactional ID ${quote(id)}`
      this.#options.history.add({ kind: 'untested', message })
      this.#options.driver.spawn(this.end(extra, 0).then(() => this.replace(extra)))
      if (extra === claimant) return false
    }

    this.#transactionOwners.set(id, claimant)
    return true
  }

  findSilent(sinceMs: number): string | undefined {
    if (this.#options.scenario.input === undefined) return undefined

    const silent = this.serving.find((each) => !each.hasSentSince(sinceMs, ...CONSUMER_APIS))
    return silent && this.nameOf(silent)
  }

  /** Names a process at the start of a sentence. */
  nameOf({ instance }: ProcessIncarnation): string {
    return this.instances.length > 1 ? `Instance ${instance.number}` : 'The application'
  }

  describeOutput(): readonly string[] {
    return quoteOutput((this.#lastToCrash ?? this.instances[0]?.current)?.output ?? '')
  }

  findClues(): Clues {
    const last = this.#lastToCrash ?? this.instances[0]?.current

    return {
      output: last?.output ?? '',
      listeningPorts: namePorts(last?.listening ?? [], last?.instance.port),
      peerPorts: [],
      strays: this.#options.network.strays,
    }
  }

  #launch(instance: SimulatedInstance): ProcessIncarnation {
    const { scenario, program, driver } = this.#options
    const env = {
      ...program.command.env,
      ...this.#env,
      ...(scenario.workload !== undefined && { PORT: `${instance.port}` }),
      ...instanceEnvironment(this.#env, commandOf(scenario)?.env, instance),
    }

    const exit = Promise.withResolvers<void>()
    const onExit = (how: string): void => {
      this.#onExit(started, `the application ${how}`)
      // The runner must not continue inside a callback of the service.
      driver.ports.clock.after(0, 'app.exited', exit.resolve)
    }
    const launch = { env, onExit, pid: FIRST_PID + this.#exits.size }
    const started = new ProcessIncarnation(instance, (owner) =>
      createProcess(owner, this.#options, launch),
    )

    this.#exits.set(started, exit.promise)
    instance.current = started
    instance.startedMs = driver.clock.nowMs()
    this.#record(instance, 'started')
    started.process.start()
    return started
  }

  #onExit(ended: ProcessIncarnation, message: string): void {
    const { instance, isEnding, output } = ended
    this.#record(instance, 'exited', isEnding ? undefined : { message, output })
    if (!isEnding) this.#options.driver.spawn(this.#recover(ended, message))
  }

  async #recover(ended: ProcessIncarnation, failure: string): Promise<void> {
    const { scenario, driver, history, log } = this.#options
    const { instance } = ended
    if (instance.isExtra) {
      if (history.faults.length === 1)
        history.add({
          kind: 'untested',
          message: `a further instance at some points, because ${failure}`,
        })
      return this.replace(ended)
    }

    this.#lastToCrash = ended
    const hadBadInput =
      hasInvalidInput(scenario) && history.events.some(({ kind }) => kind === 'fetch')
    if (!history.faults.some(hasFired) && !hadBadInput) {
      throw new KafketteError('APPLICATION', withOutput(this, `${failure} before the first fault`))
    }

    this.crashes += 1
    countCrash(instance, driver.clock.nowMs(), isUnderFault(history))
    const delayMs = restartDelayMs(this, instance, failure)

    log(`Unexpectedly, ${failure}; it is restarted`)
    await driver.clock.sleep(delayMs)
    await this.replace(ended)
  }

  /** Until its timeout, an open transaction would hide every later output of its partitions. */
  async #abortTransactions(ended: ProcessIncarnation): Promise<void> {
    const { driver, kafka } = this.#options
    if (this.#transactionOwners.size === 0) return

    await driver.clock.sleep(OPEN_TRANSACTION_MS)
    await kafka.awaitHealth()
    for (const [id, owner] of this.#transactionOwners) {
      if (owner === ended && kafka.reader.hasOpenTransaction(id))
        await kafka.admin.transactions.forceTerminate(id)
    }
  }

  #record(
    { number }: SimulatedInstance,
    change: ProcessEntry['change'],
    crash?: ProcessEntry['crash'],
  ): void {
    this.#options.driver.trace('service.process', `${number} ${change}`)
    this.#options.history.add({ kind: 'process', name: `instance ${number}`, change, crash })
  }
}
