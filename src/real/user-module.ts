import type { ResolveHookSync } from 'node:module'
import { assertRuntimeSupports } from './runtime-limits.ts'

// A project in another language has no node_modules, and a global installation is not in one. Its
// plugins and scenarios get these packages from the running installation.
const PROVIDED = /^(kafkette(\/.+)?|kafkajs)$/

const modules = process.getBuiltinModule('node:module')

/** A resolve hook that falls back to this installation for `kafkette` and `kafkajs`. */
export const resolveProvided: ResolveHookSync = (specifier, context, next) => {
  try {
    return next(specifier, context)
  } catch (error) {
    if (!PROVIDED.test(specifier)) throw error
    // For `require`, Node ignores a changed `parentURL`, and Node 22.18 passes a Set.
    if (new Set(context.conditions).has('require')) {
      return next(modules.createRequire(import.meta.url).resolve(specifier), context)
    }
    return next(specifier, { ...context, parentURL: import.meta.url })
  }
}

/** Imports a user's file. A hook affects the whole process, so it is used only if it is needed. */
export async function importUserModule(url: string): Promise<Readonly<Record<string, unknown>>> {
  const needsHook = !hasKafkette(url)
  if (needsHook) assertRuntimeSupports('provided-packages')

  const hooks = needsHook ? modules.registerHooks({ resolve: resolveProvided }) : null
  try {
    return (await import(url)) as Readonly<Record<string, unknown>>
  } finally {
    hooks?.deregister()
  }
}

function hasKafkette(url: string): boolean {
  try {
    modules.createRequire(url).resolve('kafkette/package.json')
    return true
  } catch {
    return false
  }
}
