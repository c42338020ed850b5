import { lazy } from '../../../fixture/internal.ts'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { MissingRequirementError } from '../../../fixture/launch/apache-kafka/requirements.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { createClient } from '../../../src/client/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { newClusterId } from '../../../src/real/node-random.ts'
import { KafkaNode } from './kafka-node.ts'
import { KafketteNode } from './kafkette-node.ts'
import { layOut, propertiesOf } from './node-layout.ts'
import { ProcessBackend } from './process-backend.ts'
import type { NodeOptions, ProcessNode } from './process-node.ts'

const EXTERNAL_TIMEOUT_MS = 10_000

/** Starts the plan's cluster as Kafkette processes, with real sockets and disks. */
export async function startKafketteBackend(plan: Plan): Promise<ProcessBackend> {
  const { ProcessBroker } = await lazy.processBroker()
  return startNodes('real', plan, (options) => new KafketteNode(ProcessBroker, options))
}

/**
 * Starts the plan's cluster on Apache Kafka, with the same layout, proxies and faults as Kafkette.
 * Throws `MissingRequirementError` if Java or Maven is not installed.
 */
export async function startKafkaBackend(
  plan: Plan,
  onNotice: (text: string) => void,
): Promise<ProcessBackend> {
  const distribution = await ApacheKafka.find(process.env, onNotice).catch((error: unknown) => {
    if (!(error instanceof MissingRequirementError)) throw error
    const alternative = 'To use a running cluster instead, pass --bootstrap-server HOST:PORT.'
    throw new MissingRequirementError(`${error.message} ${alternative}`)
  })
  return startNodes('kafka', plan, (options) => new KafkaNode(distribution, options))
}

async function startNodes(
  mode: 'real' | 'kafka',
  plan: Plan,
  createNode: (options: NodeOptions) => ProcessNode,
): Promise<ProcessBackend> {
  const directory = temporaryDirectory()
  const layouts = await layOut(plan, directory)
  const clusterId = newClusterId()
  const nodes = layouts.map((layout) =>
    createNode({
      layout,
      clusterId,
      properties: propertiesOf(plan, layout, layouts),
      onEvent: (event) => backend.publish(event),
      onDied: (reason) => backend.nodeDied(layout.name, reason),
      onDiskFailure: (node) => backend.onDiskFailure(node),
    }),
  )
  const faultSupport = mode === 'real' ? 'disks' : 'processes'
  const release = (): void => removeDirectory(directory)
  const backend: ProcessBackend = new ProcessBackend({ mode, plan, nodes, faultSupport, release })
  return backend.start()
}

/**
 * Runs against an existing cluster. Client histories are checked, but no faults are injected into
 * its nodes. The plan's topics are created, and deleted afterwards. Throws `ConfigError` if one of
 * them already exists, and `TimeoutError` if the cluster does not respond.
 */
export async function startExternalBackend(
  plan: Plan,
  bootstrapServers: string,
): Promise<ProcessBackend> {
  const client = createClient({ bootstrapServers, clientId: 'administrator', ports: realPorts() })
  const admin = client.admin({ 'default.api.timeout.ms': String(EXTERNAL_TIMEOUT_MS) })
  try {
    const { brokers } = await admin.describeCluster()
    const names = new Set((await admin.listTopics()).map(({ name }) => name))
    const taken = plan.topics.find(({ name }) => names.has(name))
    if (taken !== undefined) {
      throw new ConfigError(
        `Topic "${taken.name}" already exists at ${bootstrapServers}. ` +
          'The run needs to create it, so delete it or use another cluster.',
      )
    }
    const nodes = brokers.map(({ id, host, port }) => externalNode(id, host, port))
    return await new ProcessBackend({
      mode: 'kafka',
      plan,
      nodes,
      faultSupport: 'clients-only',
    }).start()
  } finally {
    await client.close()
  }
}

/** A broker of an external cluster. It is assumed to be up, and cannot be controlled. */
function externalNode(id: number, host: string, port: number): ProcessNode {
  return {
    id,
    name: `n${id}`,
    isVoter: false,
    addresses: { host, client: { port, proxyPort: port }, controller: null },
    directories: [],
    isUp: true,
    isPaused: false,
    start: () => Promise.resolve(),
    kill: () => Promise.resolve(),
    shutdown: () => Promise.resolve(),
    pause: () => undefined,
    resume: () => undefined,
    abandon: () => undefined,
  }
}
