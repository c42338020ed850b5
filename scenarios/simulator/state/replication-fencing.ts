import type { NodeEvent } from '../../../src/ports/events.ts'
import type { ReplicaModel } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * A leader counts only fetches from its own epoch and a registered broker incarnation. Its recorded
 * position for such a follower therefore never exceeds that follower's log end offset.
 */
export class ReplicationFencingCheck implements StateCheck {
  readonly #watch: ReplicaWatch

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'partition.high-watermark' && event.kind !== 'partition.isr-expanded') return
    const replica = this.#watch.replicaOfEvent(event)
    if (replica !== null) this.#check(replica)
  }

  atBarrier(): void {
    for (const replica of this.#watch.liveReplicas()) this.#check(replica)
  }

  #check(leader: ReplicaModel): void {
    const role = leader.partition.leaderRole
    if (role === null) return
    const { state, report } = this.#watch
    for (const follower of role.followers.values()) {
      if (follower.logEndOffset <= 0) continue
      const node = state.nodes.get(follower.brokerId)
      const replica = node?.partition(leader.model.key) ?? null
      if (node === undefined || replica === null) continue
      const isSame =
        replica.topicId === leader.model.topicId &&
        replica.leaderEpoch === role.leaderEpoch &&
        (follower.brokerEpoch === -1 || follower.brokerEpoch === node.brokerEpoch)
      if (!isSame) continue
      report.evaluated('stale-fetches-ignored')
      const end = replica.log.logEndOffset
      if (end >= follower.logEndOffset) continue
      report.violated(
        'stale-fetches-ignored',
        `${leader.name} records follower ${follower.brokerId} at offset ${follower.logEndOffset} in epoch ` +
          `${role.leaderEpoch}, but the follower's log ends at ${end}`,
      )
    }
  }
}
