import { Option, type Command } from 'commander'
import { logFormatOption, logLevelOption } from '../log-flags.ts'
import { addMetricsOptions } from './worker-metrics.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import { daemonMessage, isDaemonFlag } from '../daemon-flag.ts'
import { printError } from '../print-problem.ts'

/** Adds the logging and metrics flags of a command that runs workers. It reports unknown flags itself. */
export function addWorkerOptions(command: Command): Command {
  command.addOption(logLevelOption('info')).addOption(logFormatOption()).allowUnknownOption()
  return addMetricsOptions(command)
}

export interface StrictFlags {
  readonly strict?: boolean
}

export function strictOption(): Option {
  return new Option(
    '--strict',
    'make bundled plugins ignore, reject or fail on whatever the Java plugins do',
  )
}

const OPTIONS = ['--log-level', '--log-format', '--help']

/** `own` describes a command that takes another file or has more options than a Connect worker. */
export function unknownOptionMessage(
  command: string,
  option: string,
  own: { readonly file?: string; readonly options?: readonly string[] } = {},
): string {
  const { file = 'worker.properties', options = [] } = own
  if (isDaemonFlag(option)) return daemonMessage(`${command} ${file}`)
  const hint = didYouMean(option.split('=')[0], [...OPTIONS, ...options])
  return `unknown option "${option}"${hint}`
}

/** Prints the problem, if any, and the usage line. The exit code is 1, as in Kafka's scripts. */
export function rejectUsage(problem: string | null, usage: string): void {
  if (problem !== null) printError(problem)
  process.stderr.write(`${usage}\n`)
  process.exitCode = 1
}
