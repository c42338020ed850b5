import {
  checkBrokerProperties,
  createsOnlyUsers,
  formClusters,
  parseListeners,
  translateBroker,
  type BrokerService,
  type ServiceDefinition,
} from '../../containers/images/index.ts'
import { parsePropertyEntries, type PropertyEntry } from '../../src/base/properties-text.ts'
import { rejectZooKeeperMode } from '../../fixture/internal.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { readLimitedText } from '../../src/real/input-file.ts'
import { ownService, printNotes } from '../own-service.ts'
import { warnOfUnreadVariables } from '../unread-variables.ts'
import type { Warn } from './kafka-variables.ts'

export interface PropertySources {
  readonly file: string | null
  readonly env: ServiceDefinition['env']
  /** `property=value` entries; the last one wins. */
  readonly overrides: readonly string[]
  /** The container's command, if the process runs in the image. */
  readonly container?: readonly string[] | null
}

export interface ServerSettings extends BrokerService {
  /** The kind of configuration that the KRaft settings were derived from, if any. */
  readonly origin: 'zookeeper' | 'redpanda' | 'single' | null
}

const LOOPBACK = '127.0.0.1'
/** One for the controller, and one that replaces Redpanda's RPC port. */
const ADDED_LISTENERS = 2
const ALONE =
  'This broker runs as a cluster of one, and cannot find other brokers through ZooKeeper or ' +
  'seeds. If there are others, each forms a separate cluster: run them all with ' +
  '"kafkette compose", or give them process.roles and controller.quorum.voters.'

/**
 * Merges the file, the variables and the overrides, in rising order of precedence, and resolves
 * config provider references. Throws `ConfigError`.
 */
export async function loadServerSettings(
  { file, env, overrides, container = null }: PropertySources,
  warn: Warn,
): Promise<ServerSettings> {
  const service = ownService(env)
  const yaml = container === null ? null : await import('../../src/real/yaml-file.ts')
  const readYaml = (path: string): unknown =>
    yaml === null || service.readFile(path) === null ? null : yaml.readYamlFile(path)

  const definition = { ...service, command: container ?? [], readYaml }
  const runsCommand = createsOnlyUsers(definition)
  const script = runsCommand ? await import('../../containers/init/container-users.ts') : null
  const users = (await script?.runForUsers(definition, warn)) ?? []

  const own = translateBroker(
    { ...definition, runsCommand },
    {
      file: file === null ? undefined : parsePropertyEntries(readLimitedText(file)),
      overrides: overrides.map(parseOverride),
      readsMounts: container !== null,
    },
  )
  const translated = { ...own, users: [...own.users, ...users] }

  rejectZooKeeperMode(translated.properties)
  const origin = translated.membership?.style ?? null
  const broker = origin === null ? translated : await runAlone(translated)
  printNotes(broker.notes, warn)
  if (origin === 'zookeeper' || origin === 'redpanda') warn(ALONE)
  const { dataDirectory, properties: given } = broker
  const hasDirectory = (given['log.dirs'] ?? given['log.dir']) !== undefined
  const defaults = container !== null &&
    dataDirectory !== null &&
    !hasDirectory && { 'log.dirs': dataDirectory }
  const properties = checkBrokerProperties(
    { ...broker, properties: { ...given, ...defaults } },
    warn,
  )
  warnOfUnreadVariables(env, warn)
  return { ...broker, properties, origin }
}

/** No other process uses the added listeners, so they take free ports on the loopback interface. */
async function runAlone(broker: BrokerService): Promise<BrokerService> {
  const own = new Set(parseListeners(broker.properties['listeners']).map(({ port }) => port))
  const ports: number[] = []
  while (ports.length < ADDED_LISTENERS) {
    const port = await findFreePort()
    if (!own.has(String(port))) ports.push(port)
  }
  const [node] = formClusters([broker], () => ({ host: LOOPBACK, port: ports.pop() ?? 0 }))
  return node as BrokerService
}

function parseOverride(entry: string): PropertyEntry {
  const at = entry.indexOf('=')
  return [entry.slice(0, at).trim(), entry.slice(at + 1).trim()]
}
