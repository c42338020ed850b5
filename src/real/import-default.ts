import { isUtf8 } from 'node:buffer'
import { accessSync, readFileSync } from 'node:fs'
import nodeModule, { type ModuleHooks, type ResolveHookSync } from 'node:module'
import { pathToFileURL } from 'node:url'
import { compileFunction } from 'node:vm'
import { decodeConfigText } from '../base/properties-text.ts'
import { importUserModule, resolveProvided } from './user-module.ts'

const SCRIPT = /^file:.*\.m?[jt]s$/
const IMPORT_OR_EXPORT = /^\s*(import|export)(\s+\w|\s*[{*'"])/m
const DEFAULT_EXPORT = /^\s*export default\b/m
const COMMONJS_EXPORT = /^\s*(module\.exports|(module\.)?exports\.\w+|export)\s*=/m

/** Returns the default export of a file that the user names on the command line. */
export async function importDefault(path: string): Promise<unknown> {
  // Throws ENOENT with the path as the user wrote it.
  accessSync(path)
  const href = pathToFileURL(path).href

  // Bun has no hooks, and detects the format of a file by itself.
  const load = 'registerHooks' in nodeModule ? importInDetectedFormat : importUserModule
  const loaded = ((await load(href)) as { default?: { default?: unknown } }).default
  // A CommonJS module that was compiled from an ES module has one more level.
  return loaded?.default ?? loaded
}

async function importInDetectedFormat(href: string): Promise<unknown> {
  const modules = new Set<string | undefined>()
  const resolve: ResolveHookSync = (specifier, context, next) => {
    const resolved = resolveProvided(specifier, context, next)
    const { url } = resolved
    const isRelative = specifier.startsWith('.') && modules.has(context.parentURL)
    if ((specifier !== href && !isRelative) || !SCRIPT.test(url)) return resolved
    const bytes = readFileSync(new URL(url))
    const source = decodeConfigText(bytes)
    if (!isModule(source)) return resolved
    // `npm init` makes a project CommonJS, in which Node would reject `import` in a .ts or .js file.
    const format = url.endsWith('ts') ? 'module-typescript' : 'module'
    if (!isUtf8(bytes)) hooks.push(replaceSource(url, format, source))
    modules.add(url)
    return { ...resolved, format }
  }
  const hooks = [nodeModule.registerHooks({ resolve })]
  try {
    return (await import(href)) as unknown
  } finally {
    for (const each of hooks) each.deregister()
  }
}

function isModule(source: string): boolean {
  if (!IMPORT_OR_EXPORT.test(source) || isValidScript(source)) return false
  return DEFAULT_EXPORT.test(source) || !COMMONJS_EXPORT.test(source)
}

/** In a valid script, a line that starts with `import` or `export` is in a string or a comment. */
function isValidScript(source: string): boolean {
  try {
    compileFunction(source)
    return true
  } catch {
    return false
  }
}

/**
 * Node reads only UTF-8, but some Windows editors write UTF-16 or Latin-1. Any load hook changes how
 * Node 22 runs CommonJS, so other files get none.
 */
function replaceSource(url: string, format: string, source: string): ModuleHooks {
  return nodeModule.registerHooks({
    load: (loaded, context, next) =>
      loaded === url ? { format, source, shortCircuit: true } : next(loaded, context),
  })
}
