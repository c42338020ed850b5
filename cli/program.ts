import { Command, CommanderError } from 'commander'
import { KafketteError, messageOf } from '../src/base/errors.ts'
import { COMMANDS } from './commands.ts'
import { VERSION } from './environment.ts'

/** Exit codes: 0 done, 1 something failed, 2 the command line was wrong. Kafka's own tools have Kafka's codes. */
const FAILED = 1
const USAGE = 2

/** Carries out one command line; the exit code is left in `process.exitCode`. */
export async function run(argv: readonly string[]): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', ignoreClosedPipe)
  const program = new Command('kafkette')
    .description('A small Kafka in TypeScript: a real cluster and a Connect worker without a JVM.')
    .version(VERSION, '-V, --version')
    .showSuggestionAfterError(true)
    .showHelpAfterError('(run with --help for the options)')
    .exitOverride()
    .enablePositionalOptions()
  const [, , wanted = ''] = argv
  for (const [group, commands] of Object.entries(COMMANDS)) {
    for (const [name, load] of Object.entries(commands)) {
      if (isNeeded(name, wanted)) program.addCommand((await load()).helpGroup(group))
    }
  }
  for (const command of program.commands) command.exitOverride().copyInheritedSettings(program)
  try {
    await program.parseAsync(withoutUnknownHelp(argv))
  } catch (error) {
    process.exitCode = report(error)
  }
}

/** What is no command, such as `--help` or a typo, is answered with all of them; so are scripts for the shell. */
function isNeeded(name: string, wanted: string): boolean {
  if (wanted === '--version' || wanted === '-V') return false
  return !isCommand(wanted) || wanted === 'completion' || name === wanted
}

function isCommand(name: string): boolean {
  return Object.values(COMMANDS).some((commands) => Object.hasOwn(commands, name))
}

/** Commander suggests a command for `kafkette topcs`, but not for `kafkette help topcs`. */
function withoutUnknownHelp(argv: readonly string[]): readonly string[] {
  const [, , first, name] = argv
  return first === 'help' && name !== undefined && !isCommand(name) ? argv.toSpliced(2, 1) : argv
}

/** Behind `| head` nobody reads the rest, and that is no mistake. */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE') throw error
}

/** One line for the user's mistakes and the world's; a stack only for our own. */
function report(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : USAGE
  if (error instanceof KafketteError) {
    process.stderr.write(`kafkette: ${error.message}\n`)
    return error.code === 'CONFIG' ? USAGE : FAILED
  }
  const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error)
  process.stderr.write(`kafkette: unexpected error, please report it\n${text}\n`)
  return FAILED
}
