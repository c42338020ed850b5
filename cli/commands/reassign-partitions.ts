import type { Admin } from '../../src/client/index.ts'
import { nodesOf } from '../command-config.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import {
  cancelReassignment,
  executeReassignment,
  listReassignments,
  proposeReassignment,
  verifyReassignment,
} from '../reassign/reassign-actions.ts'
import { checkReassignOptions, REASSIGN_OPTIONS } from '../reassign/reassign-options.ts'
import { executionMessage, OptionError, ToolError } from '../tool-errors.ts'

export const reassignPartitionsTool: KafkaTool = {
  name: 'reassign-partitions',
  summary: 'Move replicas between brokers and directories (kafka-reassign-partitions.sh).',
  about: 'This tool helps to move topic partitions between replicas.',
  options: REASSIGN_OPTIONS,
  check: checkReassignOptions,
  connection: nodesOf,
  run,
  // Kafka's tool prints option errors on standard error and all others on standard output.
  report: (error, phase, io) => {
    const isTerse = error instanceof ToolError && error.javaClass.endsWith('TerseException')
    if (phase === 'options' && error instanceof OptionError) io.err(error.message)
    else if (isTerse) io.out(error.message)
    else io.out(`Error: ${executionMessage(error)}`)
  },
}

async function run(admin: Admin, options: ParsedOptions, io: ToolIo): Promise<void> {
  if (options.has('verify')) await verifyReassignment(admin, options, io)
  else if (options.has('generate')) await proposeReassignment(admin, options, io)
  else if (options.has('execute')) await executeReassignment(admin, options, io)
  else if (options.has('cancel')) await cancelReassignment(admin, options, io)
  else await listReassignments(admin, io)
}
