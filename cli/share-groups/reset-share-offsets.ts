import { hasErrorCode, nullOnError } from '../../src/base/errors.ts'
import { keyOf } from '../../src/base/topic-partition.ts'
import { KafkaError, type Admin, type SharePartitionOffset } from '../../src/client/index.ts'
import { currentOffsets, newOffsets } from '../consumer-groups/reset-offsets.ts'
import { exportPlan } from '../consumer-groups/reset-plan.ts'
import { stateName } from '../groups/group-names.ts'
import { javaList } from '../java-values.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { Offsets } from '../offsets/log-offsets.ts'
import { groupReset, printNewOffsets, type GroupReset } from '../offsets/new-offsets.ts'
import { resolvePartitions } from '../offsets/topic-arguments.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { isFromCluster, ToolError } from '../tool-errors.ts'
import { describeShareGroup } from './describe-share-groups.ts'

const FAILED = 1

/** Prints the new offsets, and applies them if `--execute` is given. Returns the exit code. */
export async function resetShareOffsets(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<number> {
  const groupId = options.value('group') ?? ''
  const problem = await checkResettable(admin, groupId)
  if (problem !== null) {
    io.err(problem)
    return FAILED
  }
  const needsOffsets = options.has('all-topics') || options.has('to-current')
  const known = needsOffsets
    ? ((await nullOnError(admin.shareGroups.offsets(groupId), 'GROUP_ID_NOT_FOUND')) ?? [])
    : []
  const partitions = options.has('topic')
    ? await resolvePartitions(admin, options.values('topic'))
    : known
  const scope = { admin, options, io, groupId, partitions }
  const offsets = options.has('to-current')
    ? await currentOffsets(scope, startOffsetsOf(known))
    : await newOffsets(scope)

  const reset = groupReset(groupId, offsets)
  if (options.has('execute')) await alterOffsets(admin, reset)
  const resets = offsets.length === 0 ? [] : [reset]
  if (options.has('export')) io.out(exportPlan(resets, true))
  else printNewOffsets(resets, io)
  return 0
}

function startOffsetsOf(partitions: readonly SharePartitionOffset[]): Offsets {
  return new Map(
    partitions.flatMap((each) =>
      each.startOffset === null ? [] : [[keyOf(each), each.startOffset]],
    ),
  )
}

async function alterOffsets(admin: Admin, { groupId, offsets }: GroupReset): Promise<void> {
  if (offsets.length === 0) return
  try {
    await admin.shareGroups.alterOffsets(groupId, offsets)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    const names = offsets.map(keyOf)
    const problem = `Failed altering group offsets for the following partitions: ${javaList(names)}`
    throw new ToolError(`${error.message} ${problem}`, undefined, { cause: error })
  }
}

/** Returns why the group cannot be reset, or null. A group that does not exist can be reset. */
async function checkResettable(admin: Admin, groupId: string): Promise<string | null> {
  try {
    const { state } = await describeShareGroup(admin, groupId)
    const isInactive = ['Empty', 'Dead'].includes(stateName(state))
    return isInactive ? null : `Share group '${groupId}' is not empty.`
  } catch (error) {
    if (hasErrorCode(error, 'GROUP_ID_NOT_FOUND')) return null
    if (isFromCluster(error)) return error.message
    throw error
  }
}
