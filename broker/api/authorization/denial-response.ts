// The response to a request that is denied as a whole. Kafka builds it differently for each API.
import { errorMessage, errorName } from '../../../src/wire/error-codes.ts'
import { errorResponse } from '../../../src/wire/error-response.ts'
import { isInVersions } from '../../../src/wire/field.ts'
import type { ApiName, RequestOf, ResponseOf } from '../../../src/wire/request.ts'
import type { Field, Input } from '../../../src/wire/schema.ts'
import type { Struct } from '../../../src/wire/topic-layout.ts'
import type { GuardedCall } from '../request-context.ts'

/** These responses have only the top-level error. Others repeat it for each requested entry. */
const TOP_LEVEL_ONLY: ReadonlySet<string> = new Set([
  'AddPartitionsToTxn',
  'AlterPartition',
  'AlterShareGroupOffsets',
  'AssignReplicasToDirs',
  'BeginQuorumEpoch',
  'DeleteShareGroupOffsets',
  'DescribeLogDirs',
  'DescribeQuorum',
  'EndQuorumEpoch',
  'Fetch',
  'FetchSnapshot',
  'LeaveGroup',
  'OffsetDelete',
  'ShareAcknowledge',
  'ShareFetch',
  'UpdateFeatures',
  'Vote',
])

/** The messages of these APIs name the missing operation. */
const DETAILED_MESSAGE: ReadonlySet<string> = new Set([
  'AlterPartitionReassignments',
  'AlterUserScramCredentials',
  'CreateAcls',
  'DeleteAcls',
  'DescribeAcls',
  'DescribeCluster',
  'ElectLeaders',
  'ListPartitionReassignments',
  'UnregisterBroker',
  'UnregisterController',
  'UpdateFeatures',
])

const NO_MESSAGE: ReadonlySet<string> = new Set([
  'ConsumerGroupHeartbeat',
  'DescribeClientQuotas',
  'DescribeUserScramCredentials',
  'ShareAcknowledge',
  'ShareFetch',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
  'StreamsGroupTopologyDescriptionUpdate',
])

const NULL_PROTOCOL_VERSION = 7

type Build<Req, Res> = (request: Req, errorCode: number, version: number) => Input<Res>

function builder<Name extends ApiName>(api: Name, build: Build<RequestOf<Name>, ResponseOf<Name>>) {
  return [api, build as Build<unknown, unknown>] as const
}

/** The responses that do not follow from the structure of their request. */
const BUILDERS: ReadonlyMap<string, Build<unknown, unknown>> = new Map([
  builder('JoinGroup', (_, errorCode, version) => ({
    errorCode,
    protocolName: version >= NULL_PROTOCOL_VERSION ? null : '',
  })),
  builder('AlterReplicaLogDirs', ({ dirs }, errorCode) => ({
    results: dirs
      .flatMap(({ topics }) => topics)
      .map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
  })),
  builder('ListPartitionReassignments', ({ topics }, errorCode) => ({
    errorCode,
    topics: topics?.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    })),
  })),
  builder('DescribeClientQuotas', (_, errorCode) => ({ errorCode, entries: null })),
  builder('AlterClientQuotas', ({ entries }, errorCode) => ({
    entries: entries.map(({ entity }) => ({ entity, errorCode })),
  })),
  builder('AlterUserScramCredentials', ({ deletions, upsertions }, errorCode) => {
    const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
    return { results: [...users].sort().map((user) => ({ user, errorCode })) }
  }),
])

export function denialResponse<Req, Res>(
  { api, context, request }: GuardedCall<Req, Res>,
  code: number,
  operation: string,
): Input<Res> {
  const version = context.apiVersion
  const response = TOP_LEVEL_ONLY.has(api.name)
    ? { errorCode: code }
    : (BUILDERS.get(api.name)?.(request, code, version) ??
      errorResponse(api, version, request, { code, name: errorName(code) }))
  const message = DETAILED_MESSAGE.has(api.name)
    ? `Request ${api.name} from ${context.principal} needs ${operation} permission.`
    : NO_MESSAGE.has(api.name)
      ? null
      : errorMessage(code)
  return withMessage(api.response.fields, response as Struct, version, message) as Input<Res>
}

/** Sets every error message field of the version, and drops the fields that the version lacks. */
function withMessage(
  fields: readonly Field[],
  value: Struct,
  version: number,
  message: string | null,
): Struct {
  const result: Record<string, unknown> = {}
  for (const { name, versions, fields: inner } of fields) {
    if (versions !== undefined && !isInVersions(versions, version)) continue
    const own = value[name]
    if (name === 'errorMessage') result[name] = message
    else if (inner !== undefined && Array.isArray(own)) {
      result[name] = (own as Struct[]).map((each) => withMessage(inner, each, version, message))
    } else if (own !== undefined) result[name] = own
  }
  return result
}
