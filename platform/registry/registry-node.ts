import { messageOf } from '../../src/base/errors.ts'
import { LOG_LEVELS, type LogFormat, type LogLevel } from '../../src/base/log-options.ts'
import type { ClientPorts } from '../../src/client/index.ts'
import { within } from '../../src/client/topic-log/deadline.ts'
import { LogWriter } from '../../src/real/log-writer.ts'
import { RegistryError } from './client/registry-types.ts'
import { LeaderElection, urlOf, type Identity, type RegistryLeader } from './leader-election.ts'
import type { RegistryConfig } from './registry-config.ts'
import { Registration } from './service/registration.ts'
import type { RegistryState } from './store/registry-state.ts'
import { SchemaStore } from './store/schema-store.ts'

const LEAVE_TIMEOUT_MS = 2000

export type RegistryLog = (level: 'info' | 'warn', message: string) => void

/** One registry instance without its HTTP server: the store, and the current leader. */
export class RegistryNode {
  readonly config: RegistryConfig
  readonly store: SchemaStore
  readonly state: RegistryState
  readonly registration: Registration
  readonly log: RegistryLog
  readonly #ports: ClientPorts
  #election: LeaderElection | null = null
  #leader: RegistryLeader | null = null
  /** Pending during a rebalance, and while a new leader catches up. */
  #elected = Promise.withResolvers<void>()
  #isElected = false
  #round = 0
  #problem: string | null = null

  constructor(config: RegistryConfig, ports: ClientPorts, log: RegistryLog) {
    this.config = config
    this.#ports = ports
    this.log = log
    this.store = new SchemaStore(config.store, ports, (message) => log('warn', message))
    this.state = this.store.state
    this.registration = new Registration(this.state, config.compatibilityLevel)
    this.store.onDisplaced = () => this.#repair()
  }

  get isLeader(): boolean {
    return this.#leader?.isSelf === true
  }

  /** Empty unless this instance is a member of the election group. */
  get memberId(): string {
    return this.#election?.memberId ?? ''
  }

  get hasLeader(): boolean {
    return this.#leader !== null
  }

  /** Joins the election, or becomes the leader at once if the election is disabled. */
  async join(identity: Identity): Promise<void> {
    const { election, store } = this.config
    if (election === null) return this.#setLeader({ url: urlOf(identity), isSelf: true })
    this.#election = new LeaderElection(
      { ...election, identity, client: store.client },
      this.#ports,
      {
        onElected: (leader) => void this.#onElected(leader),
        onRebalance: () => this.#onRebalance(),
        onProblem: (message) => {
          if (message !== this.#problem) this.log('warn', message)
          this.#problem = message
        },
      },
    )
    this.#election.join()
    const joining = `Joining group ${election.groupId}`
    await within(this.#ports.clock, store.initTimeoutMs, joining, this.#elected.promise)
  }

  /** Waits for an election in progress. Throws `RegistryError` 50004 if there is no leader. */
  async leader(): Promise<RegistryLeader> {
    if (!this.#isElected) {
      const { clock } = this.#ports
      const { timeoutMs } = this.config.store
      await within(clock, timeoutMs, 'The election', this.#elected.promise).catch(() => undefined)
    }
    if (this.#leader === null) throw new RegistryError(50004, 'Leader not known.')
    return this.#leader
  }

  async stop(): Promise<void> {
    await this.leave()
    await this.store.stop()
  }

  async leave(): Promise<void> {
    const election = this.#election
    this.#round += 1
    if (election !== null) {
      const { clock } = this.#ports
      await within(clock, LEAVE_TIMEOUT_MS, 'Leaving', election.leave()).catch(() => undefined)
      election.close()
    }
  }

  #onRebalance(): void {
    this.#round += 1
    this.#leader = null
    if (this.#isElected) this.#elected = Promise.withResolvers()
    this.#isElected = false
  }

  /** A new leader first reads the writes of its predecessor. */
  async #onElected(leader: RegistryLeader | null): Promise<void> {
    const round = this.#round
    let isBehind = leader?.isSelf === true
    while (isBehind && round === this.#round) {
      try {
        await this.store.catchUp()
        isBehind = false
      } catch (error) {
        if (round === this.#round) this.log('warn', messageOf(error))
      }
    }
    if (round !== this.#round) return
    this.#setLeader(leader)
    if (leader === null) this.log('warn', 'No instance is eligible to be the leader')
    else this.log('info', `The leader is ${leader.isSelf ? 'this instance' : leader.url}`)
  }

  #setLeader(leader: RegistryLeader | null): void {
    this.#leader = leader
    this.#isElected = true
    this.#elected.resolve()
    this.#repair()
  }

  /** Every write starts with the outstanding repairs, so an empty one is enough. */
  #repair(): void {
    if (!this.isLeader) return
    this.store.write(() => ({ records: [], result: undefined })).catch(() => undefined)
  }
}

/** Writes an instance's messages to standard error, in the format of the brokers' log. */
export function registryLog(node: string, minLevel: LogLevel, format: LogFormat): RegistryLog {
  const writer = new LogWriter(format)
  return (level, message) => {
    if (LOG_LEVELS.indexOf(level) < LOG_LEVELS.indexOf(minLevel)) return
    writer.write({ level, node, logger: 'schema-registry', event: 'registry', message, fields: {} })
  }
}
