// A worker without files and threads.
import { ConfigError } from '../../src/base/errors.ts'
import type { Plugin, Properties } from '../api/plugin-types.ts'
import type { WorkerEventListener } from '../common/worker-event.ts'
import { schemaSourcePlugin } from '../built-in/schema-source.ts'
import { binaryConverterPlugins } from '../converters/binary-converters.ts'
import { jsonConverterPlugin } from '../converters/json-converter.ts'
import { simpleHeaderConverterPlugin } from '../converters/simple-header-converter.ts'
import { stringConverterPlugin } from '../converters/string-converter.ts'
import { transformPlugins } from '../transforms/builtin-transforms.ts'
import type { LoadedPlugins } from './plugin-path.ts'

export const builtinPlugins: readonly Plugin[] = [
  schemaSourcePlugin,
  jsonConverterPlugin,
  stringConverterPlugin,
  ...binaryConverterPlugins,
  simpleHeaderConverterPlugin,
  ...transformPlugins,
]

export function loadPlugins(
  worker: Properties,
  _emit: WorkerEventListener,
  bundled: LoadedPlugins = { plugins: [], modules: [] },
): Promise<LoadedPlugins> {
  const hasPath = (worker['plugin.path'] ?? '').trim() !== ''
  return hasPath ? Promise.reject(noFiles('plugin.path')) : Promise.resolve(bundled)
}

/** The worker then rejects `task.isolation=thread`. */
export function createIsolation(): undefined {
  return undefined
}

export function createOffsetFile(): never {
  throw noFiles('offset.storage.file.filename')
}

function noFiles(setting: string): ConfigError {
  return new ConfigError(`${setting} cannot be used in a browser, which has no files`)
}
