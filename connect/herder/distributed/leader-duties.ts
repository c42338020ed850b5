import { messageOf } from '../../../src/base/errors.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ConfigState } from '../../store/config-state.ts'
import type { KafkaConfigStore } from '../../store/kafka-config-store.ts'
import type { StatusStore } from '../../store/status-store.ts'
import type { RebalanceResult } from './group-membership.ts'
import { ConnectProtocol } from './group-protocol.ts'
import type { SessionKeys } from './session-keys.ts'

const CLAIM_RETRY_MS = 250
/** How many times the leader removes obsolete statuses after each rebalance. */
const STATUS_CLEANUPS = 4
const STATUS_CLEANUP_INTERVAL_MS = 500

/** The leader's periodic work: claiming writes, rotating session keys and removing statuses. */
export class LeaderDuties {
  readonly #configs: KafkaConfigStore
  readonly #statuses: StatusStore
  readonly #keys: SessionKeys
  readonly #log: WorkerLogger
  #cleanupsLeft = 0

  constructor(
    configs: KafkaConfigStore,
    statuses: StatusStore,
    keys: SessionKeys,
    log: WorkerLogger,
  ) {
    this.#configs = configs
    this.#statuses = statuses
    this.#keys = keys
    this.#log = log
  }

  /** Returns the milliseconds until the next duty is due. */
  async perform(joined: RebalanceResult): Promise<number> {
    if (!joined.isLeader) return Infinity
    const dueMs = await this.#claimWritesAndRotateKey(joined)
    if (this.#cleanupsLeft === 0) return dueMs
    this.#cleanupsLeft -= 1
    this.#removeObsoleteStatuses(this.#configs.state())
    return Math.min(dueMs, STATUS_CLEANUP_INTERVAL_MS)
  }

  onJoined(): void {
    this.#cleanupsLeft = STATUS_CLEANUPS
  }

  async #claimWritesAndRotateKey({ version }: RebalanceResult): Promise<number> {
    if (!this.#configs.hasWritePrivileges) {
      try {
        await this.#configs.claimWrites()
      } catch (error) {
        const text = `Unable to claim write privileges for config topic, retrying: ${messageOf(error)}`
        this.#log.emit('warning', 'warn', text)
        return CLAIM_RETRY_MS
      }
    }
    if (version < ConnectProtocol.sessioned) return Infinity
    const dueMs = this.#keys.dueInMs(this.#configs.state().sessionKey)
    if (dueMs > 0) return dueMs
    try {
      await this.#configs.putSessionKey(this.#keys.create())
    } catch (error) {
      const text = `Failed to write new session key to config topic: ${messageOf(error)}`
      this.#log.emit('warning', 'warn', text)
      return CLAIM_RETRY_MS
    }
    return this.#keys.dueInMs(this.#configs.state().sessionKey)
  }

  /** Removes the statuses of deleted instances, whose owners may write after the rebalance. */
  #removeObsoleteStatuses({ connectors }: ConfigState): void {
    for (const name of this.#statuses.connectors()) {
      const taskCount = connectors.get(name)?.taskConfigs.length ?? 0
      for (const task of this.#statuses.tasks(name).keys()) {
        if (task >= taskCount) this.#statuses.remove({ connector: name, task })
      }
      if (connectors.has(name)) continue
      this.#statuses.remove({ connector: name, task: null })
      for (const { topic } of this.#statuses.topics(name)) this.#statuses.removeTopic(name, topic)
    }
  }
}
