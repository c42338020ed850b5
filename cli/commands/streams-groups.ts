import type { Admin } from '../../src/client/index.ts'
import { groupAction } from '../groups/group-action.ts'
import { groupsOfType, listWithStates } from '../groups/find-groups.ts'
import type { PlainTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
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

export const streamsGroupsTool: PlainTool = {
  name: 'streams-groups',
  summary: 'Manage streams groups, their offsets and internal topics (kafka-streams-groups.sh).',
  about: 'This tool helps to list, describe, reset and delete streams groups.',
  options: STREAMS_GROUP_OPTIONS,
  run: (options, io) => {
    checkStreamsGroupOptions(options)
    return groupAction('streams', options, io, async (admin) => {
      await act(admin, options, io)
      return 0
    })
  },
}

function act(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  if (options.has('list'))
    return listWithStates(() => groupsOfType(admin, 'Streams'), STATES, options, io)
  if (options.has('describe')) return describeStreamsGroups(admin, options, io)
  if (options.has('reset-offsets')) return resetStreamsOffsets(admin, options, io)
  if (options.has('delete')) return deleteStreamsGroups(admin, options, io)
  return deleteStreamsOffsets(admin, options, io)
}
