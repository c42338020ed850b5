import { KafketteError } from '../src/base/errors.ts'
import { explain, ToolCommand, type ToolIo } from './kafka-tool.ts'
import {
  ArgumentError,
  argumentWords,
  commandHelp,
  HelpRequested,
  parseArguments,
  toolHelp,
  type ArgumentTool,
  type ParsedArguments,
} from './options/argument-parser.ts'
import type { ToolConnection } from './tool-admin.ts'
import { executionMessage } from './tool-errors.ts'

const FAILED = 1

export function argumentToolCommand(
  tool: ArgumentTool,
  summary: string,
  run: (args: readonly string[], io: ToolIo) => Promise<number>,
): ToolCommand {
  const command = new ToolCommand(tool.name, summary, argumentWords(tool), run, () =>
    toolHelp(tool),
  )
  for (const each of tool.subcommands) {
    command.subcommandHelp.set(each.name, () => commandHelp(tool, each))
  }
  return command
}

/**
 * Runs a tool with argparse4j syntax and returns its exit code. `helpCode` is the exit code of
 * `--help`, which is 1 in some of Kafka's tools. `describe` replaces argparse4j's text for an
 * invalid command line.
 */
export async function runArgumentTool(
  tool: ArgumentTool,
  args: readonly string[],
  io: ToolIo,
  action: (parsed: ParsedArguments) => Promise<void>,
  helpCode: 0 | 1,
  describe = ({ usage, message }: ArgumentError): readonly string[] => [
    usage,
    `kafkette ${tool.name}: error: ${message}`,
  ],
): Promise<number> {
  try {
    await action(parseArguments(tool, args))
    return 0
  } catch (error) {
    if (error instanceof HelpRequested) {
      io.out(error.message)
      return helpCode
    }
    if (!(error instanceof KafketteError)) throw error
    if (error instanceof ArgumentError) {
      for (const line of describe(error)) io.err(line)
      if (error.hint !== null) io.err(error.hint)
    } else {
      io.err(executionMessage(error))
      explain(error, io)
    }
    return FAILED
  }
}

export function connectionOf(
  { values }: ParsedArguments,
  properties: ToolConnection['properties'],
): ToolConnection {
  const servers = textOf(values, 'bootstrap-server')
  const controllers = textOf(values, 'bootstrap-controller')
  return controllers === null
    ? { to: 'brokers', servers: servers ?? '', properties }
    : { to: 'controllers', servers: controllers, properties }
}

export function textOf(values: ParsedArguments['values'], name: string): string | null {
  const value = values.get(name)
  return typeof value === 'string' ? value : null
}
