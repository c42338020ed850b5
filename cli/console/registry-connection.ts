import { rejectUnsupported } from '../../connectors/converters/converter-settings.ts'
import {
  isClientSetting,
  registryClientOptions,
} from '../../platform/registry/client/client-settings.ts'
import { RegistryClient } from '../../platform/registry/client/index.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { Properties } from '../../src/client/index.ts'
import { toolHost } from '../tool-host.ts'

const URL_PROPERTY = 'schema.registry.url'

export interface RegistryContext {
  readonly warn: (message: string) => void
  /** Cancels the pending requests when the tool stops. */
  readonly signal: AbortSignal
}

/** Warns about properties that are neither `known` nor client settings. Throws `ConfigError`. */
export function openRegistry(
  configured: Properties,
  known: readonly string[],
  { warn, signal }: RegistryContext,
): RegistryClient {
  const { env, readFile, createConnection } = toolHost()
  const properties = { [URL_PROPERTY]: env['SCHEMA_REGISTRY_URL'] ?? '', ...configured }
  rejectUnsupported(properties)
  const options = registryClientOptions(properties, readFile)
  for (const entry of Object.keys(properties)) {
    if (known.includes(entry) || isClientSetting(entry, properties)) continue
    // An entry without "=" is all name, so the rest of it may be a password.
    const name = entry.replace(/[^\w.-].*/s, '')
    warn(`property ${name} has no effect${didYouMean(name, [...known, URL_PROPERTY])}`)
  }
  return new RegistryClient({ ...options, createConnection, signal })
}
