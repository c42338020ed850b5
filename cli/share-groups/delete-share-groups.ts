import type { Admin } from '../../src/client/index.ts'
import { table } from '../columns.ts'
import { failureOf, GROUP_ERRORS } from '../consumer-groups/delete-groups.ts'
import { printGroupError } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import { printDeletion, printTable } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText, isFromCluster, withCallName } from '../tool-errors.ts'
import { findGroups } from '../groups/find-groups.ts'

const NOT_FOUND = 'org.apache.kafka.common.errors.GroupIdNotFoundException'
const NOT_EMPTY = 'org.apache.kafka.common.errors.GroupNotEmptyException'

/** Rejects groups that are not empty share groups. */
export async function deleteShareGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const found = await findGroups(admin, 'share')
  const states = new Map(found.map(({ groupId, state }) => [groupId, stateName(state)]))
  const ids = options.has('all-groups') ? [...states.keys()] : [...new Set(options.values('group'))]
  const outcomes = await Promise.all(
    ids.map(async (id) => {
      const problem = checkDeletable(id, states.get(id) ?? null)
      if (problem !== null) return [id, problem] as const
      const call = 'deleteShareGroups(api=FIND_COORDINATOR)'
      const error = await failureOf(withCallName(call, admin.groups.delete(id)))
      return [id, error && causeText(error)] as const
    }),
  )
  printDeletion('share', new Map(outcomes), io)
}

function checkDeletable(groupId: string, state: string | null): string | null {
  if (state === null) {
    return `${NOT_FOUND}: Group '${groupId}' is not a share group.`
  }
  if (state === 'Dead') {
    return `java.lang.IllegalStateException: Share group '${groupId}' group state is DEAD.`
  }
  return state === 'Empty' ? null : `${NOT_EMPTY}: Share group '${groupId}' is not EMPTY.`
}

export async function deleteShareOffsets(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const topics = [...new Set(options.values('topic'))].sort()
  const outcomes = new Map<string, string>()
  try {
    const call = 'deleteShareGroupOffsets(api=FIND_COORDINATOR)'
    const deletion = admin.shareGroups.deleteOffsets(options.value('group') ?? '', topics)
    for (const [topic, error] of await withCallName(call, deletion))
      if (error !== null) outcomes.set(topic, `Error: ${error.message}`)
  } catch (error) {
    if (!isFromCluster(error)) throw error
    const isExpected = GROUP_ERRORS.has(error.code)
    printGroupError(
      isExpected ? error.message : `Encounter some unknown error: ${causeText(error)}`,
      io,
    )
    for (const topic of topics) outcomes.set(topic, `Error: ${error.message}`)
  }
  const lines = table(topics, [
    { title: 'TOPIC', minWidth: 15, cell: (topic) => topic },
    { title: 'STATUS', cell: (topic) => outcomes.get(topic) ?? 'Successful' },
  ])
  printTable(lines, io)
}
