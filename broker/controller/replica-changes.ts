import type { BrokerId } from '../../src/base/ids.ts'
import { ZERO_UUID, type Uuid } from '../../src/base/uuid.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../../src/wire/records/metadata.ts'
import { isActiveBroker, type BrokerRegistration } from '../metadata/cluster-image.ts'
import { assignedDirectory, isOnlineDirectory } from '../metadata/directory-id.ts'
import {
  PARTITION_RECORD_VERSION,
  LeaderRecoveryState,
  NO_LEADER,
  NO_LEADER_CHANGE,
  type PartitionState,
} from '../metadata/partition-state.ts'
import { isUncleanElectionEnabled, type ControlContext } from './control-context.ts'
import { elrMinIsr, isElrEnabled } from './eligible-replicas.ts'
import { partitionChange, type ElectionRequest } from './partition-election.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

const FENCED_CHANGE_VERSION = 0
const SHUTDOWN_CHANGE_VERSION = 1
const DIRECTORY_CHANGE_VERSION = 2
const CORDONED_CHANGE_VERSION = 3
const SET = 1
const CLEAR = -1

/** Avoids `metadataRecord`, which is too slow for a change to every partition of a broker. */
export function partitionChangeRecord(change: Input<PartitionChangeRecord>): MetadataRecord {
  const data = {
    partitionId: change.partitionId ?? -1,
    topicId: change.topicId ?? ZERO_UUID,
    isr: change.isr?.slice() ?? null,
    leader: change.leader ?? NO_LEADER_CHANGE,
    replicas: change.replicas?.slice() ?? null,
    removingReplicas: change.removingReplicas?.slice() ?? null,
    addingReplicas: change.addingReplicas?.slice() ?? null,
    leaderRecoveryState: change.leaderRecoveryState ?? LeaderRecoveryState.NO_CHANGE,
    directories: change.directories?.slice() ?? null,
    eligibleLeaderReplicas: change.eligibleLeaderReplicas?.slice() ?? null,
    lastKnownElr: change.lastKnownElr?.slice() ?? null,
  }
  return { type: 'PartitionChangeRecord', version: PARTITION_RECORD_VERSION, data }
}

/** The rules of an election that the cluster's feature levels select. */
export function electionRules(
  context: ControlContext,
  partition: PartitionState,
): Pick<ElectionRequest, 'minIsr' | 'bumpsEpochOnShrink'> {
  return {
    minIsr: elrMinIsr(context, partition),
    bumpsEpochOnShrink: !hasMetadataLevel(context.image, MetadataLevel.SHRINK_WITHOUT_EPOCH),
  }
}

/** Removes the broker from every ISR and leadership, then fences it. */
export function fenceRecords(
  context: ControlContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  return [...removalRecords(context, broker.id), fencingRecord(broker)]
}

function fencingRecord({ id: brokerId, epoch: brokerEpoch }: BrokerRegistration): MetadataRecord {
  return metadataRecord(
    'BrokerRegistrationChangeRecord',
    { brokerId, brokerEpoch, fenced: SET },
    FENCED_CHANGE_VERSION,
  )
}

/**
 * Retires the previous incarnation when a broker registers again. After an unclean shutdown the
 * broker may have lost data, so it also leaves every ELR (KIP-966). Otherwise it is just fenced.
 */
export function replacementRecords(
  context: ControlContext,
  broker: BrokerRegistration,
  isClean: boolean,
): readonly MetadataRecord[] {
  if (isClean || !isElrEnabled(context)) return broker.isFenced ? [] : fenceRecords(context, broker)
  const isActive = activeBrokers(context)
  const { id } = broker
  return [
    ...changesOf(
      context,
      (other) => other !== id && isActive(other),
      ({ isr, elr }) =>
        isr.includes(id) || elr.includes(id) ? isr.filter((member) => member !== id) : null,
      id,
    ),
    ...(broker.isFenced ? [] : [fencingRecord(broker)]),
  ]
}

/** Unfences the broker, then elects it for the leaderless partitions that it can lead. */
export function unfenceRecords(
  context: ControlContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  const isActive = activeBrokers(context)
  const isAlive = (id: BrokerId): boolean => id === broker.id || isActive(id)
  return [
    metadataRecord(
      'BrokerRegistrationChangeRecord',
      { brokerId: broker.id, brokerEpoch: broker.epoch, fenced: CLEAR },
      FENCED_CHANGE_VERSION,
    ),
    ...changesOf(context, isAlive, (partition) =>
      partition.leader === NO_LEADER ? partition.isr : null,
    ),
  ]
}

/** Marks the broker as shutting down and removes it from every ISR and leadership. */
export function controlledShutdownRecords(
  context: ControlContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  return [
    metadataRecord(
      'BrokerRegistrationChangeRecord',
      { brokerId: broker.id, brokerEpoch: broker.epoch, inControlledShutdown: SET },
      SHUTDOWN_CHANGE_VERSION,
    ),
    ...removalRecords(context, broker.id),
  ]
}

