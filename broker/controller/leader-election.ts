import { ErrorCode } from '../../src/wire/error-codes.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Input } from '../../src/wire/schema.ts'
import type {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../src/wire/messages/43-elect-leaders.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { NO_LEADER, type PartitionState } from '../metadata/partition-state.ts'
import { isUncleanElectionEnabled, type ControlContext } from './control-context.ts'
import {
  apiError,
  BATCH_TOO_LARGE,
  MAX_RECORDS_PER_BATCH,
  NO_ERROR,
  type ApiError,
  type ControllerResult,
} from './controller-result.ts'
import { partitionChange, type ElectionKind } from './partition-election.ts'
import { acceptableLeaders, electionRules, partitionChangeRecord } from './replica-changes.ts'

/** The maximum number of leader changes in one run of a periodic task. */
export const MAX_ELECTIONS_PER_RUN = 1000

const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const

type TopicResult = Input<ElectLeadersResponse['replicaElectionResults'][number]>
type PartitionResult = Input<
  ElectLeadersResponse['replicaElectionResults'][number]['partitionResult'][number]
>

interface Election {
  readonly error: ApiError
  readonly record: MetadataRecord | null
}

/** Handles ElectLeaders. A request for all partitions omits those that need no election. */
export function electLeaders(
  context: ControlContext,
  version: number,
  request: ElectLeadersRequest,
): ControllerResult<ElectLeadersResponse> {
  const reject = (error: ApiError): ControllerResult<ElectLeadersResponse> => ({
    records: [],
    response: electLeadersErrorResponse(version, request, error),
  })
  const { PREFERRED, UNCLEAN } = ElectionType
  if (request.electionType !== PREFERRED && request.electionType !== UNCLEAN) {
    const message = `Unknown election type ${request.electionType}`
    return reject(apiError(ErrorCode.INVALID_REQUEST, message))
  }
  const kind = request.electionType === UNCLEAN ? 'unclean' : 'preferred'
  const isForAll = request.topicPartitions === null
  const records: MetadataRecord[] = []
  /** A partition that is listed twice gets one election and two results. */
  const elections = new Map<string, Election>()
  const results = (request.topicPartitions ?? allPartitions(context)).map(
    (requested): TopicResult => {
      const partitionResult: PartitionResult[] = []
      for (const partitionId of requested.partitions) {
        const key = topicPartitionKey(requested.topic, partitionId)
        const isRepeated = elections.has(key)
        const election = elections.get(key) ?? electOne(context, kind, requested.topic, partitionId)
        elections.set(key, election)
        const { error, record } = election
        if (record !== null && !isRepeated) records.push(record)
        if (isForAll && error.errorCode === ErrorCode.ELECTION_NOT_NEEDED) continue
        partitionResult.push({ partitionId, ...error })
      }
      return { topic: requested.topic, partitionResult }
    },
  )
  if (records.length > MAX_RECORDS_PER_BATCH) {
    return reject(apiError(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE))
  }
  return { records, response: { errorCode: ErrorCode.NONE, replicaElectionResults: results } }
}

/** Sets the error on every partition and, from version 1, at the top level. */
export function electLeadersErrorResponse(
  version: number,
  request: ElectLeadersRequest,
  error: ApiError,
): Input<ElectLeadersResponse> {
  const replicaElectionResults = (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, ...error })),
  }))
  return { ...(version > 0 && { errorCode: error.errorCode }), replicaElectionResults }
}

/** Moves leadership back to preferred replicas, up to `MAX_ELECTIONS_PER_RUN` partitions. */
export function balanceRecords(context: ControlContext): readonly MetadataRecord[] {
  return electionRecords(context, (partition) =>
    partition.leader === partition.replicas[0] ? null : 'preferred',
  )
}

/** Runs unclean elections where they are enabled, up to `MAX_ELECTIONS_PER_RUN` partitions. */
export function uncleanElectionRecords(context: ControlContext): readonly MetadataRecord[] {
  return electionRecords(context, (partition) =>
    partition.leader === NO_LEADER && isUncleanElectionEnabled(context, partition.topic)
      ? 'unclean'
      : null,
  )
}

function electionRecords(
  context: ControlContext,
  electionFor: (partition: PartitionState) => ElectionKind | null,
): readonly MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const topic of context.image.topicsById.values()) {
    for (const partition of topic.partitions.values()) {
      if (records.length === MAX_ELECTIONS_PER_RUN) return records
      const election = electionFor(partition)
      const record = election === null ? null : electionRecord(context, partition, election)
      if (record !== null) records.push(record)
    }
  }
  return records
}

function electOne(
  context: ControlContext,
  kind: 'preferred' | 'unclean',
  topic: string,
  index: number,
): Election {
  const reject = (code: ErrorCode, message?: string): Election => ({
    error: apiError(code, message),
    record: null,
  })
  if (!context.image.topicsByName.has(topic)) {
    return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${topic}`)
  }
  const partition = context.image.partition(topic, index)
  if (partition === null) {
    return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such partition as ${topic}-${index}`)
  }
  const isNeeded =
    kind === 'preferred'
      ? partition.leader !== partition.replicas[0]
      : partition.leader === NO_LEADER
  if (!isNeeded) return reject(ErrorCode.ELECTION_NOT_NEEDED)
  const record = electionRecord(context, partition, kind)
  if (record !== null) return { error: NO_ERROR, record }
  return reject(
    kind === 'preferred'
      ? ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE
      : ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
  )
}

function electionRecord(
  context: ControlContext,
  partition: PartitionState,
  election: ElectionKind,
): MetadataRecord | null {
  const isAcceptableLeader = acceptableLeaders(context, partition)
  const rules = electionRules(context, partition)
  const change = partitionChange({ partition, election, isAcceptableLeader, ...rules })
  return change === null ? null : partitionChangeRecord(change)
}

function allPartitions(
  context: ControlContext,
): readonly { readonly topic: string; readonly partitions: readonly number[] }[] {
  return [...context.image.topicsById.values()].map(({ name, partitions }) => ({
    topic: name,
    partitions: [...partitions.keys()],
  }))
}
