import type { Command } from 'commander'
import { logFormatOption, logLevelOption } from '../log-flags.ts'
import { addMetricsOptions } from './worker-metrics.ts'

/** Adds the logging and metrics flags of a command that runs workers. It reports unknown flags itself. */
export function addWorkerOptions(command: Command): Command {
  command.addOption(logLevelOption('info')).addOption(logFormatOption()).allowUnknownOption()
  return addMetricsOptions(command)
}
