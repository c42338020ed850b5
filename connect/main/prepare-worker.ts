import { builtinPlugins, loadPlugins } from '#connect-host'
import type { Redactor } from '../../src/base/redaction.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { createWorkerLogger, type WorkerEventListener } from '../common/worker-event.ts'
import { collectSecrets } from '../config/connector-secrets.ts'
import { resolveWorkerProperties } from '../plugins/config-resolver.ts'
import { Plugins } from '../plugins/plugins.ts'
import type { LoadedPlugins } from './plugin-path.ts'

interface WorkerSources {
  readonly workerProperties: Properties
  readonly plugins?: readonly AnyPlugin[] | undefined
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
