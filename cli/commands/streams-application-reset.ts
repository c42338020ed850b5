import { KafketteError } from '../../src/base/errors.ts'
import { brokersOf } from '../command-config.ts'
import { explain, type PlainTool, type ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { resetApplication } from '../streams-reset/reset-application.ts'
import { checkResetOptions, RESET_OPTIONS } from '../streams-reset/reset-options.ts'
import { withAdmin } from '../tool-admin.ts'
import { executionMessage, ToolError } from '../tool-errors.ts'

export const streamsApplicationResetTool: PlainTool = {
  name: 'streams-application-reset',
  summary: 'Make a Streams application reprocess its input (kafka-streams-application-reset.sh).',
  about:
    'This tool helps to quickly reset an application in order to reprocess its data from scratch.\n' +
    'It resets the offsets of the input topics and deletes the internal topics, but not the output\n' +
    'topics or any local state. Stop every instance first, and preview the changes with --dry-run.',
  options: RESET_OPTIONS,
  isHelpAfterSyntaxError: true,
  run,
}

async function run(options: ParsedOptions, io: ToolIo): Promise<number> {
  checkResetOptions(options, io)
  try {
    const file = options.value('config-file') ?? options.value('command-config')
    const connection = brokersOf(options, file)
    return await withAdmin(connection, io, (admin) => resetApplication(admin, options, io))
  } catch (error) {
    if (!(error instanceof KafketteError)) throw error
    const javaClass = error instanceof ToolError ? `${error.javaClass}: ` : ''
    io.err(`ERROR: ${javaClass}${executionMessage(error)}`)
    explain(error, io)
    return 1
  }
}
