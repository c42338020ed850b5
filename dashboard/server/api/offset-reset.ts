import { ConfigError } from '../../../src/base/errors.ts'
import { keyOf, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { clampToLog, findOffsets } from '../../../src/client/admin/log-offsets.ts'
import { OffsetSpec } from '../../../src/client/index.ts'
import type { ClusterAdmin } from '../../../fixture/base/cluster-admin.ts'
import { RESET_TARGETS, type OffsetChange } from '../../model/admin.ts'
import { requireInteger } from './require-integer.ts'

export interface ResetRequest {
  readonly id: string
  readonly isShare?: boolean
  /** Default: the partitions for which the group has offsets. */
  readonly topic?: string
  readonly partition?: number
  /** One of `RESET_TARGETS`. */
  readonly to: string
  /** The time in milliseconds since the epoch, the offset or the shift. */
  readonly value?: number
}

type Position = Omit<OffsetChange, 'offset'>

/** Finds the new offsets by the rules of `kafka-consumer-groups --reset-offsets --dry-run`. */
export async function planReset(
  admin: ClusterAdmin,
  request: ResetRequest,
): Promise<readonly OffsetChange[]> {
  const positions = await selectPositions(admin, request)
  const targetOf = await resolveTarget(admin, positions, request)
  const wanted = positions.map((each) => ({ ...each, offset: targetOf(each) }))

  return (await clampToLog(admin.records, wanted)).map((each) => {
    const target = targetOf(each)
    if (each.offset === target) return each
    return { ...each, clampedTo: each.offset > target ? 'start' : 'end' }
  })
}

async function selectPositions(
  admin: ClusterAdmin,
  request: ResetRequest,
): Promise<readonly Position[]> {
  const { topic, partition } = request
  const known = await readPositions(admin, request)
  if (topic === undefined) {
    if (partition !== undefined) throw new ConfigError('A partition requires a topic')
    return known
  }

  const [description] = await admin.topics.describe([topic])
  const selected: readonly TopicPartition[] = (description?.partitions ?? [])
    .filter((each) => partition === undefined || each.partition === partition)
    .map((each) => ({ topic, partition: each.partition }))
  if (selected.length === 0) throw new ConfigError(`Topic "${topic}" has no partition ${partition}`)

  const byKey = new Map(known.map((each) => [keyOf(each), each]))
  return selected.map((each) => byKey.get(keyOf(each)) ?? { ...each, current: null })
}

async function readPositions(
  admin: ClusterAdmin,
  { id, isShare }: ResetRequest,
): Promise<readonly Position[]> {
  const offsets = isShare
    ? (await admin.shareGroups.offsets(id)).map((each) => ({ ...each, offset: each.startOffset }))
    : [...(await admin.groups.offsets(id)).values()]

  return offsets.map(({ topic, partition, offset }) => ({ topic, partition, current: offset }))
}

async function resolveTarget(
  admin: ClusterAdmin,
  positions: readonly Position[],
  { to, value }: ResetRequest,
): Promise<(position: Position) => number> {
  const lookUp = async (timestampMs: number): Promise<(position: Position) => number> => {
    const found = await findOffsets(admin.records, positions, timestampMs)
    return (position) => {
      const offset = found.get(keyOf(position)) ?? -1
      return offset < 0 ? Infinity : offset
    }
  }

  switch (to) {
    case 'earliest':
    case 'latest':
      if (value !== undefined) throw new ConfigError(`The target "${to}" takes no value`)
      return lookUp(to === 'earliest' ? OffsetSpec.EARLIEST : OffsetSpec.LATEST)
    case 'time':
      return lookUp(requireInteger('The time in milliseconds since 1970', value, 0))
    case 'offset':
      return () => requireInteger('The offset', value, 0)
    case 'shift':
      return (position) => {
        if (position.current !== null) return position.current + requireInteger('The shift', value)
        throw new ConfigError(`The group has no offset to shift for ${keyOf(position)}`)
      }
    default:
      throw new ConfigError(`"to" must be one of ${RESET_TARGETS.join(', ')}, not "${to}"`)
  }
}
