import { groupAction } from '../groups/group-action.ts'
import { listWithStates } from '../groups/find-groups.ts'
import type { PlainTool } from '../kafka-tool.ts'
import { deleteShareGroups, deleteShareOffsets } from '../share-groups/delete-share-groups.ts'
import { describeShareGroups } from '../share-groups/describe-share-groups.ts'
import { resetShareOffsets } from '../share-groups/reset-share-offsets.ts'
import { checkShareGroupOptions, SHARE_GROUP_OPTIONS } from '../share-groups/share-group-options.ts'

const STATES = ['Dead', 'Empty', 'Stable']
const ACTIONS = {
  list: listWithStates('share', STATES),
  describe: describeShareGroups,
  delete: deleteShareGroups,
  'reset-offsets': resetShareOffsets,
  'delete-offsets': deleteShareOffsets,
}

export const shareGroupsTool: PlainTool = {
  name: 'share-groups',
  summary: 'Manage share groups and their offsets (kafka-share-groups.sh).',
  about: 'This tool helps to list, describe, delete and manage the offsets of share groups.',
  options: SHARE_GROUP_OPTIONS,
  run: (options, io) => {
    checkShareGroupOptions(options)
    return groupAction('share', options, io, ACTIONS)
  },
}
