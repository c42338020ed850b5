import { hasErrorCode, KafketteError } from '../../../src/base/errors.ts'
import { keyOf, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { ClusterAdmin } from '../../../fixture/base/cluster-admin.ts'
import { route, type Route } from '../../../fixture/control/route.ts'
import {
  BOOLEAN,
  NUMBER,
  objectSchema,
  optional,
  STRING,
  type Arguments,
} from '../../../fixture/control/schema.ts'
import { describeGroup } from '../../../fixture/waits/group-probe.ts'
import type { GroupDetail, MemberRow } from '../../model/responses.ts'
import type { LagStatuses } from './lag-statuses.ts'
import { planReset } from './offset-reset.ts'
import { requireInteger } from './require-integer.ts'

const GROUP = { id: STRING, isShare: optional(BOOLEAN) }
const OFFSET = { topic: STRING, partition: NUMBER, offset: NUMBER }
/** A coordinator rejects an admin client's commit to an active group as that of an unknown member. */
const ACTIVE_GROUP_ERRORS = ['NON_EMPTY_GROUP', 'UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS']

interface Member {
  readonly memberId: string
  readonly clientId: string
  readonly clientHost: string
  readonly partitions: readonly TopicPartition[]
}

export function groupRoutes(lag: LagStatuses): readonly Route[] {
  return [
    route('GET /group', "Lists a group's members and offsets.", GROUP, ({ k }, { id, isShare }) =>
      isShare === true
        ? describeShareGroup(k.admin, id)
        : describeConsumerGroup(k.admin, id, lag.ofPartitions(id)),
    ),
    route('GET /lag', "Lists the lag monitor's status of each group.", {}, () => lag.ofGroups()),
    route(
      'GET /group/reset',
      'Previews a reset of offsets, and changes nothing.',
      {
        ...GROUP,
        topic: optional(STRING),
        partition: optional(NUMBER),
        to: STRING,
        value: optional(NUMBER),
      },
      async ({ k }, request) => (await planReset(k.admin, request)).toSorted(comparePartitions),
    ),
    route(
      'PUT /group/offsets',
      "Sets a group's committed offsets, or a share group's start offsets.",
      { ...GROUP, offsets: { type: 'array', items: objectSchema(OFFSET) } },
      ({ k }, { id, isShare, offsets }) => {
        const checked = (offsets as readonly Arguments<typeof OFFSET>[]).map((each) => ({
          topic: each.topic,
          partition: requireInteger('A partition', each.partition, 0),
          offset: requireInteger('An offset', each.offset, 0),
        }))

        const groups = isShare ? k.admin.shareGroups : k.admin.groups
        return groups.alterOffsets(id, checked).catch(explainRejection)
      },
    ),
    route('DELETE /group', 'Deletes a group and its offsets.', { id: STRING }, ({ k }, { id }) =>
      k.admin.groups.delete(id).catch(explainRejection),
    ),
  ]
}

function explainRejection(error: unknown): never {
  const code = ACTIVE_GROUP_ERRORS.find((each) => hasErrorCode(error, each))
  if (code === undefined) throw error

  throw new KafketteError(
    code,
    `The coordinator rejected the request with ${code}, because the group has active members. ` +
      'Stop its consumers and try again. A consumer that was killed remains a member until its session timeout.',
  )
}

async function describeConsumerGroup(
  admin: ClusterAdmin,
  id: string,
  statuses: ReadonlyMap<string, string>,
): Promise<GroupDetail> {
  // The fallback is for a classic group of another protocol type, such as that of Connect workers.
  const { members } = (await describeGroup(admin, id)) ?? (await admin.groups.describe(id))
  const assigned = members.flatMap(({ partitions }) => partitions)
  const lags = [...(await admin.consumerGroups.lag(id, assigned)).values()]
  return {
    members: members.map(memberRow),
    offsets: lags.sort(comparePartitions).map((each) => ({
      id: keyOf(each),
      committed: each.committed?.offset ?? null,
      lag: each.lag,
      status: statuses.get(keyOf(each)) ?? null,
    })),
  }
}

async function describeShareGroup({ shareGroups }: ClusterAdmin, id: string): Promise<GroupDetail> {
  const [{ members }, offsets] = await Promise.all([
    shareGroups.describe(id),
    shareGroups.offsets(id),
  ])
  return {
    members: members.map(memberRow),
    offsets: offsets.toSorted(comparePartitions).map((each) => ({
      id: keyOf(each),
      committed: each.startOffset,
      lag: each.lag,
      status: null,
    })),
  }
}

function memberRow({ memberId, clientId, clientHost: host, partitions }: Member): MemberRow {
  return { memberId, clientId, host, partitions: partitions.toSorted(comparePartitions).map(keyOf) }
}

function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  return a.topic.localeCompare(b.topic) || a.partition - b.partition
}
