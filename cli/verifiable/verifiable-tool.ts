// The parts that Kafka's verifiable clients share. They print one JSON event on each line.
import type { Properties } from '../../src/client/index.ts'
import { wallClockMs } from '../../src/real/system-timers.ts'
import { argumentToolCommand, runArgumentTool, textOf } from '../argument-tool.ts'
import { readProperties } from '../command-config.ts'
import { withoutJavaOnly } from '../console/client-settings.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import {
  argument,
  ArgumentError,
  toolHelp,
  usageOf,
  type ArgumentSpec,
  type ArgumentTool,
  type ParsedArguments,
} from '../options/argument-parser.ts'
import { INTERRUPTED } from '../shutdown.ts'
import { toolHost } from '../tool-host.ts'

export const BOOTSTRAP_SERVER: ArgumentSpec = argument(
  '--bootstrap-server',
  'String',
  'host:port of one or more brokers.',
)

export interface VerifiableRun {
  readonly values: ParsedArguments['values']
  readonly io: ToolIo
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly signal: AbortSignal
}

export function verifiableCommand(
  tool: ArgumentTool,
  summary: string,
  action: (run: VerifiableRun) => Promise<void>,
): ToolCommand {
  return argumentToolCommand(tool, summary, async (args, io) => {
    if (args.length === 0) {
      io.out(toolHelp(tool))
      return 0
    }

    const { signal, release } = toolHost().listenForShutdown()
    try {
      const run = ({ values }: ParsedArguments): Promise<void> => action({ values, io, signal })
      const code = await runArgumentTool(tool, args, io, run, 1)
      return signal.aborted ? INTERRUPTED : code
    } finally {
      release()
    }
  })
}

export function printEvent(io: ToolIo, name: string, fields: object = {}): void {
  io.out(JSON.stringify({ timestamp: wallClockMs(), name, ...fields }))
}

/** Reads the file of `--command-config`, or of the deprecated option `oldName`. */
export function readConfigFile(
  tool: ArgumentTool,
  oldName: string,
  { values, io }: VerifiableRun,
): Properties {
  if (values.has(oldName)) {
    if (values.has('command-config')) {
      const problem = `Options --${oldName} and --command-config are mutually exclusive.`
      throw new ArgumentError(problem, usageOf(tool, null))
    }
    io.out(
      `Option --${oldName} has been deprecated and will be removed in a future version. Use --command-config instead.`,
    )
  }

  const file = textOf(values, 'command-config') ?? textOf(values, oldName)
  return file === null ? {} : withoutJavaOnly(readProperties(file))
}

/** A negative value, which is the default, means no limit. */
export function limitOf({ values }: VerifiableRun, name: string): number {
  const limit = Number(values.get(name) ?? -1)
  return limit < 0 ? Infinity : limit
}
