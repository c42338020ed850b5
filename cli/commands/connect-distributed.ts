import { Command } from 'commander'
import { hasVariablesOf } from '../../containers/images/identify.ts'
import { workerLines } from '../../containers/images/startup-lines.ts'
import { startDistributed, type DistributedPhase } from '../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../connect/rest/index.ts'
import { bundle } from '../../connectors/index.ts'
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
import { readyFileOption, type ReadyFlags } from '../own-service.ts'

/** The exit codes of Kafka's connect-distributed.sh. */
const GROUP_FAILED = 1
const STARTUP_FAILED = 2

const USAGE_TEXT = `usage: kafkette connect-distributed worker.properties
Without a file, set the CONNECT_* variables of Confluent's image, or those of Debezium's.`

export function connectDistributedCommand(): Command {
  const command = new Command('connect-distributed')
    .description('Run a Kafka Connect worker in distributed mode.')
    .argument(
      '[files...]',
      "worker.properties; default: the variables of Confluent's or Debezium's image",
    )
    .addOption(readyFileOption())
    .addOption(strictOption())
  return addWorkerOptions(command).addHelpText('after', EXAMPLES).action(run)
}

const EXAMPLES = `
Example:
  kafkette connect-distributed connect-distributed.properties
  curl -X PUT -H 'Content-Type: application/json' localhost:8083/connectors/lines/config \\
    -d '{"connector.class": "FileStreamSource", "file": "lines.txt", "topic": "lines"}'

Workers with the same group.id, including Java workers, share connectors and tasks.

Exit codes: 0 clean shutdown, 1 usage error or unusable internal topics, 2 worker failed to start.`

async function run(
  files: readonly string[],
  flags: LogFlags & MetricsFlags & StrictFlags & ReadyFlags,
): Promise<void> {
  const option = files.find((file) => file.startsWith('-'))
  const [workerFile = null] = files
  if (option !== undefined || (workerFile === null && !hasVariablesOf('connect', process.env))) {
    const problem =
      option === undefined
        ? null
        : unknownOptionMessage('connect-distributed', option, {
            options: ['--ready-file', '--strict'],
          })
    return rejectUsage(problem, USAGE_TEXT)
  }
  let phase: DistributedPhase = 'worker'
  await runWorker(workerFile, flags, {
    role: 'worker',
    failureCode: () => (phase === 'worker' ? STARTUP_FAILED : GROUP_FAILED),
    start: async (workerProperties, redactor) => {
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
      const properties = { ...workerProperties, listeners: worker.url }
      return {
        worker,
        metricSource: worker.herder,
        readyText: `REST API at ${worker.url}  `,
        startupLines: workerLines({ image: null, hostname: '', release: null, properties }).map(
          ({ text }) => text,
        ),
      }
    },
  })
}
