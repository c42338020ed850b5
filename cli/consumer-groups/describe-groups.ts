import type { Admin, ConsumerGroupDescription } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { findGroups } from '../groups/find-groups.ts'
import { printGroupError } from '../groups/group-action.ts'
import { isConsumerGroup, stateName } from '../groups/group-names.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { memberTable } from './member-table.ts'
import { offsetRows, offsetTable } from './offset-table.ts'

const REBALANCING = new Set([
  'PreparingRebalance',
  'CompletingRebalance',
  'Assigning',
  'Reconciling',
])

export async function describeGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const ids = await groupIds(admin, options)
  const groups = await Promise.all([...new Set(ids)].sort().map((id) => describeGroup(admin, id)))
  const isVerbose = options.has('verbose')
  const print = (lines: readonly string[]): void => {
    for (const line of ['', ...lines]) io.out(line)
  }
  if (options.has('members')) {
    for (const group of groups) {
      reportState(group, io)
      print(memberTable(group, isVerbose))
    }
  } else if (options.has('state')) {
    for (const group of groups) if (reportState(group, io)) print(stateTable(group, isVerbose))
  } else {
    const described = await Promise.all(groups.map((group) => offsetRows(admin, group)))
    groups.forEach((group, at) => {
      const rows = described[at] ?? []
      if (reportState(group, io) && rows.length > 0)
        print(offsetTable(group.groupId, rows, isVerbose))
    })
  }
}

/** The groups named by `--group`, or all consumer groups with `--all-groups`. */
export async function groupIds(admin: Admin, options: ParsedOptions): Promise<readonly string[]> {
  if (!options.has('all-groups')) return options.values('group')
  return (await findGroups(admin, isConsumerGroup)).map(({ groupId }) => groupId)
}

export function describeGroup(admin: Admin, groupId: string): Promise<ConsumerGroupDescription> {
  const call = 'describeConsumerGroups(api=FIND_COORDINATOR)'
  return withCallName(call, admin.consumerGroups.describe(groupId))
}

/** Prints a notice unless the group is stable. Returns false if it does not exist. */
function reportState({ groupId, state }: ConsumerGroupDescription, io: ToolIo): boolean {
  const name = stateName(state)
  if (name === 'Dead') printGroupError(`Consumer group '${groupId}' does not exist.`, io)
  else if (name === 'Empty') {
    io.err(`\nConsumer group '${groupId}' has no active members.`)
  } else if (REBALANCING.has(name)) {
    io.err(`\nWarning: Consumer group '${groupId}' is rebalancing.`)
  } else if (name !== 'Stable') {
    const problem = `Expected a valid consumer group state, but found '${name}'.`
    throw new ToolError(problem, 'org.apache.kafka.common.KafkaException')
  }
  return name !== 'Dead'
}

function stateTable(group: ConsumerGroupDescription, isVerbose: boolean): readonly string[] {
  const { groupId, coordinator, epoch, assignmentEpoch, members } = group
  const address = `${coordinator.host}:${coordinator.port}  (${coordinator.id})`
  const assignor = group.assignor === '' ? null : group.assignor
  const epochs = isVerbose ? [epoch, assignmentEpoch] : []
  const widths = [widthOf(15, [groupId]), widthOf(25, [address]), 20, 20]
  if (isVerbose) widths.push(15, 25)
  return [
    columns(widths, [
      'GROUP',
      'COORDINATOR (ID)',
      'ASSIGNMENT-STRATEGY',
      'STATE',
      ...(isVerbose ? ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'] : []),
      '#MEMBERS',
    ]),
    columns(widths, [
      groupId,
      address,
      assignor,
      stateName(group.state),
      ...epochs,
      members.length,
    ]),
  ]
}
