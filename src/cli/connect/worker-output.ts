import type { WorkerEvent } from '../../../connect/index.ts'
import { toLoggerLevel } from '../../fixture/logging/log-options.ts'
import { LogWriter } from '../../fixture/logging/log-writer.ts'
import type { LogFlags } from '../log-flags.ts'
import { printError, printWarning } from '../print-problem.ts'

/** The logging options of a worker. The worker's own loggers filter its events. */
export function workerLogging({ logLevel = 'info', logFormat }: LogFlags): {
  readonly logLevel: ReturnType<typeof toLoggerLevel>
  readonly onEvent: (event: WorkerEvent) => void
} {
  const writer = new LogWriter('json')
  const writeJson = (event: WorkerEvent): void => writer.writeWorkerEvent(event, 'connect')
  return { logLevel: toLoggerLevel(logLevel), onEvent: logFormat === 'json' ? writeJson : print }
}

function print({ level, message }: WorkerEvent): void {
  if (level === 'info') process.stdout.write(`${message}\n`)
  else if (level === 'warn') printWarning(message)
  else if (level === 'error') printError(message)
  else process.stderr.write(`${level}: ${message}\n`)
}
