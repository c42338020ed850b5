import { present } from '../../../src/base/assert.ts'
import { KRAFT_VERSION } from '../../../src/base/feature-levels.ts'
import { METADATA_TOPIC } from '../../../src/base/topic-name.ts'
import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { SwitchableConnection } from '../../../src/client/network/connection.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  describeQuorumApi,
  type DescribeQuorumResponse,
} from '../../../src/wire/messages/55-describe-quorum.ts'
import { updateFeaturesApi } from '../../../src/wire/messages/57-update-features.ts'
import { addRaftVoterApi } from '../../../src/wire/messages/80-add-raft-voter.ts'
import { removeRaftVoterApi } from '../../../src/wire/messages/81-remove-raft-voter.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { controllerEndpoint } from '../plan/cluster-nodes.ts'
import type { VoterChangerPlan } from '../plan/workload-plan.ts'
import { nodeIdOf } from '../state/node-names.ts'
import { jitter, type Incarnation, type IncarnationContext } from './workload-actor.ts'

const REQUEST_TIMEOUT_MS = 400
/** Short enough to reach some new leaders before their first commit. */
const RETRY_MS = 40
const DESCRIBE = { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] }
const UPGRADE = { featureUpdates: [{ feature: KRAFT_VERSION, maxVersionLevel: 1 }] }
/** The share of changes that the next one follows without a pause. */
const HURRY_PERMILLE = 250

type Quorum = DescribeQuorumResponse['topics'][number]['partitions'][number]
type Replica = Quorum['currentVoters'][number]

/**
 * An operator who upgrades a static quorum, and then adds and removes random voters. When the faults
 * end, it makes every controller a voter, and it is pending until it has seen that.
 */
export class VoterChangerIncarnation implements Incarnation {
  readonly #plan: VoterChangerPlan
  readonly #context: IncarnationContext
  readonly #connection: SwitchableConnection
  /** Host names by node ID. */
  readonly #controllers: ReadonlyMap<number, string>
  /** The controller that receives the next request. */
  #host: string
  #phase: 'changing' | 'restoring' | 'done' = 'changing'

  constructor(plan: VoterChangerPlan, context: IncarnationContext) {
    const { network, clock } = context.ports
    this.#plan = plan
    this.#context = context
    this.#connection = new SwitchableConnection({ network, clock, clientId: context.process })
    this.#controllers = new Map(plan.controllers.map((name) => [nodeIdOf(name) ?? -1, name]))
    this.#host = this.#pick(plan.controllers)
    this.#describeAfter(plan.everyMs)
  }

  calm(): void {
    if (this.#phase === 'changing') this.#phase = 'restoring'
  }

  stop(): void {
    this.calm()
  }

  pending(): string | null {
    return this.#phase === 'done' ? null : 'not every controller has become a voter'
  }

  abandon(): void {}

  #describeAfter(meanMs: number): void {
    const { ports, random } = this.#context
    ports.clock.after(jitter(random, meanMs), 'chaos.voter-changer', () => {
      this.#send(describeQuorumApi, 2, DESCRIBE, (response) => {
        const quorum = response?.topics[0]?.partitions[0]
        if (quorum?.errorCode === ErrorCode.NONE) return this.#change(quorum)

        const leader = this.#controllers.get(quorum?.leaderId ?? -1)
        this.#host = leader ?? this.#pick(this.#plan.controllers)
        this.#describeAfter(RETRY_MS)
      })
    })
  }

  #change({ currentVoters: voters, observers }: Quorum): void {
    if (voters.some(({ replicaDirectoryId }) => replicaDirectoryId === ZERO_UUID)) {
      return this.#request(updateFeaturesApi, 2, UPGRADE)
    }

    // The leader also lists a controller's former disks, which have stopped fetching.
    const isReplaced = ({ replicaId, lastFetchTimestamp }: Replica): boolean =>
      [...voters, ...observers].some(
        (other) => other.replicaId === replicaId && other.lastFetchTimestamp > lastFetchTimestamp,
      )
    const replaced = voters.filter(isReplaced)
    const spares = observers.filter(
      (observer) => this.#controllers.has(observer.replicaId) && !isReplaced(observer),
    )

    const isChanging = this.#phase === 'changing'
    const mayShrink = isChanging && voters.length > this.#plan.minVoters
    const removable = replaced.length === 0 && mayShrink ? voters : replaced

    // Adding a new disk before the former one is removed must be rejected, so it is tried too.
    if (removable.length + spares.length > 0) {
      const replica = this.#pick([...removable, ...spares])
      if (spares.includes(replica)) this.#add(replica)
      else this.#remove(replica)
    } else if (isChanging || voters.length < this.#controllers.size || !voters.every(hasFetched)) {
      this.#describeAfter(this.#plan.everyMs)
    } else {
      this.#phase = 'done'
      this.#connection.close()
    }
  }

  #add({ replicaId, replicaDirectoryId }: Replica): void {
    const host = present(this.#controllers.get(replicaId), `controller ${replicaId}`)
    this.#request(addRaftVoterApi, 1, {
      clusterId: null,
      timeoutMs: REQUEST_TIMEOUT_MS,
      voterId: replicaId,
      voterDirectoryId: replicaDirectoryId,
      listeners: [controllerEndpoint(host)],
      ackWhenCommitted: this.#context.random.below(2) === 0,
    })
  }

  #remove({ replicaId, replicaDirectoryId }: Replica): void {
    const body = { clusterId: null, voterId: replicaId, voterDirectoryId: replicaDirectoryId }
    this.#request(removeRaftVoterApi, 0, body)
  }

  /** Any result is valid. The state checks judge what the leader writes. */
  #request<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): void {
    this.#send(api, version, body, () => {
      const isHurried = this.#context.random.below(1000) < HURRY_PERMILLE
      if (this.#phase === 'restoring') this.#describeAfter(RETRY_MS)
      else this.#describeAfter(isHurried ? 0 : this.#plan.everyMs)
    })
  }

  #send<Req, Res>(
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    done: (response: Res | null) => void,
  ): void {
    const connection = present(this.#connection.to(controllerEndpoint(this.#host)), 'a connection')
    connection.request(api, version, body, REQUEST_TIMEOUT_MS, (_, response) => done(response))
  }

  #pick<T>(items: readonly T[]): T {
    return present(items[this.#context.random.below(items.length)], 'an item to pick')
  }
}

function hasFetched({ lastFetchTimestamp }: Replica): boolean {
  return lastFetchTimestamp >= 0
}
