import { Command } from 'commander'
import {
  readPropertiesFile,
  startDistributed,
  type DistributedPhase,
  type DistributedWorker,
} from '../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../connect/rest/index.ts'
import { bundle } from '../../connectors/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { logUncaughtErrors, runUntilStopped } from '../connect/worker-process.ts'
import { addWorkerOptions, unknownOptionMessage } from '../connect/worker-options.ts'
import { WorkerMetricsServer } from '../connect/worker-metrics.ts'
import { workerLogging, workerPorts } from '../connect/worker-output.ts'
import type { LogFlags } from '../log-flags.ts'
import type { MetricsFlags } from '../metrics-flags.ts'
import { printError } from '../print-problem.ts'
import { listenForShutdown, type StopRequest } from '../shutdown.ts'
import { Redactor } from '../../src/base/redaction.ts'

/** The exit codes of Kafka's connect-distributed.sh. */
const USAGE = 1
const GROUP_FAILED = 1
const STARTUP_FAILED = 2

const USAGE_TEXT = 'usage: kafkette connect-distributed worker.properties'

export function connectDistributedCommand(): Command {
  const command = new Command('connect-distributed')
    .description('Run a Kafka Connect worker in distributed mode.')
    .argument('[files...]', 'worker.properties')
  return addWorkerOptions(command).addHelpText('after', EXAMPLES).action(run)
}

const EXAMPLES = `
Example:
  kafkette connect-distributed connect-distributed.properties
  curl -X PUT -H 'Content-Type: application/json' localhost:8083/connectors/lines/config \\
    -d '{"connector.class": "FileStreamSource", "file": "lines.txt", "topic": "lines"}'

Workers with the same group.id, including Java workers, share connectors and tasks.

Exit codes: 0 clean shutdown, 1 usage error or unusable internal topics, 2 worker failed to start.`

async function run(files: readonly string[], flags: LogFlags & MetricsFlags): Promise<void> {
  const option = files.find((file) => file.startsWith('-'))
  const [workerFile] = files
  if (option !== undefined || workerFile === undefined) {
    if (option !== undefined) printError(unknownOptionMessage('connect-distributed', option))
    process.stderr.write(`${USAGE_TEXT}\n`)
    process.exitCode = USAGE
    return
  }
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  const metrics = new WorkerMetricsServer()
  const worker = await startOrExplain(workerFile, flags, metrics, stop, redactor)
  if (worker === null) return
  metrics.attach(worker.herder)
  await runUntilStopped(worker, `REST API at ${worker.url}  ${metrics.readyText}`, stop.requested)
}

/** Prints the error and returns null if the worker fails to start. */
async function startOrExplain(
  workerFile: string,
  flags: LogFlags & MetricsFlags,
  metrics: WorkerMetricsServer,
  stop: StopRequest,
  redactor: Redactor,
): Promise<DistributedWorker | null> {
  let phase: DistributedPhase = 'worker'
  let isReady = false
  // A signal during startup exits immediately.
  void stop.requested.then(() => (isReady ? undefined : process.exit()))
  try {
    const workerProperties = readPropertiesFile(workerFile)
    await metrics.listen(flags)
    const worker = await startDistributed({
      workerProperties,
      ports: workerPorts(flags),
      rest: new RestServer(),
      bundled: bundle,
      redactor,
      client: new HttpInterWorkerClient(workerProperties),
      ...workerLogging(flags),
      onPhase: (reached) => {
        phase = reached
      },
    })
    isReady = true
    return worker
  } catch (error) {
    await metrics.close()
    if (!(error instanceof KafketteError)) throw error
    printError(error.message)
    stop.release()
    process.exitCode = (phase as DistributedPhase) === 'worker' ? STARTUP_FAILED : GROUP_FAILED
    return null
  }
}
