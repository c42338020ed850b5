import { Command } from 'commander'
import {
  readConnectorFile,
  readPropertiesFile,
  startStandalone,
  type StandaloneWorker,
  type StartPhase,
} from '../../connect/index.ts'
import { RestServer } from '../../connect/rest/index.ts'
import { bundle } from '../../connectors/index.ts'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { logUncaughtErrors, runUntilStopped } from '../connect/worker-process.ts'
import { addWorkerOptions, unknownOptionMessage } from '../connect/worker-options.ts'
import { WorkerMetricsServer } from '../connect/worker-metrics.ts'
import { workerLogging, workerPorts } from '../connect/worker-output.ts'
import type { LogFlags } from '../log-flags.ts'
import type { MetricsFlags } from '../metrics-flags.ts'
import { printError } from '../print-problem.ts'
import { listenForShutdown, type StopRequest } from '../shutdown.ts'
import { Redactor } from '../../src/base/redaction.ts'

/** The exit codes of Kafka's connect-standalone.sh. */
const USAGE = 1
const STARTUP_FAILED = 2
const CONNECTORS_FAILED = 3

const USAGE_TEXT =
  'usage: kafkette connect-standalone worker.properties [connector1.properties connector2.json ...]'

export function connectStandaloneCommand(): Command {
  const command = new Command('connect-standalone')
    .description('Run a Kafka Connect worker and its connectors in standalone mode.')
    .argument('[files...]', 'worker.properties, then one properties or JSON file per connector')
  return addWorkerOptions(command).addHelpText('after', EXAMPLES).action(run)
}

const EXAMPLES = `
Example:
  kafkette connect-standalone connect-standalone.properties file-source.properties file-sink.properties

Exit codes: 0 clean shutdown, 1 usage error, 2 worker failed to start, 3 connector failed to start.`

async function run(files: readonly string[], flags: LogFlags & MetricsFlags): Promise<void> {
  const option = files.find((file) => file.startsWith('-'))
  const [workerFile, ...connectorFiles] = files
  if (option !== undefined || workerFile === undefined) {
    if (option !== undefined) printError(unknownOptionMessage('connect-standalone', option))
    process.stderr.write(`${USAGE_TEXT}\n`)
    process.exitCode = USAGE
    return
  }
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  const metrics = new WorkerMetricsServer()
  const worker = await startOrExplain(workerFile, connectorFiles, flags, metrics, stop, redactor)
  if (worker === null) return
  metrics.attach(worker)
  await runUntilStopped(
    worker,
    `REST API at ${worker.url ?? ''}  ${metrics.readyText}`,
    stop.requested,
  )
}

/** Prints the error and returns null if the worker or a connector fails to start. */
async function startOrExplain(
  workerFile: string,
  connectorFiles: readonly string[],
  flags: LogFlags & MetricsFlags,
  metrics: WorkerMetricsServer,
  stop: StopRequest,
  redactor: Redactor,
): Promise<StandaloneWorker | null> {
  let phase: StartPhase = 'worker'
  // A signal before the connectors are started exits immediately.
  void stop.requested.then(() => (phase === 'worker' ? process.exit() : undefined))
  try {
    const workerProperties = readPropertiesFile(workerFile)
    await metrics.listen(flags)
    phase = 'connectors'
    const files = connectorFiles.map((path) => {
      const file = readConnectorFile(path)
      // Later errors identify the connector by its name.
      if ((file.properties.name ?? '').trim() !== '') return file
      throw new ConfigError(`${path}: Connector config lacks "name", which has no default`)
    })
    return await startStandalone({
      workerProperties,
      connectors: files.map(({ properties }) => properties),
      initialStates: new Map(
        files.map(({ properties, target }) => [properties.name ?? '', target]),
      ),
      ports: workerPorts(flags),
      rest: new RestServer(),
      bundled: bundle,
      redactor,
      ...workerLogging(flags),
      onPhase: (reached) => {
        phase = reached
      },
    })
  } catch (error) {
    await metrics.close()
    if (!(error instanceof KafketteError)) throw error
    printError(error.message)
    stop.release()
    process.exitCode = phase === 'worker' ? STARTUP_FAILED : CONNECTORS_FAILED
    return null
  }
}
