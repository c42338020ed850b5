import { Command } from 'commander'
import { KafketteError, TimeoutError } from '../src/base/errors.ts'
import type { Admin } from '../src/client/index.ts'
import { VERSION } from './environment.ts'
import { optionHelp } from './options/option-help.ts'
import { flag, parseOptions, type OptionSpec, type ParsedOptions } from './options/option-parser.ts'
import { openAdmin, useAdmin, type ToolConnection } from './tool-admin.ts'
import { executionMessage, OptionError, UsageError } from './tool-errors.ts'

/** Each call writes one line. */
export interface ToolIo {
  readonly out: (line: string) => void
  readonly err: (line: string) => void
  /** Sees the failed sends, which do not change the console producer's exit code. */
  readonly onSendError?: (error: unknown) => void
}

interface ToolDefinition {
  readonly name: string
  /** The tool's line in `kafkette --help-all`. */
  readonly summary: string
  /** The first line of the tool's help, which matches Kafka's. */
  readonly about: string
  /** Replaces `about` when the tool is run without arguments. */
  readonly aboutWithoutArguments?: string
  readonly options: readonly OptionSpec[]
  /** Some of Kafka's tools print their help after an option error. */
  readonly isHelpAfterWrongOption?: boolean
  /** Others print it for an unknown option or a missing value, but not for an invalid value. */
  readonly isHelpAfterSyntaxError?: boolean
  /** Converts a deprecated command line syntax to options, before they are parsed. */
  readonly rewriteArguments?: (args: readonly string[], io: ToolIo) => readonly string[]
}

/** A tool that creates its own clients, or needs none. */
export interface PlainTool extends ToolDefinition {
  /** Returns the exit code. A `UsageError` is printed with the help. */
  readonly run: (options: ParsedOptions, io: ToolIo) => Promise<number>
}

/** A tool that works through an admin client. */
export interface KafkaTool extends ToolDefinition {
  /** Validates the options before connecting. */
  readonly check: (options: ParsedOptions, io: ToolIo) => void
  readonly connection: (options: ParsedOptions) => ToolConnection
  readonly run: (admin: Admin, options: ParsedOptions, io: ToolIo) => Promise<void>
  /** Prints a failure. By default, its message goes to standard error. */
  readonly report?: (error: Error, phase: ToolPhase, io: ToolIo, args: readonly string[]) => void
}

/** The `options` phase covers parsing the command line and creating the client. */
export type ToolPhase = 'options' | 'action'

const COMMON = [
  flag('help', 'Show this help.'),
  flag('version', 'Show the version.'),
] as const satisfies readonly OptionSpec[]

const FAILED = 1

/** Adapts a tool to Commander. `toolOptions` lists its flags for shell completion. */
export class ToolCommand extends Command {
  readonly toolOptions: readonly string[]
  /** Returns the exit code. */
  readonly run: (args: readonly string[], io: ToolIo) => Promise<number>
  /** The help of the subcommands that the tool parses itself, for the CLI reference. */
  readonly subcommandHelp: Map<string, () => string> = new Map()
  readonly #help: (() => string) | null

  constructor(
    name: string,
    summary: string,
    toolOptions: readonly string[],
    run: (args: readonly string[], io: ToolIo) => Promise<number>,
    help: (() => string) | null = null,
  ) {
    super(name)
    this.toolOptions = toolOptions
    this.run = run
    this.#help = help
    // Kafka's tools have their own option syntax and exit codes, so pass all arguments through.
    this.description(summary)
      .argument('[args...]')
      .allowUnknownOption()
      .passThroughOptions()
      .helpOption(false)
      .action(async (args: readonly string[]) => {
        process.exitCode = await run(args, STANDARD_IO)
      })
  }

  /** The output of `kafkette help NAME`. */
  override helpInformation(): string {
    return this.#help === null ? super.helpInformation() : `${this.#help()}\n`
  }
}

const STANDARD_IO: ToolIo = {
  out: (line) => {
    process.stdout.write(`${line}\n`)
  },
  err: (line) => {
    process.stderr.write(`${line}\n`)
  },
}

export function toolCommand(tool: KafkaTool | PlainTool): ToolCommand {
  const run = (args: readonly string[], io: ToolIo): Promise<number> =>
    'connection' in tool ? runTool(tool, args, io) : runPlainTool(tool, args, io)
  const specs = [...tool.options, ...COMMON]
  const names = specs.map(({ name }) => `--${name}`)
  const help = (): string => `${tool.about}\n${optionHelp(specs)}`
  return new ToolCommand(tool.name, tool.summary, names, run, help)
}

/** Returns the exit code, which is 0 or 1 as in Kafka's tools. */
export function runTool(tool: KafkaTool, args: readonly string[], io: ToolIo): Promise<number> {
  let phase: ToolPhase = 'options'
  const run = async (options: ParsedOptions): Promise<number> => {
    tool.check(options, io)
    const connection = tool.connection(options)
    const admin = await openAdmin(connection, io.err)
    phase = 'action'
    await useAdmin(admin, connection, () => tool.run(admin, options, io))
    return 0
  }
  const report = tool.report ?? reportOnStderr
  return execute({ ...tool, run }, args, io, (error) => report(error, phase, io, args))
}

export function runPlainTool(
  tool: PlainTool,
  args: readonly string[],
  io: ToolIo,
): Promise<number> {
  return execute(tool, args, io, (error) => reportOnStderr(error, 'action', io))
}

async function execute(
  tool: PlainTool,
  args: readonly string[],
  io: ToolIo,
  report: (error: Error) => void,
): Promise<number> {
  const specs = [...tool.options, ...COMMON]
  let isParsed = false
  try {
    if (args.length === 0) throw new UsageError(tool.aboutWithoutArguments ?? tool.about)
    const options = parseOptions(specs, tool.rewriteArguments?.(args, io) ?? args)
    isParsed = true
    // Kafka's tools treat --help as a usage error: they print to standard error and exit with 1.
    if (options.has('help')) throw new UsageError(tool.about)
    if (options.has('version')) {
      io.out(VERSION)
      return 0
    }
    return await tool.run(options, io)
  } catch (error) {
    const isWrongOption =
      error instanceof OptionError &&
      (tool.isHelpAfterWrongOption === true || (tool.isHelpAfterSyntaxError === true && !isParsed))
    if (error instanceof UsageError || isWrongOption) {
      io.err(error.message)
      if (isWrongOption) explain(error, io)
      io.err(optionHelp(specs))
      return FAILED
    }
    if (!(error instanceof KafketteError)) throw error
    report(error)
    explain(error, io)
    return FAILED
  }
}

function reportOnStderr(error: Error, _phase: ToolPhase, io: ToolIo): void {
  io.err(executionMessage(error))
}

/** Prints a spelling hint, or the cause that Kafka's client would have logged. */
export function explain(error: Error, io: ToolIo): void {
  if (error instanceof OptionError && error.hint !== null) io.err(error.hint)
  const { cause } = error
  const why = cause instanceof TimeoutError ? (cause.cause ?? cause) : cause
  if (why instanceof KafketteError) io.err(`Caused by: ${why.message}`)
}
