import type { Admin } from '../../src/client/index.ts'
import { groupAction } from '../groups/group-action.ts'
import { groupsOfType, listWithStates } from '../groups/find-groups.ts'
import type { PlainTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { deleteShareGroups, deleteShareOffsets } from '../share-groups/delete-share-groups.ts'
import { describeShareGroups } from '../share-groups/describe-share-groups.ts'
import { resetShareOffsets } from '../share-groups/reset-share-offsets.ts'
import { checkShareGroupOptions, SHARE_GROUP_OPTIONS } from '../share-groups/share-group-options.ts'

const STATES = ['Dead', 'Empty', 'Stable']

export const shareGroupsTool: PlainTool = {
  name: 'share-groups',
  summary: 'Manage share groups and their offsets (kafka-share-groups.sh).',
  about: 'This tool helps to list, describe, reset and delete share groups.',
  options: SHARE_GROUP_OPTIONS,
  run: (options, io) => {
    checkShareGroupOptions(options)
    return groupAction('share', options, io, (admin) => act(admin, options, io))
  },
}

async function act(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<number> {
  if (options.has('reset-offsets')) return resetShareOffsets(admin, options, io)
  if (options.has('list'))
    await listWithStates(() => groupsOfType(admin, 'Share'), STATES, options, io)
  else if (options.has('describe')) await describeShareGroups(admin, options, io)
  else if (options.has('delete')) await deleteShareGroups(admin, options, io)
  else await deleteShareOffsets(admin, options, io)
  return 0
}
