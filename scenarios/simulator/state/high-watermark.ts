import type { Partition } from '../../../broker/replica/partition.ts'
import type { LeaderRole } from '../../../broker/replica/leader-role.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { PartitionModel, ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { MetadataWatch } from './metadata-watch.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** Offsets that were committed while too few replicas were in sync. */
interface WeakCommit {
  readonly from: number
  readonly to: number
  readonly inSync: number
}

/**
 * - The leader's maximal ISR contains the controller's ISR.
 * - A leader's high watermark is within the log of every maximal ISR member, never decreases in an
 *   epoch, and does not advance while the ISR is below min.insync.replicas (KIP-966).
 * - A follower's high watermark never exceeds the highest that a leader has had.
 * The ISRs are read during the event, because they may change later in the same step.
 */
export class HighWatermarkCheck implements StateCheck, ReplicaObserver {
  readonly #watch: ReplicaWatch
  readonly #metadata: MetadataWatch
  readonly #weak = new Map<PartitionModel, WeakCommit[]>()

  constructor(watch: ReplicaWatch, metadata: MetadataWatch) {
    this.#watch = watch
    this.#metadata = metadata
    watch.observe(this)
  }

  /** The ISR size if `offset` was committed below min.insync.replicas, otherwise null. */
  weakCommitOf(model: PartitionModel, offset: number): number | null {
    const commits = this.#weak.get(model) ?? []
    const found = commits.find(({ from, to }) => from <= offset && offset < to)
    return found?.inSync ?? null
  }

  onEvent(event: NodeEvent): void {
    if (event.kind !== 'partition.high-watermark') return
    const replica = this.#watch.replicaOfEvent(event)
    const role = replica?.partition.leaderRole ?? null
    if (replica === null || role === null) return
    const node = this.#watch.state.nodes.get(replica.nodeId)
    // A node may commit metadata and act on it in one step, before the watch has seen it.
    if (node !== undefined) this.#metadata.afterNode(node)
    const now = replica.partition.log.highWatermark
    const { model } = replica
    this.#checkMinIsr(replica, role, model.trueHighWatermark, now)
    this.#watch.raise(replica, now)
    this.#checkMembers(replica, role, now)
    this.#checkControllerIsr(replica, role)
  }

  onInSync(replica: ReplicaModel): void {
    const role = replica.partition.leaderRole
    if (role !== null) this.#checkControllerIsr(replica, role)
  }

  onHighWatermark(replica: ReplicaModel, before: number, now: number): void {
    const { report } = this.#watch
    const { partition, model, name } = replica
    const { log } = partition
    report.evaluated('high-watermark-bounded')
    if (now > log.logEndOffset || now < log.logStartOffset) {
      const range = `[${log.logStartOffset}, ${log.logEndOffset}]`
      report.violated(
        'high-watermark-bounded',
        `${name}: the high watermark ${now} is outside of its log ${range}`,
      )
    }
    if (!partition.isLeader) {
      if (now > model.trueHighWatermark) {
        const most = model.trueHighWatermark
        report.violated(
          'high-watermark-bounded',
          `${name} has high watermark ${now} as a follower, but no leader has exceeded ${most}`,
        )
      }
      return
    }
    report.evaluated('high-watermark-monotonic')
    if (replica.isLeader && now < before) {
      const epoch = partition.leaderEpoch
      report.violated(
        'high-watermark-monotonic',
        `${name} leads epoch ${epoch} and its high watermark decreased from ${before} to ${now}`,
      )
    }
  }

  #checkMinIsr(replica: ReplicaModel, role: LeaderRole, from: number, to: number): void {
    const { partition, model, name } = replica
    const inSync = role.inSync.committed.size
    const wanted = partition.effectiveMinInsyncReplicas
    if (inSync >= wanted) return
    getOrInsert(this.#weak, model, () => []).push({ from, to, inSync })
    this.#watch.report.violated(
      'high-watermark-bounded',
      `${name} moved its high watermark to ${to} with an ISR of ${inSync}, but min.insync.replicas is ${wanted}`,
    )
  }

  #checkMembers(replica: ReplicaModel, role: LeaderRole, now: number): void {
    const { report } = this.#watch
    for (const id of role.inSync.maximal) {
      if (id === replica.nodeId) continue
      const member = this.#memberOf(replica, role, id)
      if (member === null) continue
      report.evaluated('high-watermark-bounded')
      if (member.log.logEndOffset >= now) continue
      report.violated(
        'high-watermark-bounded',
        `${replica.name} moved its high watermark to ${now}, but member ${id} of its maximal ISR ` +
          `[${[...role.inSync.maximal].join()}] ends at ${member.log.logEndOffset}`,
      )
    }
  }

  /** Returns null if the member lost data in a restart that the leader has not seen. */
  #memberOf(replica: ReplicaModel, role: LeaderRole, id: number): Partition | null {
    const node = this.#watch.state.nodes.get(id)
    const member = node?.partition(replica.model.key) ?? null
    if (node === undefined || member === null) return null
    if (member.topicId !== replica.model.topicId) return null
    const fetchedEpoch = role.followers.get(id)?.brokerEpoch ?? null
    const isSameIncarnation =
      fetchedEpoch === null || fetchedEpoch === -1 || fetchedEpoch === node.brokerEpoch
    const isIntact = isSameIncarnation || this.#watch.live(replica.model, id)?.hasLostPast === false
    return isIntact ? member : null
  }

  #checkControllerIsr(replica: ReplicaModel, role: LeaderRole): void {
    const { partition, model, name } = replica
    const state = this.#metadata.partition(model)
    if (state === null || state.leaderEpoch !== partition.leaderEpoch) return
    const { report } = this.#watch
    report.evaluated('leader-waits-for-isr')
    const maximal = role.inSync.maximal
    if (state.isr.every((id) => maximal.has(id))) return
    report.violated(
      'leader-waits-for-isr',
      `${name} waits for [${[...maximal].join()}], but the controller may elect any of [${state.isr.join()}]`,
    )
  }
}
