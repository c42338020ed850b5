import type { Admin } from '../../src/client/index.ts'
import { columns, widthOf } from '../columns.ts'
import { printGroupError } from '../groups/group-action.ts'
import { stateName } from '../groups/group-names.ts'
import { printDeletion } from '../groups/group-output.ts'
import type { ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { causeText, isFromCluster, withCallName } from '../tool-errors.ts'
import { groupsOfType } from '../groups/find-groups.ts'

const NOT_EMPTY = 'org.apache.kafka.common.errors.GroupNotEmptyException'
const EXPECTED = new Set([
  'INVALID_GROUP_ID',
  'GROUP_ID_NOT_FOUND',
  'GROUP_AUTHORIZATION_FAILED',
  'NON_EMPTY_GROUP',
])

/** Rejects groups that are not empty share groups. */
export async function deleteShareGroups(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const found = await groupsOfType(admin, 'Share')
  const states = new Map(found.map(({ groupId, state }) => [groupId, stateName(state)]))
  const ids = options.has('all-groups') ? [...states.keys()] : [...new Set(options.values('group'))]
  const outcomes = await Promise.all(
    ids.map(async (id) => {
      const problem = checkDeletable(id, states.get(id) ?? null)
      return [id, problem ?? (await failureOf(admin, id))] as const
    }),
  )
  printDeletion('share', new Map(outcomes), io)
}

function checkDeletable(groupId: string, state: string | null): string | null {
  if (state === null) {
    return `java.lang.IllegalArgumentException: Group '${groupId}' is not a share group.`
  }
  if (state === 'Dead') {
    return `java.lang.IllegalStateException: Share group '${groupId}' group state is DEAD.`
  }
  return state === 'Empty' ? null : `${NOT_EMPTY}: Share group '${groupId}' is not EMPTY.`
}

async function failureOf(admin: Admin, groupId: string): Promise<string | null> {
  try {
    await withCallName('deleteShareGroups(api=FIND_COORDINATOR)', admin.groups.delete(groupId))
    return null
  } catch (error) {
    if (isFromCluster(error)) return causeText(error)
    throw error
  }
}

export async function deleteShareOffsets(
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
): Promise<void> {
  const topics = [...new Set(options.values('topic'))].sort()
  const outcomes = new Map<string, string | null>()
  try {
    const call = 'deleteShareGroupOffsets(api=FIND_COORDINATOR)'
    const deletion = admin.shareGroups.deleteOffsets(options.value('group') ?? '', topics)
    for (const [topic, error] of await withCallName(call, deletion))
      outcomes.set(topic, error?.message ?? null)
  } catch (error) {
    if (!isFromCluster(error)) throw error
    const isExpected = EXPECTED.has(error.code)
    printGroupError(
      isExpected ? error.message : `Encounter some unknown error: ${causeText(error)}`,
      io,
    )
    for (const topic of topics) outcomes.set(topic, error.message)
  }
  const widths = [widthOf(15, topics)]
  io.out('')
  io.out(columns(widths, ['TOPIC', 'STATUS']))
  for (const topic of topics) {
    const problem = outcomes.get(topic) ?? null
    io.out(columns(widths, [topic, problem === null ? 'Successful' : `Error: ${problem}`]))
  }
}
