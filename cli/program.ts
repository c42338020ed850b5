import { CommanderError, type Command } from 'commander'
import { KafketteError, messageOf } from '../src/base/errors.ts'
import { adaptToCaller } from './caller.ts'
import { COMMANDS } from './commands.ts'
import { VERSION } from './environment.ts'
import { BriefHelpCommand } from './help/brief-help-command.ts'
import { programHelp } from './help/brief-help.ts'
import { resolveScript } from './kafka-scripts.ts'
import { HIDDEN, redactText } from '../src/base/redaction.ts'
import { checkOutputFlags } from './output-option.ts'

/** Commands that mirror Kafka's tools use Kafka's exit codes instead of these. */
const FAILED = 1
const USAGE = 2

const RUNS_COMMAND = ['start', 'compose', 'containers', 'chaos', 'init']

const MANUAL = `
Run "kafkette docs" for the manual, or "kafkette docs tutorial" to get started.`

/** Runs this process's own command line. */
export function main(): Promise<void> {
  adaptToCaller()
  return run(process.argv)
}

/** Runs a command line and sets `process.exitCode`. */
export async function run(given: readonly string[]): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', ignoreClosedPipe)

  const argv = withCommandName(given)
  if ('problem' in argv) {
    process.stderr.write(`kafkette: ${redactText(argv.problem)}\n`)
    process.exitCode = USAGE
    return
  }

  const program = await createProgram(argv[2])
  try {
    await program.parseAsync(withoutUnknownHelp(argv))
  } catch (error) {
    process.exitCode = report(error)
    if (process.exitCode === USAGE) explainLostSeparator(program, argv)
  }
}

/** Loads the commands that the first argument needs, or all of them without one. */
export async function createProgram(wanted = ''): Promise<Command> {
  const program = new BriefHelpCommand('kafkette', programHelp)
    .description('An embeddable Kafka in TypeScript: brokers, Connect and CLI tools without a JVM.')
    .version(VERSION, '-V, --version')
    .addHelpText('after', MANUAL)
    .showSuggestionAfterError(true)
    .showHelpAfterError('(run with --help for the options)')
    .exitOverride()
    .enablePositionalOptions()
    .hook('preAction', (_, command) => checkOutputFlags(command))
  for (const [group, commands] of Object.entries(COMMANDS)) {
    for (const [name, load] of Object.entries(commands)) {
      if (isNeeded(name, wanted)) program.addCommand((await load()).helpGroup(group))
    }
  }
  for (const command of program.commands) command.exitOverride().copyInheritedSettings(program)
  redactUsageErrors(program)
  return program
}

/** Only `--help`, an unknown command and shell completion need every command to be loaded. */
function isNeeded(name: string, wanted: string): boolean {
  if (wanted === '--version' || wanted === '-V') return false
  return !isCommand(wanted) || wanted === 'completion' || name === wanted
}

function isCommand(name: string): boolean {
  return Object.values(COMMANDS).some((commands) => Object.hasOwn(commands, name))
}

/** Replaces the name of one of Kafka's scripts with that of the command. */
function withCommandName(argv: readonly string[]): readonly string[] | { problem: string } {
  const at = argv[2] === 'help' ? 3 : 2
  const [name, ...args] = argv.slice(at)
  if (name === undefined || name.startsWith('-') || isCommand(name)) return argv

  const target = resolveScript(name, args)
  return 'problem' in target ? target : [...argv.slice(0, at), target.tool, ...target.args]
}

/** Commander suggests a command for `kafkette topcs`, but not for `kafkette help topcs`. */
function withoutUnknownHelp(argv: readonly string[]): readonly string[] {
  const [, , first, name] = argv
  return first === 'help' && name !== undefined && !isCommand(name) ? argv.toSpliced(2, 1) : argv
}

/** Commander quotes the arguments that it rejects. Subcommands do not inherit this setting. */
function redactUsageErrors(command: Command): void {
  command.configureOutput({
    outputError: (text, write) => write(redactText(hideOptionValue(text))),
  })
  for (const subcommand of command.commands) redactUsageErrors(subcommand)
}

/** Commander quotes all of a misspelled `--user=alice:secret`. */
function hideOptionValue(message: string): string {
  return message.replace(/^(error: unknown option '[^=']*=).*'/s, `$1${HIDDEN}'`)
}

/** In PowerShell, npx is a script, and a script does not receive the first bare `--`. */
function explainLostSeparator(program: Command, argv: readonly string[]): void {
  if (process.platform !== 'win32' || argv.includes('--')) return

  const name = RUNS_COMMAND.find((each) => each === argv[2])
  const [first] = program.commands.find((each) => each.name() === name)?.args ?? []
  if (first === undefined || first.startsWith('-')) return

  process.stderr.write(
    `  hint: PowerShell can drop a bare --, so quote it: npx kafkette ${name} [options] "--" COMMAND\n`,
  )
}

/** A closed pipe, as with `| head`, is not an error. */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error
}

/** Prints one line for an expected error, and a stack trace for a bug. */
function report(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE
  if (error instanceof KafketteError) {
    process.stderr.write(`kafkette: ${error.message}\n`)
    return error.code === 'CONFIG' ? USAGE : FAILED
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error)
  process.stderr.write(`kafkette: unexpected error, please report it\n${redactText(text)}\n`)
  return FAILED
}
