// The parts of a worker that need files or threads.
import type { PluginIsolation } from '../runtime/plugin-isolation.ts'
import type { OffsetStore } from '../store/offset-store.ts'
import { OffsetFile } from './offset-file.ts'
import { PluginThreads } from './plugin-threads.ts'

export { builtinPlugins } from './builtin-plugins.ts'
export { loadPlugins } from './plugin-path.ts'

/** Implements `task.isolation=thread`. `modules` holds the URLs of the modules on `plugin.path`. */
export function createIsolation(modules: readonly string[]): PluginIsolation | undefined {
  return new PluginThreads(modules)
}

export function createOffsetFile(path: string): OffsetStore {
  return new OffsetFile(path)
}
