import type { AnyPlugin } from '../api/plugin-types.ts'

const REQUIRED_METHODS: Readonly<Record<AnyPlugin['kind'], readonly string[]>> = {
  source: ['create', 'createTask'],
  sink: ['create', 'createTask'],
  converter: ['create'],
  'header-converter': ['create'],
  transform: ['create'],
  predicate: ['create'],
  'config-provider': ['create'],
}

export interface ModulePlugins {
  readonly plugins: readonly AnyPlugin[]
  /** One message for each export that has a `kind` but is not a valid plugin. */
  readonly problems: readonly string[]
}

/** Finds the plugins that a module exports, individually or in arrays. */
export function pluginsOfModule(exported: Readonly<Record<string, unknown>>): ModulePlugins {
  const plugins = new Set<AnyPlugin>()
  const problems: string[] = []
  for (const [name, value] of Object.entries(exported)) {
    for (const item of Array.isArray(value) ? (value as readonly unknown[]) : [value]) {
      if (typeof item !== 'object' || item === null || !('kind' in item)) continue
      const problem = findProblem(item)
      if (problem === null) plugins.add(item as AnyPlugin)
      else problems.push(`its export ${name} ${problem}`)
    }
  }
  return { plugins: [...plugins], problems }
}

function findProblem(candidate: Readonly<Record<string, unknown>>): string | null {
  const { kind, className, version, config } = candidate
  const methods =
    typeof kind === 'string' && kind in REQUIRED_METHODS
      ? REQUIRED_METHODS[kind as AnyPlugin['kind']]
      : null
  if (methods === null) {
    return `has kind ${JSON.stringify(kind)}, expected one of ${Object.keys(REQUIRED_METHODS).join(', ')}`
  }
  if (typeof className !== 'string' || className === '') return 'has no className'
  if (typeof version !== 'string') return `(${className}) has no version string`
  const isDef =
    typeof config === 'object' && config !== null && 'keys' in config && 'parse' in config
  if (!isDef) return `(${className}) has no config; create one with defineConfig`
  const missing = methods.find((method) => typeof candidate[method] !== 'function')
  return missing === undefined ? null : `(${className}) has no method ${missing}`
}
