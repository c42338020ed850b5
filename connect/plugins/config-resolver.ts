import {
  checkUnresolved,
  declaredProviders,
  referencesIn,
  substitute,
  type ConfigReference,
  type Substitution,
} from '../../src/base/config-references.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { ConfigProvider, ProvidedConfig, Properties } from '../api/plugin-types.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import type { Plugins } from './plugins.ts'

export interface ResolvedProperties extends Substitution {
  /** The shortest TTL of the resolved values, or null if none expires. */
  readonly ttlMs: number | null
}

/** Replaces config provider references with their values (KIP-297). */
export class ConfigResolver {
  readonly #providers = new Map<string, ConfigProvider>()

  /** Creates the providers listed in the worker's `config.providers`. Throws `ConfigError`. */
  constructor(worker: Properties, plugins: Plugins) {
    for (const { name, classSetting, className, parameters } of declaredProviders(worker)) {
      if (className === '') {
        throw new ConfigError(`config.providers lists "${name}", but ${classSetting} is missing`)
      }
      const plugin = plugins.find(['config-provider'], className, classSetting)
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
    const ttls = [...provided.values()].flatMap(({ ttlMs }) => ttlMs ?? [])
    return {
      ...substitute(properties, (reference) => provided.get(locationOf(reference))?.values),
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
      for (const reference of referencesIn(text)) {
        if (!this.#providers.has(reference.provider)) continue
        const location = locationOf(reference)
        locations.set(location, (locations.get(location) ?? new Set()).add(reference.key))
      }
    }
    return locations
  }
}

/**
 * Resolves the worker's own settings, except `plugin.path`, which locates the providers. Rejects
 * with `ConfigError` if a security setting keeps a reference.
 */
export async function resolveWorkerProperties(
  properties: Properties,
  plugins: Plugins,
  log?: WorkerLogger,
): Promise<Properties> {
  const resolver = new ConfigResolver(properties, plugins)
  try {
    const result = await resolver.resolve(properties)
    for (const warning of checkUnresolved(result)) log?.emit('setting.ignored', 'warn', warning)
    const path = properties['plugin.path']
    return path === undefined ? result.properties : { ...result.properties, 'plugin.path': path }
  } finally {
    resolver.close()
  }
}

function locationOf({ provider, path }: ConfigReference): string {
  return JSON.stringify([provider, path])
}
