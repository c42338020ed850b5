import type { WorkerEvent } from '../../connect/index.ts'
import { LOG_LEVELS, toLoggerLevel } from '../../src/base/log-options.ts'
import { LogWriter } from '../../src/real/log-writer.ts'
import type { ClientPorts } from '../../src/client/index.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { unreachableBrokerWarnings } from '../connection-warnings.ts'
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

/** The ports of a worker. They log why its clients keep reconnecting, as worded by `reword`. */
export function workerPorts(
  flags: LogFlags,
  reword: (message: string, address?: string) => string = (message) => message,
): ClientPorts {
  const { onEvent } = workerLogging(flags)
  const isEnabled = LOG_LEVELS.indexOf(flags.logLevel ?? 'info') <= LOG_LEVELS.indexOf('warn')
  const events = unreachableBrokerWarnings((problem, address) => {
    const message = reword(problem, address)
    if (isEnabled) onEvent({ kind: 'warning', level: 'warn', connector: null, task: null, message })
  })
  return { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom(), events }
}

function print({ level, message }: WorkerEvent): void {
  if (level === 'info') process.stdout.write(`${message}\n`)
  else if (level === 'warn') printWarning(message)
  else if (level === 'error') printError(message)
  else process.stderr.write(`${level}: ${message}\n`)
}
