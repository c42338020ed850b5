import { Command } from 'commander'
import type { Properties, WorkerEvent } from '../../connect/index.ts'
import { bundle } from '../../connectors/index.ts'
import {
  flowName,
  startMirrorMaker,
  type ClusterPair,
  type MirrorMaker,
} from '../../connect/mirror/maker/mirror-maker.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import { runWorker } from '../connect/worker-process.ts'
import { addWorkerOptions, rejectUsage, unknownOptionMessage } from '../connect/worker-options.ts'
import { workerLogging, workerPorts } from '../connect/worker-output.ts'
import type { LogFlags } from '../log-flags.ts'
import type { MetricsFlags } from '../metrics-flags.ts'

/** The exit code of Kafka's connect-mirror-maker.sh. */
const STARTUP_FAILED = 2

const NAME = 'connect-mirror-maker'
const USAGE_TEXT = `usage: kafkette ${NAME} mm2.properties [--clusters ALIAS ...]`

interface Flags extends LogFlags, MetricsFlags {
  readonly clusters?: readonly string[]
}

export function connectMirrorMakerCommand(): Command {
  const command = new Command(NAME)
    .description('Mirror topics and group offsets between clusters with MirrorMaker 2.')
    .usage('mm2.properties [options]')
    .argument('[files...]', 'mm2.properties')
    .option('--clusters <aliases...>', 'run only the flows into these clusters')
  return addWorkerOptions(command).addHelpText('after', EXAMPLES).action(run)
}

const EXAMPLES = `
Example mm2.properties:
  clusters = primary, backup
  primary.bootstrap.servers = localhost:9092
  backup.bootstrap.servers = localhost:9192
  primary->backup.enabled = true

Exit codes: 0 clean shutdown, 1 usage error, 2 failed to start.`

async function run(files: readonly string[], flags: Flags): Promise<void> {
  const [file] = files
  const problem = usageProblem(files, flags)
  if (file === undefined || problem !== null) return rejectUsage(problem, USAGE_TEXT)
  await runWorker(file, flags, {
    role: 'mirror',
    failureCode: () => STARTUP_FAILED,
    start: async (properties, redactor) => {
      const maker = await start(properties, flags, redactor)
      return { worker: maker, metricSource: maker, readyText: readyText(maker) }
    },
  })
}

function usageProblem(files: readonly string[], { clusters }: Flags): string | null {
  const option = files.find((file) => file.startsWith('-'))
  if (option !== undefined) {
    return unknownOptionMessage(NAME, option, { file: 'mm2.properties', options: ['--clusters'] })
  }
  if (files.length === 0 && clusters !== undefined) return 'the file must come before --clusters'
  return files.length > 1 ? `expected one properties file, found ${files.length}` : null
}

function start(properties: Properties, flags: Flags, redactor: Redactor): Promise<MirrorMaker> {
  const { logLevel, onEvent } = workerLogging(flags)
  const log = (event: WorkerEvent, flow: ClusterPair | null): void =>
    onEvent(flow === null ? event : { ...event, message: `[${flowName(flow)}] ${event.message}` })
  return startMirrorMaker({
    properties,
    clusters: (flags.clusters ?? [])
      .flatMap((list) => list.split(','))
      .filter((alias) => alias !== ''),
    ports: (flow) =>
      workerPorts(flags, (message, address) =>
        redactor.redact(`[${flowName(flow)}] ${withAlias(message, address, properties, flow)}`),
      ),
    unreachable: 'retry',
    toleratesMistakes: true,
    bundled: bundle,
    redactor,
    logLevel,
    onEvent: log,
  })
}

/** A client's warning has only the broker's address. */
function withAlias(
  message: string,
  address: string | undefined,
  properties: Properties,
  { source, target }: ClusterPair,
): string {
  const alias = [source, target].find((each) =>
    properties[`${each}.bootstrap.servers`]?.split(',').some((server) => server.trim() === address),
  )
  return alias === undefined ? message : `cluster "${alias}": ${message}`
}

function readyText({ flows, url }: MirrorMaker): string {
  const running = flows.filter(({ herder }) => herder !== null)
  const groups = {
    mirroring: running.filter(({ isEnabled }) => isEnabled),
    'heartbeats only': running.filter(
      ({ isEnabled, connectors }) => !isEnabled && connectors.includes('MirrorHeartbeatConnector'),
    ),
    invalid: running.filter(
      ({ isEnabled, connectors }) => !isEnabled && !connectors.includes('MirrorHeartbeatConnector'),
    ),
    'waiting for the target': flows.filter(({ herder }) => herder === null),
  }
  const parts = Object.entries(groups)
    .filter(([, members]) => members.length > 0)
    .map(([label, members]) => `${label}: ${members.map(flowName).join(', ')}  `)
  return parts.join('') + (url === null ? '' : `internal REST at ${url}  `)
}
