// Runs the part of a server's own start-up that needs only its configuration.
import { checkNode, parseServerProperties } from '../../fixture/internal.ts'
import { present } from '../../src/base/assert.ts'
import { declaredProviders } from '../../src/base/config-references.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { Redactor } from '../../src/base/redaction.ts'
import type { ClientPorts, Properties } from '../../src/client/index.ts'
import type { Network } from '../../src/ports/network.ts'
import {
  LOCAL_SOURCES,
  resolveSettings,
  type ProviderSources,
} from '../../src/real/config-providers.ts'
import { LoopbackNetwork } from '../../src/real/loopback-network.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { loadClientTls } from '../../src/real/tls-client.ts'
import { checkBrokerProperties } from '../images/index.ts'
import type { NetworkPlan } from '../network/network-plan.ts'
import { processOptionsOf } from './rest-process.ts'
import type { Server } from './servers.ts'

const CHECKS = { broker: checkBroker, connect: checkWorker, registry: checkRegistry }

/**
 * Returns the errors with which the server would fail to start. Kafka starts with a security setting
 * that has no effect, so `isLenient` turns such a setting off and adds a warning instead.
 */
export async function checkServer(
  server: Server,
  network: NetworkPlan,
  isLenient: boolean,
): Promise<readonly string[]> {
  const { kind, properties, environment, notes } = server
  const env = { ...processOptionsOf(network, server).env, ...environment }
  const sources = { ...LOCAL_SOURCES, env }
  const errors: string[] = []

  for (;;) {
    try {
      await CHECKS[kind](server, sources)
      return errors
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      const { message, ignoredSetting: name } = error
      if (name === undefined || properties[name] === '') return [...errors, message]

      // An empty value overrides a setting for one listener, and the others keep it.
      if (name in properties) delete properties[name]
      else if (kind === 'broker') properties[name] = ''
      else return [...errors, message]

      if (isLenient)
        notes.push({ level: 'warning', text: `${message}. Starting without it, as Kafka does` })
      else errors.push(`${message}. To start without it, as Kafka does, add --lenient`)
    }
  }
}

async function checkBroker(
  { properties, broker, notes }: Server,
  sources: ProviderSources,
): Promise<void> {
  const warnings: string[] = []
  const { variables } = present(broker, 'the translation of a broker')
  const resolved = checkBrokerProperties(
    { properties, variables },
    (text) => warnings.push(text),
    sources,
  )

  const id = parseServerProperties(resolved).int('node.id')
  await checkNode({ ...resolved, 'node.id': String(id) })

  // A broker with config providers prints these when it resolves its settings.
  if ('config.providers' in properties) return
  for (const text of warnings) notes.push({ level: 'warning', text })
}

async function checkWorker({ properties }: Server, sources: ProviderSources): Promise<void> {
  // Only the worker loads the code on its plugin path.
  const isBuiltIn = ({ className }: { className: string }): boolean =>
    className.startsWith('org.apache.kafka.')
  if ('plugin.path' in properties && !declaredProviders(properties).every(isBuiltIn)) return

  const { checkDistributed } = await import('../../connect/index.ts')
  const { RestServer } = await import('../../connect/rest/index.ts')
  const { bundle } = await import('../../connectors/index.ts')

  const workerProperties = resolveSettings(properties, sources).properties
  const redactor = new Redactor()
  redactor.addResolved(properties, workerProperties)

  const rest = new RestServer({ env: sources.env })
  const options = { workerProperties, ports: offlinePorts(), bundled: bundle, redactor }
  await checkDistributed(options, rest)

  try {
    checkClientStores(workerProperties)
  } catch (error) {
    throw redactor.redactError(error)
  }
}

async function checkRegistry({ properties }: Server, sources: ProviderSources): Promise<void> {
  const url = properties['kafkastore.connection.url']
  if (url !== undefined) {
    const protocol = properties['kafkastore.security.protocol']?.toUpperCase() ?? 'PLAINTEXT'
    throw new ConfigError(
      `The registry cannot find a ${protocol} listener through ZooKeeper at ${url}. ` +
        'Set SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS.',
    )
  }

  const { RegistryServer } = await import('../../platform/registry/rest/registry-server.ts')

  const options = { ports: offlinePorts(), log: () => undefined }
  const registry = RegistryServer.of(properties, options, sources)
  registry.listenerTls()
  checkClientStores(registry.node.config.store.client)
}

/** A client reads its stores when it first connects. */
function checkClientStores(client: Properties): void {
  if (/ssl$/i.test(client['security.protocol']?.trim() ?? '')) loadClientTls(client)
}

function offlinePorts(): ClientPorts {
  const loopback = new LoopbackNetwork()
  const network: Network = {
    listen: (address, accept, done) => loopback.listen(address, accept, done),
    connect: (address, handler) => loopback.connect(address, handler),
    // A client with a token endpoint needs this port, but requests no token until it connects.
    tokenEndpoint: { request: () => undefined },
  }
  return { clock: new NodeClock(), network, random: new NodeRandom() }
}
