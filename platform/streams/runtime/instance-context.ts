import { isError, messageOf } from '../../../src/base/errors.ts'
import type { Properties } from '../../../src/client/client-config.ts'
import type { ClientPorts } from '../../../src/client/client-ports.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { PausableLifetime } from '../../../src/real/pausable-lifetime.ts'
import { ScopedClock } from '../../../src/real/scoped-clock.ts'
import { ScopedNetwork } from '../../../src/real/scoped-network.ts'
import { fakeTickRunner } from '../../../src/real/system-timers.ts'
import { StreamsError } from '../api/errors.ts'
import type { TopologyPlan } from '../topology/topology-plan.ts'
import { isRecoverable } from './recovery.ts'
import type { Reporter } from './reporter.ts'
import type { StateDirectory } from './state-directory.ts'
import type { StreamsConfig } from './streams-config.ts'
import type { ClientPrefix } from './streams-properties.ts'

/** A test may install its fake timers after the instance has started. */
const FAKE_TICK_CHECK_MS = 1000

/**
 * What the parts of a started instance share. They do their I/O in the background, and pass the
 * outcome to the loop with `wake` or `fail`.
 */
export class InstanceContext {
  readonly config: StreamsConfig
  readonly plan: TopologyPlan
  readonly reporter: Reporter
  readonly directory: StateDirectory
  readonly ports: ClientPorts
  readonly clock: Clock
  readonly #lifetime = new PausableLifetime()
  readonly #clock = new ScopedClock(new NodeClock(), this.#lifetime)
  readonly #network = new ScopedNetwork(new NodeNetwork(), this.#lifetime)
  #failure: Error | null = null
  #onFailure: ((error: Error) => void) | null = null
  #isWoken = false
  #onWake: (() => void) | null = null

  constructor(
    config: StreamsConfig,
    plan: TopologyPlan,
    reporter: Reporter,
    directory: StateDirectory,
  ) {
    this.config = config
    this.plan = plan
    this.reporter = reporter
    this.directory = directory
    this.clock = this.#clock
    const random = new NodeRandom()
    this.ports = { clock: this.#clock, network: this.#network, random, events: reporter }
    this.#runFakeTicks()
  }

  get isAlive(): boolean {
    return this.#lifetime.isAlive
  }

  clientProperties(prefix: ClientPrefix): Properties {
    return this.config.client(prefix, this.directory.processId)
  }

  wake(): void {
    this.#isWoken = true
    this.#onWake?.()
  }

  /** Keeps the first failure, unless a later one is fatal and the first is not. */
  fail(cause: unknown): void {
    const error = isError(cause) ? cause : new StreamsError('UNKNOWN', messageOf(cause))
    const isWorse = isRecoverable(this.#failure) && !isRecoverable(error)
    if (this.#failure === null || isWorse) this.#failure = error
    this.#onFailure?.(error)
    this.wake()
  }

  /** Stops waiting for `work` at the next failure, such as a deleted topic or a lost membership. */
  unlessFailed(work: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onFailure = reject
      if (this.#failure !== null) reject(this.#failure)
      work.then(resolve, reject)
    })
  }

  /** Throws the pending failure once. */
  throwIfFailed(): void {
    const failure = this.#failure
    this.#failure = null
    if (failure !== null) throw failure
  }

  /** One recovery handles every recoverable failure so far. */
  clearRecoverableFailure(): void {
    if (isRecoverable(this.#failure)) this.#failure = null
  }

  /** Waits for `wake` or for the monotonic time `untilMs`, and always lets the event loop run. */
  sleep(untilMs: number): Promise<void> {
    const { clock } = this
    return new Promise((resolve) => {
      const end = (): void => {
        this.#isWoken = false
        this.#onWake = null
        resolve()
      }
      const delayMs = this.#isWoken ? 0 : Math.max(0, untilMs - clock.monoMs())
      const timer = clock.after(delayMs, 'streams.sleep', end)
      if (delayMs === 0) return
      this.#onWake = () => {
        this.#onWake = null
        clock.cancel(timer)
        clock.after(0, 'streams.wake', end)
      }
    })
  }

  /** Cancels every timer and closes every connection. Pending requests never complete. */
  end(): void {
    this.#lifetime.end()
    this.#clock.end()
    this.#network.end()
  }

  /** Node's sockets depend on `process.nextTick`, which sinon fakes by default. */
  #runFakeTicks(): void {
    const runTicks = fakeTickRunner()
    const delayMs = runTicks === null ? FAKE_TICK_CHECK_MS : 1
    this.#clock.after(delayMs, 'streams.fake-ticks', () => this.#runFakeTicks())
    if (runTicks !== null) this.#clock.after(0, 'streams.fake-ticks', runTicks)
  }
}
