import { re2Problem } from '../../src/base/patterns/re2.ts'
import {
  checkConsumerGroupOptions,
  CONSUMER_GROUP_OPTIONS,
} from '../consumer-groups/consumer-group-options.ts'
import { deleteGroups, deleteOffsets } from '../consumer-groups/delete-groups.ts'
import { describeGroups } from '../consumer-groups/describe-groups.ts'
import { listGroups } from '../consumer-groups/list-groups.ts'
import { resetOffsets } from '../consumer-groups/reset-offsets.ts'
import { groupAction } from '../groups/group-action.ts'
import type { PlainTool } from '../kafka-tool.ts'

const ACTIONS = {
  list: listGroups,
  describe: describeGroups,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': deleteOffsets,
}

export const consumerGroupsTool: PlainTool = {
  name: 'consumer-groups',
  summary: 'Manage consumer groups and their offsets (kafka-consumer-groups.sh).',
  about: 'This tool helps to list, describe, delete and manage the offsets of consumer groups.',
  options: CONSUMER_GROUP_OPTIONS,
  run: async (options, io) => {
    checkConsumerGroupOptions(options, io)
    const pattern = options.value('validate-regex')
    if (pattern === null) return groupAction('consumer', options, io, ACTIONS)
    const problem = re2Problem(pattern)
    const verdict = problem === null ? 'valid' : `invalid: ${problem}`
    io.out(`The regular expression \`${pattern}\` is ${verdict}.`)
    return 0
  },
}
