import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, extname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { messageOf } from '../../src/base/errors.ts'
import { describeRuntimeLimit } from '../../src/real/runtime-limits.ts'
import { importUserModule } from '../../src/real/user-module.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import { pluginsOfModule } from '../plugins/plugin-check.ts'
import { createWorkerLogger, type WorkerEventListener } from '../common/worker-event.ts'

const MODULES = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts'])
const NOT_LOADED = /\.(test|spec|config|d)\.[cm]?[jt]s$/
const PACKAGE_NAME = /^(@[\w.-]+\/)?[\w][\w.-]*$/
/** The package.json `exports` conditions that apply. */
const CONDITIONS = new Set(['node', 'import', 'module-sync', 'default'])

export interface LoadedPlugins {
  readonly plugins: readonly AnyPlugin[]
  /** The URLs of the modules that export the plugins, for loading them in threads. */
  readonly modules: readonly string[]
}

/**
 * Returns the bundled plugins and those on `plugin.path`, which may list files, package names,
 * package directories and directories of plugins. Never rejects: a load failure is logged, and
 * connectors that need the plugin fail later.
 */
export async function loadPlugins(
  worker: Properties,
  emit: WorkerEventListener,
  bundled: LoadedPlugins = { plugins: [], modules: [] },
): Promise<LoadedPlugins> {
  const log = createWorkerLogger(emit, null)
  const plugins = [...bundled.plugins]
  const modules = [...bundled.modules]
  const entries = (worker['plugin.path'] ?? '').split(',').map((entry) => entry.trim())
  for (const entry of entries.filter((each) => each !== '')) {
    const { files, problem } = filesOf(entry)
    if (problem !== null) log.emit('warning', 'warn', `plugin.path: ${problem}`)
    let found = 0
    for (const file of files) {
      const url = pathToFileURL(file).href
      try {
        const loaded = pluginsOfModule(await importUserModule(url))
        for (const each of loaded.problems) {
          log.emit('warning', 'error', `plugin.path: ${file}: ${each}`)
        }
        found += loaded.plugins.length + loaded.problems.length
        if (loaded.plugins.length > 0) modules.push(url)
        plugins.push(...loaded.plugins)
      } catch (error) {
        found += 1
        log.emit('warning', 'error', `plugin.path: cannot load ${file}: ${messageOf(error)}`)
      }
    }
    if (files.length > 0 && found === 0) {
      const text = `plugin.path: ${entry} exports no plugin; expected an object with kind and className`
      log.emit('warning', 'warn', text)
    }
  }
  return { plugins, modules }
}

interface FoundFiles {
  readonly files: readonly string[]
  readonly problem: string | null
}

function filesOf(entry: string): FoundFiles {
  const path = resolve(entry)
  const exists = existsSync(path)
  if (exists && !statSync(path).isDirectory()) {
    return extname(path).toLowerCase() === '.jar'
      ? noModules(entry)
      : { files: [path], problem: null }
  }
  const folder = exists ? path : PACKAGE_NAME.test(entry) ? packageFolder(entry) : null
  if (folder === null) {
    const limit = PACKAGE_NAME.test(entry) ? describeRuntimeLimit('plugin-packages') : null
    const problem =
      limit === null
        ? `${entry} is not a file, a directory or an installed package`
        : `${entry} is not a file or a directory. ${limit}`
    return { files: [], problem }
  }
  if (existsSync(join(folder, 'package.json'))) return packageFile(folder)
  const names = readdirSync(folder).sort()
  const found = names.map((name): FoundFiles => {
    const inside = join(folder, name)
    if (existsSync(join(inside, 'package.json'))) return packageFile(inside)
    const isModule = MODULES.has(extname(name)) && !NOT_LOADED.test(name)
    return { files: isModule ? [inside] : [], problem: null }
  })
  const files = found.flatMap((each) => each.files)
  const problem = found.find((each) => each.problem !== null)?.problem ?? null
  return files.length === 0 && problem === null ? noModules(entry) : { files, problem }
}

/** Common when the properties file was written for a Java worker. */
function noModules(entry: string): FoundFiles {
  return { files: [], problem: `${entry} has no JavaScript modules; jar files are not loaded` }
}

/** Finds an installed npm package, searching upwards from the working directory. */
function packageFolder(name: string): string | null {
  for (let at = resolve('.'); ; at = dirname(at)) {
    const folder = join(at, 'node_modules', name)
    if (existsSync(folder)) return folder
    if (at === dirname(at)) return null
  }
}

function packageFile(folder: string): FoundFiles {
  try {
    const text = readFileSync(join(folder, 'package.json'), 'utf8')
    const { exports, main } = JSON.parse(text.trim()) as { exports?: unknown; main?: unknown }
    const entry = exportedFile(exports) ?? (typeof main === 'string' ? main : 'index.js')
    const file = join(folder, entry)
    if (existsSync(file)) return { files: [file], problem: null }
    return {
      files: [],
      problem: `${folder} does not contain ${entry}, the entry point in its package.json`,
    }
  } catch (error) {
    return { files: [], problem: `${join(folder, 'package.json')}: ${messageOf(error)}` }
  }
}

/** Resolves a package's main entry from `exports`, as Node does for an import. */
function exportedFile(exports: unknown): string | null {
  if (typeof exports === 'string') return exports
  if (Array.isArray(exports)) return exportedFile(exports[0])
  if (typeof exports !== 'object' || exports === null) return null
  if ('.' in exports) return exportedFile(exports['.'])
  for (const [condition, target] of Object.entries(exports)) {
    const file = CONDITIONS.has(condition) ? exportedFile(target) : null
    if (file !== null) return file
  }
  return null
}
