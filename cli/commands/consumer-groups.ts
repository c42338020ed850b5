import { re2Problem } from '../../src/base/patterns/re2.ts'
import type { Admin } from '../../src/client/index.ts'
import {
  checkConsumerGroupOptions,
  CONSUMER_GROUP_OPTIONS,
} from '../consumer-groups/consumer-group-options.ts'
import { deleteGroups, deleteOffsets } from '../consumer-groups/delete-groups.ts'
import { describeGroups } from '../consumer-groups/describe-groups.ts'
import { listGroups } from '../consumer-groups/list-groups.ts'
import { resetOffsets } from '../consumer-groups/reset-offsets.ts'
import { groupAction } from '../groups/group-action.ts'
import type { PlainTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'

export const consumerGroupsTool: PlainTool = {
  name: 'consumer-groups',
  summary: 'Manage consumer groups and their offsets (kafka-consumer-groups.sh).',
  about:
    'This tool helps to list all consumer groups, describe a consumer group, delete consumer group info, or reset ' +
    'consumer group offsets.',
  options: CONSUMER_GROUP_OPTIONS,
  run: async (options, io) => {
    checkConsumerGroupOptions(options, io)
    const pattern = options.value('validate-regex')
    if (pattern === null) {
      return groupAction('consumer', options, io, (admin) => act(admin, options, io))
    }
    const problem = re2Problem(pattern)
    const verdict = problem === null ? 'valid' : `invalid: ${problem}`
    io.out(`The regular expression \`${pattern}\` is ${verdict}.`)
    return 0
  },
}

async function act(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<number> {
  if (options.has('list')) await listGroups(admin, options, io)
  else if (options.has('describe')) await describeGroups(admin, options, io)
  else if (options.has('delete')) await deleteGroups(admin, options, io)
  else if (options.has('reset-offsets')) await resetOffsets(admin, options, io)
  else await deleteOffsets(admin, options, io)
  return 0
}
