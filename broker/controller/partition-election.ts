import type { BrokerId } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { PartitionChangeRecord } from '../../src/wire/records/metadata.ts'
import { eligibleReplicas } from './eligible-replicas.ts'
import {
  LeaderRecoveryState,
  NO_LEADER,
  NO_LEADER_CHANGE,
  type PartitionState,
} from '../metadata/partition-state.ts'

/**
 * - `online` keeps the leader if it is valid, or elects the first valid replica.
 * - `preferred` elects the first replica if it is valid, and otherwise acts like `online`.
 * - `unclean` acts like `online`, but falls back to a replica outside the ISR.
 */
export type ElectionKind = 'online' | 'preferred' | 'unclean'

export interface ElectionRequest {
  readonly partition: PartitionState
  readonly election: ElectionKind
  /** Whether the broker is able to lead. ISR membership is checked separately. */
  readonly isAcceptableLeader: (id: BrokerId) => boolean
  /** The ISR size below which departing replicas join the ELR; null if ELR is disabled. */
  readonly minIsr: number | null
  /** Whether the leader epoch increases when a replica leaves the ISR. */
  readonly bumpsEpochOnShrink?: boolean
  /** A broker that shut down uncleanly and must be excluded from the ELR. */
  readonly uncleanReplica?: BrokerId | undefined
  /** Defaults to the current ISR. If it is empty and ELR is disabled, the current ISR stays. */
  readonly targetIsr?: readonly BrokerId[]
  readonly targetLeaderRecoveryState?: number
  /** Defaults to the current assignment. */
  readonly targetAssignment?: TargetAssignment
  /** Indexed like the current replicas. Defaults to the current directories. */
  readonly targetDirectories?: readonly Uuid[]
}

/** The assignment during a reassignment. `replicas` still includes the removing replicas. */
export interface TargetAssignment {
  readonly replicas: readonly BrokerId[]
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  /** The log directory for a newly added replica. */
  readonly directoryOf: (id: BrokerId) => Uuid
}

type Change = {
  -readonly [K in keyof Input<PartitionChangeRecord>]: Input<PartitionChangeRecord>[K]
}

interface Target {
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  readonly elr: readonly BrokerId[]
}

/**
 * Builds the record that moves a partition to its target ISR with a valid leader, or returns null
 * if nothing changes. The rules follow Kafka's PartitionChangeBuilder.
 *
 * The leader epoch increases only if the record sets a leader, which an ISR change alone does only
 * before metadata.version 3.6. Without ELR, the last ISR member is never removed, so a
 * leaderless partition remembers which replica has to return. With ELR, the ISR may become empty,
 * and the leader is then elected from the ELR or, failing that, is the last known leader.
 */
export function partitionChange(request: ElectionRequest): Input<PartitionChangeRecord> | null {
  const { partition } = request
  const target = withElr(request, targetOf(request))
  const change: Change = { topicId: partition.topicId, partitionId: partition.partition }
  const { isr, elr } = elect(request, target, change)
  if (
    change.leader === undefined &&
    partition.replicas.some((replica) => !target.replicas.includes(replica))
  ) {
    change.leader = partition.leader
  }
  if (!areEqual(elr, partition.elr)) change.eligibleLeaderReplicas = elr
  const mayBeSet = isr.length > 0 || request.minIsr !== null
  if (change.isr === undefined && mayBeSet && !areEqual(isr, partition.isr)) change.isr = isr
  if (
    request.bumpsEpochOnShrink === true &&
    partition.isr.some((id) => change.isr?.includes(id) === false)
  ) {
    change.leader ??= partition.leader
  }
  if (request.minIsr !== null) updateLastKnownLeader(partition, change)
  changeAssignment(request, target, change)
  const { targetDirectories } = request
  if (targetDirectories !== undefined && change.directories === undefined) {
    const isSame = areEqual(targetDirectories, partition.directories)
    if (!isSame) change.directories = targetDirectories
  }
  const recovery = request.targetLeaderRecoveryState
  if (recovery !== undefined && recovery !== partition.leaderRecoveryState) {
    change.leaderRecoveryState = recovery
  }
  return isNoChange(change) ? null : change
}

/** Sets the leader on `change` if it changes. Returns the resulting ISR and ELR. */
function elect(
  request: ElectionRequest,
  target: Target,
  change: Change,
): Pick<Target, 'isr' | 'elr'> {
  const { partition } = request
  const { leader, isUnclean } = electLeader(request, target)
  if (leader === partition.leader && !isUnclean) return target
  change.leader = leader
  if (isUnclean) {
    // The other replicas will truncate to the new leader's log, so they leave the ISR.
    change.isr = [leader]
    if (partition.leaderRecoveryState !== LeaderRecoveryState.RECOVERING) {
      change.leaderRecoveryState = LeaderRecoveryState.RECOVERING
    }
    return { isr: change.isr, elr: [] }
  }
  if (!target.elr.includes(leader)) return target
  return { isr: [leader], elr: target.elr.filter((id) => id !== leader) }
}

