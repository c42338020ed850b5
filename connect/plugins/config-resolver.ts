import { withPrefix } from '../../src/base/with-prefix.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { ConfigProvider, ProvidedConfig, Properties } from '../api/plugin-types.ts'
import type { Plugins } from './plugins.ts'

/** Also consumes an unclosed placeholder, so that a search takes linear time. */
const PLACEHOLDER = /\$\{[^}]*\}?/g

export interface ResolvedProperties {
  readonly properties: Properties
  /** The shortest TTL of the resolved values, or null if none expires. */
  readonly ttlMs: number | null
}

/** Replaces config provider references with their values (KIP-297). */
export class ConfigResolver {
  readonly #providers = new Map<string, ConfigProvider>()

  /** Creates the providers listed in the worker's `config.providers`. Throws `ConfigError`. */
  constructor(worker: Properties, plugins: Plugins) {
    const names = (worker['config.providers'] ?? '').split(',').map((name) => name.trim())
    for (const name of names.filter((each) => each !== '')) {
      const setting = `config.providers.${name}.class`
      const className = (worker[setting] ?? '').trim()
      if (className === '') {
        throw new ConfigError(`config.providers lists "${name}", but ${setting} is missing`)
      }
      const plugin = plugins.find(['config-provider'], className, setting)
      const parameters = withPrefix(worker, `config.providers.${name}.param.`)
      plugin.config.parse(parameters)
      this.#providers.set(name, plugin.create(parameters))
    }
  }

  /** Leaves unknown references unchanged. Rejects if a provider throws. */
  async resolve(properties: Properties): Promise<ResolvedProperties> {
    const provided = new Map<string, ProvidedConfig>()
    for (const [location, keys] of this.#keysByLocation(properties)) {
      const [provider = '', path = ''] = JSON.parse(location) as readonly string[]
      const found = await this.#providers.get(provider)?.get(path, [...keys])
      if (found !== undefined) provided.set(location, found)
    }
    if (provided.size === 0) return { properties, ttlMs: null }
    const replace = (text: string): string =>
      text.replace(PLACEHOLDER, (placeholder) => {
        const reference = parseReference(placeholder)
        return (
          (reference && provided.get(locationOf(reference))?.values[reference.key]) ?? placeholder
        )
      })
    const entries = Object.entries(properties).map(([name, text]) => [name, replace(text)] as const)
    const ttls = [...provided.values()].flatMap(({ ttlMs }) => ttlMs ?? [])
    return {
      properties: Object.fromEntries(entries),
      ttlMs: ttls.length === 0 ? null : Math.min(...ttls),
    }
  }

  close(): void {
    for (const provider of this.#providers.values()) provider.close?.()
  }

  /** Groups the referenced keys by provider and path. */
  #keysByLocation(properties: Properties): ReadonlyMap<string, ReadonlySet<string>> {
    const locations = new Map<string, Set<string>>()
    for (const text of Object.values(properties)) {
      for (const [placeholder] of text.matchAll(PLACEHOLDER)) {
        const reference = parseReference(placeholder)
        if (reference === null || !this.#providers.has(reference.provider)) continue
        const location = locationOf(reference)
        locations.set(location, (locations.get(location) ?? new Set()).add(reference.key))
      }
    }
    return locations
  }
}

/** Resolves the worker's own settings, except `plugin.path`, which locates the providers. */
export async function resolveWorkerProperties(
  properties: Properties,
  plugins: Plugins,
): Promise<Properties> {
  const resolver = new ConfigResolver(properties, plugins)
  try {
    const { properties: resolved } = await resolver.resolve(properties)
    const path = properties['plugin.path']
    return path === undefined ? resolved : { ...resolved, 'plugin.path': path }
  } finally {
    resolver.close()
  }
}

interface Reference {
  readonly provider: string
  readonly path: string
  readonly key: string
}

/** Reads `${provider:key}` or `${provider:path:key}`, as Kafka's ConfigTransformer does. */
function parseReference(placeholder: string): Reference | null {
  if (!placeholder.endsWith('}')) return null
  const [provider = '', second, ...rest] = placeholder.slice(2, -1).split(':')
  if (second === undefined) return null
  return rest.length === 0
    ? { provider, path: '', key: second }
    : { provider, path: second, key: rest.join(':') }
}

function locationOf({ provider, path }: Reference): string {
  return JSON.stringify([provider, path])
}
