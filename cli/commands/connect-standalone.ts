import { Command } from 'commander'
import { startStandalone, type StartPhase } from '../../connect/index.ts'
import { RestServer } from '../../connect/rest/index.ts'
import { bundle } from '../../connectors/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import {
  readConnectorFile,
  type ConnectorDefinition,
} from '../../src/real/connector-files/index.ts'
import { runWorker } from '../connect/worker-process.ts'
import {
  addWorkerOptions,
  rejectUsage,
  strictOption,
  unknownOptionMessage,
  type StrictFlags,
} from '../connect/worker-options.ts'
import { workerLogging, workerPorts } from '../connect/worker-output.ts'
import type { LogFlags } from '../log-flags.ts'
import type { MetricsFlags } from '../metrics-flags.ts'
import { printWarning } from '../print-problem.ts'
import { collectFiles } from '../file-patterns.ts'

/** The exit codes of Kafka's connect-standalone.sh. */
const STARTUP_FAILED = 2
const CONNECTORS_FAILED = 3

const USAGE_TEXT =
  'usage: kafkette connect-standalone worker.properties [connector1.properties connector2.json ...]'

export function connectStandaloneCommand(): Command {
  const command = new Command('connect-standalone')
    .description('Run a Kafka Connect worker and its connectors in standalone mode.')
    .argument(
      '[files...]',
      'worker.properties, then connector files: properties, JSON or Strimzi YAML',
      collectFiles,
    )
    .addOption(strictOption())
  return addWorkerOptions(command).addHelpText('after', EXAMPLES).action(run)
}

const EXAMPLES = `
Example:
  kafkette connect-standalone connect-standalone.properties file-source.properties file-sink.properties

Exit codes: 0 clean shutdown, 1 usage error, 2 worker failed to start, 3 connector failed to start.`

async function run(
  files: readonly string[],
  flags: LogFlags & MetricsFlags & StrictFlags,
): Promise<void> {
  const option = files.find((file) => file.startsWith('-'))
  const [workerFile, ...connectorFiles] = files
  if (option !== undefined || workerFile === undefined) {
    const problem =
      option === undefined
        ? null
        : unknownOptionMessage('connect-standalone', option, { options: ['--strict'] })
    return rejectUsage(problem, USAGE_TEXT)
  }
  let phase: StartPhase = 'worker'
  await runWorker(workerFile, flags, {
    role: 'worker',
    failureCode: () => (phase === 'worker' ? STARTUP_FAILED : CONNECTORS_FAILED),
    // Once the connectors are starting, a signal waits for them and then stops them cleanly.
    exitsOnSignal: () => phase === 'worker',
    start: async (workerProperties, redactor) => {
      phase = 'connectors'
      const connectors = await readConnectors(connectorFiles)
      const worker = await startStandalone({
        workerProperties,
        connectors: connectors.map(({ config }) => config),
        initialStates: new Map(connectors.map(({ name, target }) => [name, target])),
        ports: workerPorts(flags),
        rest: new RestServer(),
        bundled: bundle,
        redactor,
        ...workerLogging(flags),
        onPhase: (reached) => {
          phase = reached
        },
      })
      return { worker, metricSource: worker, readyText: `REST API at ${worker.url ?? ''}  ` }
    },
  })
}

async function readConnectors(paths: readonly string[]): Promise<readonly ConnectorDefinition[]> {
  const connectors: ConnectorDefinition[] = []
  for (const path of paths) {
    const file = await readConnectorFile(path, printWarning)
    connectors.push(...file.connectors)
    for (const { line } of file.workers) {
      printWarning(
        `${path}:${line}: the KafkaConnect resource is ignored; the worker's file applies`,
      )
    }
  }
  // Later errors identify the connector by its name.
  const unnamed = connectors.find(({ name }) => name.trim() === '')
  if (unnamed === undefined) return connectors
  throw new ConfigError(`${unnamed.path}: Connector config lacks "name", which has no default`)
}
