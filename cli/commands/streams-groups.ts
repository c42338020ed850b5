import { groupAction } from '../groups/group-action.ts'
import { listWithStates } from '../groups/find-groups.ts'
import type { PlainTool } from '../kafka-tool.ts'
import {
  deleteStreamsGroups,
  deleteStreamsOffsets,
} from '../streams-groups/delete-streams-groups.ts'
import { describeStreamsGroups } from '../streams-groups/describe-streams-groups.ts'
import { resetStreamsOffsets } from '../streams-groups/reset-streams-offsets.ts'
import {
  checkStreamsGroupOptions,
  STREAMS_GROUP_OPTIONS,
} from '../streams-groups/streams-group-options.ts'

const STATES = ['Assigning', 'Dead', 'Empty', 'NotReady', 'Reconciling', 'Stable']
const ACTIONS = {
  list: listWithStates('streams', STATES),
  describe: describeStreamsGroups,
  delete: deleteStreamsGroups,
  'reset-offsets': resetStreamsOffsets,
  'delete-offsets': deleteStreamsOffsets,
}

export const streamsGroupsTool: PlainTool = {
  name: 'streams-groups',
  summary: 'Manage streams groups, their offsets and internal topics (kafka-streams-groups.sh).',
  about: 'This tool helps to list, describe, delete and manage the offsets of streams groups.',
  options: STREAMS_GROUP_OPTIONS,
  run: (options, io) => {
    checkStreamsGroupOptions(options)
    return groupAction('streams', options, io, ACTIONS)
  },
}
