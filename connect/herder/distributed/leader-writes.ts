import type { RawConfigValues } from '../../../src/base/config-validation.ts'
import type { Properties } from '../../api/plugin-types.ts'
import { ConnectError, ForwardError, RequestError } from '../../api/errors.ts'
import type { TargetState } from '../../common/run-state.ts'
import type { RestartRequest } from '../../store/config-state.ts'
import { LostClaimError } from '../../store/config-writer.ts'
import type { KafkaConfigStore } from '../../store/kafka-config-store.ts'
import type { StageTracker } from '../stage.ts'
import type { RebalanceResult } from './group-membership.ts'

/** Config topic writes that only the leader may make. Call these from the request queue. */
export class LeaderWrites {
  readonly #configs: KafkaConfigStore
  readonly #joined: () => RebalanceResult | null
  readonly #stages: StageTracker

  constructor(
    configs: KafkaConfigStore,
    joined: () => RebalanceResult | null,
    stages: StageTracker,
  ) {
    this.#configs = configs
    this.#joined = joined
    this.#stages = stages
  }

  get isLeader(): boolean {
    return this.#joined()?.isLeader ?? false
  }

  get leaderUrl(): string | null {
    const url = this.#joined()?.leaderUrl ?? ''
    return url === '' ? null : url
  }

  /** Throws `ForwardError` unless this worker is the leader. */
  requireLeader(message: string): void {
    if (!this.isLeader) throw new ForwardError(message, this.leaderUrl)
  }

  putConnector(
    name: string,
    properties: RawConfigValues,
    target: TargetState | null,
  ): Promise<void> {
    return this.#write(`writing a config for connector ${name} to the config topic`, () =>
      this.#configs.putConnector(name, properties, target),
    )
  }

  removeConnector(name: string): Promise<void> {
    return this.#write(`removing the config for connector ${name} from the config topic`, () =>
      this.#configs.removeConnector(name),
    )
  }

  /** Rejects with `RequestError` if the connector is stopped and `configs` is not empty. */
  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void> {
    const isStopped = this.#configs.state().connectors.get(name)?.target === 'STOPPED'
    if (isStopped && configs.length > 0) {
      const text = `Cannot submit non-empty set of task configs for stopped connector ${name}`
      return Promise.reject(new RequestError(400, text))
    }
    const description = `writing ${configs.length} task configs for connector ${name} to the config topic`
    return this.#write(description, () => this.#configs.putTaskConfigs(name, configs))
  }

  putTaskCountRecord(name: string, taskCount: number): Promise<void> {
    return this.#write(
      `writing a task count record for connector ${name} to the config topic`,
      () => this.#configs.putTaskCountRecord(name, taskCount),
    )
  }

  putRestart(request: RestartRequest): Promise<void> {
    const description = `writing restart request for connector ${request.connector} to the config topic`
    return this.#write(description, () => this.#configs.putRestart(request))
  }

  async #write(description: string, write: () => Promise<void>): Promise<void> {
    try {
      await this.#stages.during(description, write)
    } catch (error) {
      if (!(error instanceof LostClaimError)) throw error
      const text =
        'Failed to write to config topic; this may be due to a transient error and the request can be safely retried'
      throw new ConnectError(text, { cause: error })
    }
  }
}
