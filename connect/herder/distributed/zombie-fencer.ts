import { ConnectError, RequestError } from '../../api/errors.ts'
import type { ExactlyOnceChecks } from '../../runtime/source/exactly-once.ts'
import type { Worker } from '../../runtime/worker.ts'
import { taskName, type TaskId } from '../../common/task-id.ts'
import type { ConnectorState } from '../../store/config-state.ts'
import type { KafkaConfigStore } from '../../store/kafka-config-store.ts'
import type { AssignedWork } from './assigned-work.ts'
import type { HerderLoop } from './herder-loop.ts'
import type { InterWorkerClient } from './inter-worker-client.ts'
import type { LeaderWrites } from './leader-writes.ts'
import type { RequestSigner } from './request-signing.ts'

const NEWER_CONFIGS =
  'Fencing failed because new task configurations were generated for the connector'

export interface ZombieFencerOptions {
  readonly configs: KafkaConfigStore
  readonly worker: Worker
  readonly writes: LeaderWrites
  readonly client: InterWorkerClient
  readonly loop: () => HerderLoop
  readonly work: () => AssignedWork
  readonly isSource: (state: ConnectorState) => boolean
  readonly signer: () => RequestSigner | null
}

/**
 * Fences the previous generation of an exactly-once source's tasks before the new generation starts
 * (KIP-618). The leader does the fencing, and concurrent requests for a connector share one round.
 */
export class ZombieFencer {
  readonly #options: ZombieFencerOptions
  readonly #rounds = new Map<string, Promise<void>>()

  constructor(options: ZombieFencerOptions) {
    this.#options = options
  }

  /** The checks that a task runs before and after it initializes its transactional producer. */
  checksOf(id: TaskId, generation: number | null): ExactlyOnceChecks {
    const { writes, client, signer } = this.#options
    return {
      beforeProducer: async () => {
        const url = writes.leaderUrl
        if (writes.isLeader) await this.fence(id.connector)
        else if (url === null) throw new ConnectError('Failed to perform zombie fencing')
        else await client.fenceZombies(url, id.connector, signer())
      },
      afterProducer: () => this.#requireCurrent(id, generation),
    }
  }

  /** Rejects with `ForwardError` on any worker but the leader. */
  async fence(name: string): Promise<void> {
    const { loop, writes } = this.#options
    await loop().queue.add(async () => {
      writes.requireLeader('Only the leader may perform zombie fencing.')
      if (await loop().refresh()) return
      throw new ConnectError(
        'Failed to read to end of config topic before performing zombie fencing',
      )
    })
    const state = this.#requireSource(name)
    if (!state.isFencingPending) return
    // A round for older task configs is going to fail, so the new tasks must not wait for it.
    const key = `${state.taskGeneration}:${name}`
    const round = this.#rounds.get(key) ?? this.#run(name, state)
    this.#rounds.set(key, round)
    try {
      await round
    } finally {
      if (this.#rounds.get(key) === round) this.#rounds.delete(key)
    }
  }

  async #run(name: string, state: ConnectorState): Promise<void> {
    const { taskCountRecord, taskConfigs, taskGeneration, properties } = state
    const { worker, loop, writes } = this.#options
    // A single task that replaces a single task reuses its transactional ID, which fences it.
    const isSingle = taskCountRecord === 1 && taskConfigs.length === 1
    if (taskCountRecord !== null && !isSingle) {
      await worker.fenceZombies(name, properties, taskCountRecord)
    }
    await loop().queue.add(async () => {
      if (!(await loop().refresh())) {
        throw new ConnectError(
          'Failed to read to end of config topic before performing zombie fencing',
        )
      }
      if (this.#requireSource(name).taskGeneration !== taskGeneration) {
        throw new RequestError(409, NEWER_CONFIGS)
      }
      await writes.putTaskCountRecord(name, taskConfigs.length)
    })
  }

  #requireSource(name: string): ConnectorState {
    const { configs, isSource } = this.#options
    const state = configs.state().connectors.get(name)
    if (state === undefined) throw new RequestError(404, `Connector ${name} not found`)
    if (isSource(state)) return state
    throw new RequestError(400, `Connector ${name} is not a source connector`)
  }

  #requireCurrent(id: TaskId, generation: number | null): Promise<void> {
    const { loop, configs, work } = this.#options
    return loop().queue.add(async () => {
      if (!(await loop().refresh())) throw new ConnectError('Failed to read to end of config topic')
      const name = taskName(id)
      if (configs.state().connectors.get(id.connector)?.taskGeneration !== generation) {
        throw new ConnectError(
          `Cannot start source task ${name} with exactly-once support as the connector has already generated a new set of task configs`,
        )
      }
      if (work().running.tasks.some((each) => taskName(each) === name)) return
      throw new ConnectError(
        `Cannot start source task ${name} as it has already been revoked from this worker`,
      )
    })
  }
}
