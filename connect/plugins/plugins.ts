import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { AnyPlugin } from '../api/plugin-types.ts'

interface Killable {
  onWorkerKill?(): void
}

/** The connectors and tasks of a worker that want to know if the worker is killed. */
class PluginInstances {
  /** Weak, because a stopped instance is not removed. */
  readonly #instances = new Set<WeakRef<Killable>>()

  track<Instance extends Killable>(instance: Instance): Instance {
    if (instance.onWorkerKill === undefined) return instance
    for (const each of this.#instances) if (each.deref() === undefined) this.#instances.delete(each)
    this.#instances.add(new WeakRef(instance))
    return instance
  }

  kill(): void {
    for (const each of this.#instances) each.deref()?.onWorkerKill?.()
    this.#instances.clear()
  }
}

type Kind = AnyPlugin['kind']

/** The name of each kind in error messages. */
const KIND_NAMES: Readonly<Record<string, string>> = {
  source: 'connector',
  sink: 'connector',
  converter: 'converter',
  'header-converter': 'header converter',
  transform: 'transform',
  predicate: 'predicate',
  'config-provider': 'config provider',
}
/** The suffixes that a plugin alias may omit, as in Kafka. */
const SUFFIXES: Readonly<Record<Kind, readonly string[]>> = {
  source: ['Connector'],
  sink: ['Connector'],
  converter: ['Converter'],
  'header-converter': ['HeaderConverter', 'Converter'],
  transform: ['Transformation'],
  predicate: ['Predicate'],
  'config-provider': ['ConfigProvider'],
}

/** A worker's plugins, indexed by Java class name and alias. */
export class Plugins {
  readonly instances = new PluginInstances()
  readonly #plugins: readonly AnyPlugin[]
  readonly #byKinds = new Map<string, readonly AnyPlugin[]>()
  /** By kinds and name. */
  readonly #found = new Map<string, AnyPlugin>()

  /** A later plugin overrides an earlier one with the same class name. */
  constructor(plugins: readonly AnyPlugin[]) {
    this.#plugins = plugins.toReversed()
  }

  /**
   * Finds a plugin by its full class name, its simple name (`FileStreamSourceConnector`) or its
   * alias (`FileStreamSource`). Throws a `ConfigError` that lists the available plugins.
   */
  find<K extends Kind>(
    kinds: readonly K[],
    name: string,
    settingName: string,
  ): Extract<AnyPlugin, { kind: K }> {
    const found = this.lookUp(kinds, name)
    if (found !== null) return found
    const ofKind = this.ofKinds(kinds)
    const noun = KIND_NAMES[kinds[0] ?? ''] ?? 'plugin'
    if (ofKind.length === 0) {
      throw new ConfigError(`${settingName} is "${name}", but no ${noun}s are installed`)
    }
    const simpleNames = ofKind.map((plugin) => simpleName(plugin.className)).sort()
    const variants = simpleNames.filter((short) => short.startsWith(`${simpleName(name)}$`))
    const suggestion =
      variants.length > 0
        ? ` (did you mean ${variants.join(' or ')}?)`
        : didYouMean(name, ofKind.flatMap(namesOf))
    throw new ConfigError(
      `${settingName} is "${name}": there is no such ${noun}${suggestion}; available: ${simpleNames.join(', ')}`,
    )
  }

  /** Like `find`, but returns null if there is no match. */
  lookUp<K extends Kind>(
    kinds: readonly K[],
    name: string,
  ): Extract<AnyPlugin, { kind: K }> | null {
    const key = `${kinds.join()} ${name}`
    const known = this.#found.get(key)
    if (known !== undefined) return known as Extract<AnyPlugin, { kind: K }>

    // Every name of a plugin is part of its class name.
    const isNamed = (plugin: AnyPlugin): boolean =>
      plugin.className.includes(name) && namesOf(plugin).includes(name)
    const found = this.ofKinds(kinds).find(isNamed) ?? null
    if (found !== null) this.#found.set(key, found)
    return found
  }

  /** Omits overridden plugins. */
  ofKinds<K extends Kind>(kinds: readonly K[]): readonly Extract<AnyPlugin, { kind: K }>[] {
    const isWanted = (plugin: AnyPlugin): plugin is Extract<AnyPlugin, { kind: K }> =>
      (kinds as readonly string[]).includes(plugin.kind)
    const known = this.#byKinds.get(kinds.join())
    if (known !== undefined) return known as readonly Extract<AnyPlugin, { kind: K }>[]
    const seen = new Set<string>()
    const found = this.#plugins.filter(isWanted).filter(({ className }) => {
      if (seen.has(className)) return false
      seen.add(className)
      return true
    })
    this.#byKinds.set(kinds.join(), found)
    return found
  }
}

function namesOf(plugin: AnyPlugin): readonly string[] {
  const simple = simpleName(plugin.className)
  const aliases = SUFFIXES[plugin.kind]
    .filter((suffix) => simple.endsWith(suffix) && simple !== suffix)
    .map((suffix) => simple.slice(0, -suffix.length))
  return [plugin.className, simple, ...aliases]
}

export function simpleName(className: string): string {
  return className.slice(className.lastIndexOf('.') + 1)
}
