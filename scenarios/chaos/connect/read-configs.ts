// Reads the configs of the connectors under test, and the worker settings that affect their records.
import type { ConnectorSettings } from '../../../fixture/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { resolveSettings } from '../../../src/real/config-providers.ts'
import { readConnectorFile, type LocatedSettings } from '../../../src/real/connector-files/index.ts'
import { readPropertiesFile } from '../../../src/real/properties-file.ts'
import type { Settings } from './systems/settings.ts'

/** The other settings of a production worker have its addresses, logins and timers. */
const WORKER_SETTINGS = [
  /^(?:key|value|header)\.converter(?!\.(?:schema\.registry|basic\.auth|bearer\.auth)\.)/,
  /^config\.providers/,
  /^exactly\.once\.source\.support$/,
  /^producer\.(?:acks|enable\.idempotence|compression\.type)$/,
  /^consumer\.(?:isolation\.level|auto\.offset\.reset|max\.poll\.records)$/,
]
/** These config providers apply unless the worker declares its own. */
const DEFAULT_PROVIDERS = {
  'config.providers': 'env,file,dir',
  'config.providers.env.class': 'EnvVarConfigProvider',
  'config.providers.file.class': 'FileConfigProvider',
  'config.providers.dir.class': 'DirectoryConfigProvider',
}
const REFERENCE = /\$\{([\w.-]+):[^}]*\}/

export interface ConnectorFiles {
  /** The connector configs. Each has a name, and its config provider references are resolved. */
  readonly configs: readonly Settings[]
  readonly worker: Settings
  /** Whether `worker` comes from the configuration of the user's own workers. */
  readonly isWorkerKnown: boolean
  /** The connectors whose resources have Strimzi's `autoRestart`. */
  readonly restarted: readonly string[]
  readonly notes: readonly string[]
}

/** `properties` override the settings of `workerFile`, or of a Strimzi KafkaConnect resource. */
export async function readConfigs(
  connectors: readonly (ConnectorSettings | string)[],
  workerFile: string | undefined,
  properties: ConnectorSettings = {},
): Promise<ConnectorFiles> {
  const isList: boolean = Array.isArray(connectors)
  if (!isList) {
    throw new ConfigError('"connectors" must be a list of connector configs or paths')
  }
  const configs: Settings[] = []
  const workers: LocatedSettings[] = []
  const clusters = new Set<string | undefined>()
  const restarted: string[] = []
  const notes: string[] = []
  for (const each of connectors) {
    if (typeof each !== 'string') {
      configs.push(toSettings(each))
      continue
    }
    const file = await readConnectorFile(each, (text) => notes.push(text))
    workers.push(...file.workers)
    for (const { config, cluster, target, line, autoRestart } of file.connectors) {
      configs.push(config)
      clusters.add(cluster)
      if (autoRestart === true) restarted.push(config['name'] ?? '')
      if (target === 'STARTED') continue
      notes.push(
        `${each}:${line}: the runner starts the connector, although its state is ${target}`,
      )
    }
  }
  const { path, config } =
    workerFile === undefined
      ? (workers.find(({ name }) => clusters.has(name)) ?? workers[0] ?? { path: '', config: {} })
      : { path: workerFile, config: readPropertiesFile(workerFile) }
  const applies = (name: string): boolean => WORKER_SETTINGS.some((pattern) => pattern.test(name))
  const ignored = Object.keys(config).filter((name) => !applies(name))
  const worker = { ...select(config, applies), ...toSettings(properties) }
  const declared = select(worker, (name) => name.startsWith('config.providers'))
  const providers = 'config.providers' in declared ? declared : DEFAULT_PROVIDERS
  if (ignored.length > 0)
    notes.push(`${path}: the runner's workers do not use ${ignored.join(', ')}`)
  return {
    configs: configs.map((each, index) => resolve(each, `connector-${index + 1}`, providers)),
    worker,
    isWorkerKnown: path !== '',
    restarted,
    notes,
  }
}

/** The runner connects to the external systems too, so it needs their passwords. */
function resolve(config: Settings, defaultName: string, providers: Settings): Settings {
  const name = config['name']?.trim() || defaultName
  if ((config['connector.class'] ?? '').trim() === '') {
    throw new ConfigError(`${name}: "connector.class" is missing`)
  }
  const { properties } = resolveSettings({ ...providers, ...config })
  const resolved = select(properties, (setting) => Object.hasOwn(config, setting))
  for (const [setting, value] of Object.entries(config)) {
    const [reference, provider] = REFERENCE.exec(value) ?? []
    if (reference === undefined || resolved[setting]?.includes(reference) !== true) continue
    throw new ConfigError(
      `${name}: the config provider "${provider}" has no value for ${setting}; declare it with --worker-config, or set the value`,
    )
  }
  return { ...resolved, name }
}

function select(settings: Settings, isKept: (name: string) => boolean): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => isKept(name)))
}

function toSettings(settings: ConnectorSettings): Settings {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]))
}