/** Removes the broker from every ISR, then unregisters it. */
export function unregisterRecords(
  context: ControlContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  return [
    ...removalRecords(context, broker.id),
    metadataRecord('UnregisterBrokerRecord', {
      brokerId: broker.id,
      brokerEpoch: broker.epoch,
    }),
  ]
}

/**
 * Removes the replicas in these directories from their ISRs and leaderships, and removes the
 * directories from the registration (KIP-858). Returns nothing if that was already done.
 */
export function offlineDirectoryRecords(
  context: ControlContext,
  broker: BrokerRegistration,
  offline: readonly Uuid[],
): readonly MetadataRecord[] {
  const failed = broker.logDirs.filter((id) => offline.includes(id))
  if (failed.length === 0) return []
  const logDirs = broker.logDirs.filter((id) => !failed.includes(id))
  const isActive = activeBrokers(context)
  const isAffected = (partition: PartitionState): boolean =>
    failed.includes(assignedDirectory(partition, broker.id))
  const changes = changesOf(
    context,
    // Only partitions in the failed directories get here, and the broker cannot lead those.
    (id) => id !== broker.id && isActive(id),
    (partition) =>
      partition.isr.includes(broker.id) && isAffected(partition)
        ? partition.isr.filter((id) => id !== broker.id)
        : null,
  )
  // An empty list would mean no change. A broker with no directories left halts by itself.
  if (logDirs.length === 0) return changes
  const change = { brokerId: broker.id, brokerEpoch: broker.epoch, logDirs }
  return [
    ...changes,
    metadataRecord('BrokerRegistrationChangeRecord', change, DIRECTORY_CHANGE_VERSION),
  ]
}

/** Records a change in the cordoned directories (KIP-1066). Null means not reported. */
export function cordoningRecords(
  { id: brokerId, epoch: brokerEpoch, cordonedLogDirs: before }: BrokerRegistration,
  cordonedLogDirs: readonly Uuid[] | null,
): readonly MetadataRecord[] {
  if (cordonedLogDirs === null) return []
  const isSame =
    before.length === cordonedLogDirs.length && before.every((id) => cordonedLogDirs.includes(id))
  if (isSame) return []
  const change = { brokerId, brokerEpoch, cordonedLogDirs }
  return [metadataRecord('BrokerRegistrationChangeRecord', change, CORDONED_CHANGE_VERSION)]
}

/** A broker can lead if it is active and its replica's directory is online (LeaderAcceptor). */
export function acceptableLeaders(
  context: ControlContext,
  partition: Pick<PartitionState, 'replicas' | 'directories'>,
): (id: BrokerId) => boolean {
  return withOnlineDirectory(context, partition, activeBrokers(context))
}

/** Whether a broker is registered, unfenced and not shutting down. */
export function activeBrokers(context: ControlContext): (id: BrokerId) => boolean {
  return (id) => isActiveBroker(context.image.brokers.get(id))
}

export function hasLeaderships(context: ControlContext, id: BrokerId): boolean {
  for (const topic of context.image.topicsById.values()) {
    for (const partition of topic.partitions.values()) if (partition.leader === id) return true
  }
  return false
}

function removalRecords(context: ControlContext, removed: BrokerId): readonly MetadataRecord[] {
  const isActive = activeBrokers(context)
  const isAlive = (id: BrokerId): boolean => id !== removed && isActive(id)
  return changesOf(context, isAlive, (partition) =>
    partition.isr.includes(removed) ? partition.isr.filter((id) => id !== removed) : null,
  )
}

/** Narrows `isAlive` to the brokers whose replica is in an online directory. */
function withOnlineDirectory(
  context: ControlContext,
  partition: Pick<PartitionState, 'replicas' | 'directories'>,
  isAlive: (id: BrokerId) => boolean,
): (id: BrokerId) => boolean {
  return (id) => {
    const broker = context.image.brokers.get(id)
    return (
      broker !== undefined &&
      isAlive(id) &&
      isOnlineDirectory(broker, assignedDirectory(partition, id))
    )
  }
}

/** Builds a change for each partition for which `targetIsr` is not null, in creation order. */
function changesOf(
  context: ControlContext,
  isAlive: (id: BrokerId) => boolean,
  targetIsr: (partition: PartitionState) => readonly BrokerId[] | null,
  uncleanReplica?: BrokerId,
): readonly MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const topic of context.image.topicsById.values()) {
    const election = isUncleanElectionEnabled(context, topic.name) ? 'unclean' : 'online'
    for (const partition of topic.partitions.values()) {
      const target = targetIsr(partition)
      if (target === null) continue
      const isAcceptableLeader = withOnlineDirectory(context, partition, isAlive)
      const change = partitionChange({
        partition,
        election,
        isAcceptableLeader,
        ...electionRules(context, partition),
        targetIsr: target,
        uncleanReplica,
      })
      if (change !== null) records.push(partitionChangeRecord(change))
    }
  }
  return records
}
