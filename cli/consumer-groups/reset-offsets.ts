import { nullOnError } from '../../src/base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { clampToLog } from '../../src/client/admin/log-offsets.ts'
import type { Admin } from '../../src/client/index.ts'
import { readTextFile } from '../command-config.ts'
import { selectedGroupIds } from '../groups/find-groups.ts'
import {
  printGroupError,
  withJavaClass,
  withPlainMessage,
  type GroupAction,
} from '../groups/group-action.ts'
import { stateName, type GroupKind } from '../groups/group-names.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { parseDateTime, parseDuration } from '../offsets/java-time.ts'
import {
  checkTopics,
  earliestOffsets,
  latestOffsets,
  offsetsAt,
  type Offsets,
} from '../offsets/log-offsets.ts'
import {
  groupReset,
  printNewOffsets,
  type GroupReset,
  type NewOffset,
} from '../offsets/new-offsets.ts'
import { resolvePartitions } from '../offsets/topic-arguments.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { UsageError } from '../tool-errors.ts'
import { RESET_SCENARIOS } from './consumer-group-options.ts'
import { describeGroup } from './describe-groups.ts'
import { exportPlan, parsePlan } from './reset-plan.ts'

interface Scope {
  readonly admin: Admin
  readonly options: ParsedOptions
  readonly io: ToolIo
  readonly groupId: string
  readonly partitions: readonly TopicPartition[]
}

/** Prints the new offsets, and commits them if `--execute` is given. */
export const resetOffsets: GroupAction = resetEachGroup('consumer', resetGroup)

export function resetEachGroup(kind: GroupKind, reset: typeof resetGroup): GroupAction {
  return async (admin, options, io) => {
    const resets: GroupReset[] = []
    for (const groupId of namesInHashOrder(await selectedGroupIds(admin, kind, options))) {
      resets.push(groupReset(groupId, await reset(admin, groupId, options, io)))
    }
    if (options.has('export')) io.out(exportPlan(resets, options.values('group').length === 1))
    else printNewOffsets(resets, io)
  }
}

/** Prints an error and returns false if the group has members. */
export function checkInactive(groupId: string, state: string, io: ToolIo): boolean {
  if (state === 'Empty' || state === 'Dead') return true
  const problem = `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`
  printGroupError(problem, io)
  return false
}

/** A group that does not exist counts as Dead, so its offsets can be set too. */
async function stateOf(admin: Admin, groupId: string): Promise<string> {
  const request = nullOnError(describeGroup(admin, groupId), 'GROUP_ID_NOT_FOUND')
  return stateName((await withJavaClass(request))?.state ?? 'Dead')
}

async function resetGroup(
  admin: Admin,
  groupId: string,
  options: ParsedOptions,
  io: ToolIo,
): Promise<readonly NewOffset[]> {
  if (!checkInactive(groupId, await stateOf(admin, groupId), io)) return []
  const partitions = await partitionsToReset(admin, groupId, options)
  return resetPartitions({ admin, options, io, groupId, partitions })
}

/** Returns the offsets that the options select, and commits them if `--execute` is given. */
export async function resetPartitions(scope: Scope): Promise<readonly NewOffset[]> {
  const { admin, options, groupId } = scope
  const offsets = await newOffsets(scope)
  const isExecuted = options.has('execute') && !options.has('dry-run')
  if (isExecuted && offsets.length > 0)
    await withPlainMessage(admin.groups.alterOffsets(groupId, offsets))
  return offsets
}

async function partitionsToReset(
  admin: Admin,
  groupId: string,
  options: ParsedOptions,
): Promise<readonly TopicPartition[]> {
  if (options.has('all-topics')) return [...(await committedOf(admin, groupId)).values()]
  if (options.has('topic')) return resolvePartitions(admin, options.values('topic'))
  if (options.has('from-file')) return []
  throw new UsageError('One of the reset scopes should be defined: --all-topics, --topic.')
}

export function newOffsets(scope: Scope): Promise<readonly NewOffset[]> {
  const { admin, options, io, partitions } = scope
  const at = async (offsets: Promise<Offsets>): Promise<readonly NewOffset[]> =>
    withOffsets(partitions, await offsets)
  if (options.has('to-offset')) {
    const offset = options.number('to-offset') ?? 0
    const wanted = partitions.map((each) => ({ ...each, offset }))
    return withJavaClass(clampToLog(admin.records, wanted))
  }
  if (options.has('to-earliest')) return at(earliestOffsets(admin, partitions))
  if (options.has('to-latest')) return at(latestOffsets(admin, partitions))
  if (options.has('shift-by')) return shifted(scope, options.number('shift-by') ?? 0)
  if (options.has('to-datetime')) {
    const timestampMs = parseDateTime(options.value('to-datetime') ?? '')
    return at(offsetsAt(admin, partitions, timestampMs, io))
  }
  if (options.has('by-duration')) {
    const timestampMs = Date.now() - parseDuration(options.value('by-duration') ?? '')
    return at(offsetsAt(admin, partitions, timestampMs, io))
  }
  if (options.has('from-file')) return fromFile(scope)
  if (options.has('to-current')) return current(scope)
  const names = RESET_SCENARIOS.map((name) => `[${name}]`).join(', ')
  const problem = `Option '[reset-offsets]' requires one of the following scenarios: [${names}]`
  throw new UsageError(problem)
}

async function shifted(
  { admin, groupId, partitions }: Scope,
  shiftBy: number,
): Promise<readonly NewOffset[]> {
  const committed = await committedOf(admin, groupId)
  const wanted = partitions.map(({ topic, partition }) => {
    const key = topicPartitionKey(topic, partition)
    const offset = committed.get(key)?.offset
    if (offset !== undefined) return { topic, partition, offset: offset + shiftBy }
    const problem = `Cannot shift offset for partition ${key} since there is no current committed offset`
    throw new UsageError(problem)
  })
  return withJavaClass(clampToLog(admin.records, wanted))
}

async function current(scope: Scope): Promise<readonly NewOffset[]> {
  const committed = await committedOf(scope.admin, scope.groupId)
  return currentOffsets(scope, new Map([...committed].map(([key, { offset }]) => [key, offset])))
}

/** The group's `known` offsets, or the log end offset for a partition without one. */
export async function currentOffsets(
  { admin, partitions }: Scope,
  known: Offsets,
): Promise<readonly NewOffset[]> {
  const open = partitions.filter(
    ({ topic, partition }) => !known.has(topicPartitionKey(topic, partition)),
  )
  return withOffsets(partitions, new Map([...known, ...(await latestOffsets(admin, open))]))
}

async function fromFile({ admin, options, io, groupId }: Scope): Promise<readonly NewOffset[]> {
  const groups = options.values('group')
  const text = readTextFile(options.value('from-file') ?? '')
  const planned = parsePlan(text, groups.length === 1 ? groupId : null, io.err).get(groupId)
  if (planned === undefined) {
    printGroupError(`No reset plan for group ${groupId} found.`, io)
    return []
  }
  await checkTopics(admin, planned)
  return withJavaClass(clampToLog(admin.records, planned))
}

function withOffsets(
  partitions: readonly TopicPartition[],
  offsets: Offsets,
): readonly NewOffset[] {
  return partitions.map(({ topic, partition }) => ({
    topic,
    partition,
    offset: offsets.get(topicPartitionKey(topic, partition)) ?? 0,
  }))
}

function committedOf(admin: Admin, groupId: string): ReturnType<Admin['groups']['offsets']> {
  return withJavaClass(admin.groups.offsets(groupId))
}
