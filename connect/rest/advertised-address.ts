import { networkInterfaces } from 'node:os'
import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Listener } from '../config/listener-settings.ts'
import type { RestAddress } from '../herder/rest-api.ts'

/**
 * Returns the advertised address. It uses the listener for `rest.advertised.listener`, or else
 * prefers HTTP; `rest.advertised.*` overrides the host and port. `listeners` must have their bound
 * ports. Throws `ConfigError`.
 */
export function advertisedAddress(config: Config, listeners: readonly Listener[]): RestAddress {
  const wanted = config.nullableString('rest.advertised.listener')?.toLowerCase() ?? null
  if (wanted !== null && wanted !== 'http' && wanted !== 'https') {
    throw new ConfigError(`rest.advertised.listener is "${wanted}", expected http or https`)
  }
  const hasHttp = listeners.some(({ protocol }) => protocol === 'http')
  const protocol = wanted ?? (hasHttp ? 'http' : 'https')
  const listener = listeners.find((each) => each.protocol === protocol) ?? listeners[0]
  const named = config.nullableString('rest.advertised.host.name') ?? ''
  const host = named || hostOf(listener?.host ?? '')
  const port = config.nullableNumber('rest.advertised.port') ?? listener?.port ?? 0
  const shown = host.includes(':') ? `[${host}]` : host
  return { advertisedUrl: `${protocol}://${shown}:${port}/`, workerId: `${host}:${port}` }
}

/** Replaces a wildcard host with one of this machine's addresses. */
function hostOf(host: string): string {
  if (host !== '' && host !== '0.0.0.0' && host !== '::') return host
  const outside = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)
  return outside?.address ?? '127.0.0.1'
}
