import { builtinPlugins, loadPlugins } from '#connect-host'
import type { Redactor } from '../../src/base/redaction.ts'
import type { ClientPorts } from '../../src/client/index.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import type { LogLevel } from '../common/loggers.ts'
import {
  createWorkerLogger,
  type WorkerEvent,
  type WorkerEventListener,
} from '../common/worker-event.ts'
import { collectSecrets } from '../config/connector-secrets.ts'
import { resolveWorkerProperties } from '../plugins/config-resolver.ts'
import { Plugins } from '../plugins/plugins.ts'
import type { LoadedPlugins } from './plugin-path.ts'

/** The options of both standalone and distributed workers. */
export interface StartWorkerOptions extends WorkerSources {
  readonly ports: ClientPorts
  /** Initial level of the root logger, which filters `onEvent`. Default INFO. */
  readonly logLevel?: LogLevel
  readonly onEvent?: (event: WorkerEvent) => void
  /** Collects the worker's secrets, for a caller that prints errors from plugins itself. */
  readonly redactor?: Redactor
}

interface WorkerSources {
  /** The worker config, as in Kafka's connect-standalone or connect-distributed.properties. */
  readonly workerProperties: Properties
  /** Connectors, converters and transforms in addition to the built-in ones. */
  readonly plugins?: readonly AnyPlugin[] | undefined
  /** Plugins that behave as if they came first on `plugin.path`. */
  readonly bundled?: LoadedPlugins | undefined
}

interface PreparedWorker {
  /** The bundled plugins and those on `plugin.path`. */
  readonly loaded: LoadedPlugins
  readonly plugins: Plugins
  /** The worker's settings, with the values of config providers. */
  readonly resolved: Properties
}

/** Loads a worker's plugins, resolves its settings and adds their secrets to the redactor. */
export async function prepareWorker(
  { workerProperties, plugins: given = [], bundled }: WorkerSources,
  emit: WorkerEventListener,
  redactor: Redactor,
): Promise<PreparedWorker> {
  const loaded = await loadPlugins(workerProperties, emit, bundled)
  const plugins = new Plugins([...builtinPlugins, ...loaded.plugins, ...given])
  const log = createWorkerLogger(emit, null)
  const resolved = await resolveWorkerProperties(workerProperties, plugins, log)
  collectSecrets(redactor, plugins, workerProperties, resolved)
  return { loaded, plugins, resolved }
}
