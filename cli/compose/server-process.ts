// The process of one server of `kafkette compose`. Each kind loads only its own modules.
import type { ServerCalls, ServerSpec } from '../../fixture/compose/running-project.ts'
import type { ServerNode } from '../../fixture/internal.ts'
import { present } from '../../src/base/assert.ts'
import { Redactor } from '../../src/base/redaction.ts'
import { serveCalls } from '../../src/real/child-calls.ts'
import { printError, printWarning } from '../print-problem.ts'

/** A broker that is ready may not have heard of the others yet. */
const BROKERS_TIMEOUT_MS = 1000

let node: ServerNode | null = null
let server: { stop(): Promise<void> } | null = null

serveCalls({
  start: async (spec) => {
    Object.assign(process.env, spec.environment)
    const start = { broker: startBroker, connect: startConnect, registry: startRegistry }[spec.kind]
    server = await start(spec)
  },
  createTopics: (topics) => present(node, 'a broker').createTopics(topics, BROKERS_TIMEOUT_MS),
  stop: async () => server?.stop(),
} satisfies ServerCalls)

async function startBroker(spec: ServerSpec): Promise<ServerNode> {
  const [{ startNode }, { checkBrokerProperties }] = await Promise.all([
    import('../server/start-node.ts'),
    import('../../fixture/compose/images/broker.ts'),
  ])
  // The plan already has the warnings of a broker without config providers.
  const warn = 'config.providers' in spec.properties ? printWarning : () => undefined
  const properties = checkBrokerProperties(spec, warn)
  const started = await startNode({ properties, format: spec, logLevel: spec.logLevel })
  await started.ready
  void started.died.then((error) => {
    printError(error.message)
    return process.exit(1)
  })
  node = started
  return started
}

async function startConnect({
  properties,
  logLevel,
}: ServerSpec): Promise<{ stop(): Promise<void> }> {
  const { startDistributed } = await import('../../connect/index.ts')
  const { HttpInterWorkerClient, RestServer } = await import('../../connect/rest/index.ts')
  const { bundle } = await import('../../connect/bundled/index.ts')
  const { workerLogging, workerPorts } = await import('../connect/worker-output.ts')
  const { logUncaughtErrors } = await import('../connect/worker-process.ts')
  const redactor = new Redactor()
  logUncaughtErrors(redactor)
  return startDistributed({
    workerProperties: properties,
    ports: workerPorts({ logLevel }),
    rest: new RestServer(),
    bundled: bundle,
    redactor,
    client: new HttpInterWorkerClient(properties),
    ...workerLogging({ logLevel }),
  })
}

async function startRegistry({
  properties,
  logLevel,
}: ServerSpec): Promise<{ stop(): Promise<void> }> {
  const { createRegistry } = await import('../registry/run-registry.ts')
  const registry = createRegistry(properties, { logLevel })
  await registry.start()
  return registry
}