function electLeader(
  request: ElectionRequest,
  { replicas, isr, elr }: Target,
): { readonly leader: BrokerId; readonly isUnclean: boolean } {
  const { partition, election, isAcceptableLeader, minIsr } = request
  const candidates = isr.length > 0 ? isr : elr
  const isValid = (id: BrokerId): boolean => candidates.includes(id) && isAcceptableLeader(id)
  const preferred = replicas[0]
  if (election === 'preferred' && preferred !== undefined && isValid(preferred)) {
    return { leader: preferred, isUnclean: false }
  }
  if (isValid(partition.leader)) return { leader: partition.leader, isUnclean: false }
  const online = replicas.find(isValid)
  if (online !== undefined) return { leader: online, isUnclean: false }
  const [lastLeader, ...others] = partition.lastKnownElr
  const isKnown = minIsr !== null && candidates.length === 0 && others.length === 0
  if (isKnown && lastLeader !== undefined && isAcceptableLeader(lastLeader)) {
    return { leader: lastLeader, isUnclean: true }
  }
  const unclean = election === 'unclean' ? replicas.find(isAcceptableLeader) : undefined
  return unclean === undefined
    ? { leader: NO_LEADER, isUnclean: false }
    : { leader: unclean, isUnclean: true }
}

/** Stores the last leader in `lastKnownElr` for as long as the partition is leaderless. */
function updateLastKnownLeader(partition: PartitionState, change: Change): void {
  const { leader = NO_LEADER_CHANGE } = change
  const isRecorded = partition.lastKnownElr.length > 0
  if (leader === NO_LEADER && !isRecorded) change.lastKnownElr = [partition.leader]
  else if (leader >= 0 && isRecorded) change.lastKnownElr = []
}

function withElr(request: ElectionRequest, target: Omit<Target, 'elr'>): Target {
  const { partition, minIsr, uncleanReplica = null } = request
  const { replicas, isr, addingReplicas, removingReplicas } = target
  const elr = eligibleReplicas(partition, isr, minIsr, uncleanReplica)
  return { replicas, isr, addingReplicas, removingReplicas, elr }
}

/** A reassignment completes, dropping the removing replicas, once all others are in the ISR. */
function targetOf({
  partition,
  targetIsr,
  targetAssignment,
}: ElectionRequest): Omit<Target, 'elr'> {
  const { replicas, addingReplicas, removingReplicas } = targetAssignment ?? partition
  const unfinished = { replicas, addingReplicas, removingReplicas, isr: targetIsr ?? partition.isr }
  if (addingReplicas.length === 0 && removingReplicas.length === 0) return unfinished
  const staying = replicas.filter((id) => !removingReplicas.includes(id))
  const isr = unfinished.isr.filter((id) => !removingReplicas.includes(id))
  const isComplete = staying.length > 0 && isr.length > 0 && staying.every((id) => isr.includes(id))
  return isComplete
    ? { replicas: staying, isr, addingReplicas: [], removingReplicas: [] }
    : unfinished
}

function changeAssignment(request: ElectionRequest, target: Target, change: Change): void {
  const { partition, targetAssignment } = request
  if (!areEqual(target.replicas, partition.replicas)) {
    change.replicas = target.replicas
    change.directories = target.replicas.flatMap((id) => {
      const known = partition.directories[partition.replicas.indexOf(id)]
      return known ?? targetAssignment?.directoryOf(id) ?? []
    })
  }
  if (!areEqual(target.removingReplicas, partition.removingReplicas)) {
    change.removingReplicas = target.removingReplicas
  }
  if (!areEqual(target.addingReplicas, partition.addingReplicas)) {
    change.addingReplicas = target.addingReplicas
  }
}

function isNoChange(change: Change): boolean {
  const { leader = NO_LEADER_CHANGE, isr, replicas, addingReplicas, removingReplicas } = change
  if (leader !== NO_LEADER_CHANGE || change.leaderRecoveryState !== undefined) return false
  const { eligibleLeaderReplicas: elr, lastKnownElr, directories } = change
  const lists = [isr, replicas, addingReplicas, removingReplicas, directories, elr, lastKnownElr]
  return lists.every((list) => list === undefined)
}

function areEqual<T extends number | Uuid>(left: readonly T[], right: readonly T[]): boolean {
  return left.length === right.length && left.every((value, index) => value === right[index])
}
