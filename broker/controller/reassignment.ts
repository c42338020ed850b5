import type { BrokerId } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { Input } from '../../src/wire/schema.ts'
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../src/wire/messages/45-alter-partition-reassignments.ts'
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../src/wire/messages/46-list-partition-reassignments.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { LeaderRecoveryState, type PartitionState } from '../metadata/partition-state.ts'
import type { TopicImage } from '../metadata/topics-image.ts'
import { isUncleanElectionEnabled, type ControlContext } from './control-context.ts'
import {
  apiError,
  BATCH_TOO_LARGE,
  MAX_RECORDS_PER_BATCH,
  NO_ERROR,
  type ApiError,
  type ControllerResult,
} from './controller-result.ts'
import {
  partitionChange,
  type ElectionRequest,
  type TargetAssignment,
} from './partition-election.ts'
import { defaultDirectory, validateAssignment } from './replica-assignment.ts'
import {
  acceptableLeaders,
  activeBrokers,
  electionRules,
  partitionChangeRecord,
} from './replica-changes.ts'

type PartitionRequest = AlterPartitionReassignmentsRequest['topics'][number]['partitions'][number]
type OngoingTopic = Input<ListPartitionReassignmentsResponse['topics'][number]>

/**
 * Handles AlterPartitionReassignments (KIP-455). A null replica list cancels a reassignment. New
 * replicas are added first, and `partitionChange` completes the move once they join the ISR.
 */
export function alterPartitionReassignments(
  context: ControlContext,
  request: AlterPartitionReassignmentsRequest,
): ControllerResult<AlterPartitionReassignmentsResponse> {
  const records: MetadataRecord[] = []
  const { allowReplicationFactorChange } = request
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((requested) => {
      const changed = reassign(context, name, requested, allowReplicationFactorChange)
      if (!('errorCode' in changed)) records.push(...changed)
      const error = 'errorCode' in changed ? changed : NO_ERROR
      return { partitionIndex: requested.partitionIndex, ...error }
    }),
  }))
  if (records.length > MAX_RECORDS_PER_BATCH) {
    const error = apiError(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE)
    return { records: [], response: { ...error, allowReplicationFactorChange } }
  }
  return {
    records,
    response: {
      errorCode: ErrorCode.NONE,
      // Kafka returns an empty message for an empty request.
      errorMessage: request.topics.length === 0 ? '' : null,
      allowReplicationFactorChange,
      responses,
    },
  }
}

/** Handles ListPartitionReassignments. A null topic list means all partitions. */
export function listPartitionReassignments(
  context: ControlContext,
  request: ListPartitionReassignmentsRequest,
): ControllerResult<ListPartitionReassignmentsResponse> {
  const { topicsByName } = context.image
  const topics =
    request.topics === null
      ? [...topicsByName.values()].map((topic) => ongoingOf(topic, [...topic.partitions.keys()]))
      : request.topics.map(({ name, partitionIndexes }) =>
          ongoingOf(topicsByName.get(name), partitionIndexes),
        )
  const response = {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    topics: topics.flatMap((topic) => topic ?? []),
  }
  return { records: [], response }
}

function ongoingOf(topic: TopicImage | undefined, indexes: readonly number[]): OngoingTopic | null {
  if (topic === undefined) return null
  const ongoing = indexes
    .flatMap((index) => topic.partitions.get(index) ?? [])
    .filter(isBeingReassigned)
    .map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
      partitionIndex: partition,
      replicas,
      addingReplicas,
      removingReplicas,
    }))
  return ongoing.length === 0 ? null : { name: topic.name, partitions: ongoing }
}

function isBeingReassigned({ addingReplicas, removingReplicas }: PartitionState): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

function reassign(
  context: ControlContext,
  topicName: string,
  requested: PartitionRequest,
  mayChangeFactor: boolean,
): readonly MetadataRecord[] | ApiError {
  const topic = context.image.topicsByName.get(topicName)
  const unknown = (message: string): ApiError =>
    apiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
  if (topic === undefined) return unknown(`Unable to find a topic named ${topicName}.`)
  const partition = topic.partitions.get(requested.partitionIndex)
  if (partition === undefined) {
    return unknown(`Unable to find partition ${topicName}:${requested.partitionIndex}.`)
  }
  if (requested.replicas === null) return cancel(context, partition)
  const problem =
    validateAssignment(context, requested.replicas, null) ??
    validateReplicationFactor(context, partition, requested.replicas, mayChangeFactor)
  return problem ?? begin(context, partition, requested.replicas)
}

/** The replication factor excludes replicas that a reassignment is removing. */
function validateReplicationFactor(
  { policy }: ControlContext,
  { topic, replicas, removingReplicas }: PartitionState,
  target: readonly BrokerId[],
  mayChangeFactor: boolean,
): ApiError | null {
  const factor = replicas.filter((id) => !removingReplicas.includes(id)).length
  if (factor === target.length) return null
  if (mayChangeFactor) return policy?.validateReplicationFactor(topic, target.length) ?? null

  const message = `The replication factor is changed from ${factor} to ${target.length}`
  return apiError(ErrorCode.INVALID_REPLICATION_FACTOR, message)
}

function begin(
  context: ControlContext,
  partition: PartitionState,
  target: readonly BrokerId[],
): readonly MetadataRecord[] {
  const removing = partition.replicas.filter((id) => !target.includes(id)).sort(byNumber)
  const adding = target.filter((id) => !partition.replicas.includes(id)).sort(byNumber)
  const targetAssignment: TargetAssignment = {
    replicas: [...target, ...removing],
    // Keep earlier adding replicas only if still wanted. Kafka would wait for the rest forever.
    addingReplicas:
      adding.length > 0 ? adding : partition.addingReplicas.filter((id) => target.includes(id)),
    removingReplicas: removing,
    directoryOf: (id) => defaultDirectory(context, id),
  }
  return recordsOf(context, { partition, targetAssignment })
}

/** Drops the adding replicas. If that empties the ISR, it requires an unclean election. */
function cancel(
  context: ControlContext,
  partition: PartitionState,
): readonly MetadataRecord[] | ApiError {
  if (!isBeingReassigned(partition)) {
    return { errorCode: ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, errorMessage: null }
  }
  const isOld = (id: BrokerId): boolean => !partition.addingReplicas.includes(id)
  const replicas = partition.replicas.filter(isOld)
  const isr = partition.isr.filter(isOld)
  const targetAssignment: TargetAssignment = {
    replicas,
    addingReplicas: [],
    removingReplicas: [],
    directoryOf: (id) => defaultDirectory(context, id),
  }
  if (isr.length > 0) return recordsOf(context, { partition, targetAssignment, targetIsr: isr })
  const survivor = replicas.find(activeBrokers(context)) ?? replicas[0]
  if (survivor === undefined || !isUncleanElectionEnabled(context, partition.topic)) {
    const message =
      `Unable to revert partition assignment for ${partition.topic}:${partition.partition} ` +
      'because it would require an unclean leader election.'
    return apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
  }
  // The new leader may lack acknowledged records, so it is marked as recovering.
  return recordsOf(context, {
    partition,
    targetAssignment,
    targetIsr: [survivor],
    targetLeaderRecoveryState: LeaderRecoveryState.RECOVERING,
  })
}

function recordsOf(
  context: ControlContext,
  request: Omit<ElectionRequest, 'election' | 'isAcceptableLeader' | 'minIsr'>,
): readonly MetadataRecord[] {
  const isAcceptableLeader = acceptableLeaders(context, request.partition)
  const rules = electionRules(context, request.partition)
  const change = partitionChange({ ...request, election: 'online', isAcceptableLeader, ...rules })
  return change === null ? [] : [partitionChangeRecord(change)]
}

function byNumber(left: number, right: number): number {
  return left - right
}
