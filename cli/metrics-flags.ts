// The metrics options of the commands that run one node or one worker.
import { InvalidArgumentError } from 'commander'
import { isHostName, type HttpOptions } from '../fixture/http-options.ts'
import { ConfigError } from '../src/base/errors.ts'

const MAX_PORT = 65_535

export interface MetricsFlags {
  readonly metricsPort?: number
  readonly metricsHost?: string
  readonly allowedHost?: readonly string[]
}

/** Returns null without `--metrics-port`. Throws `ConfigError` if another flag then has no effect. */
export function toMetricsOptions(flags: MetricsFlags): HttpOptions | null {
  const { metricsPort: port, metricsHost: host, allowedHost: allowedHosts = [] } = flags
  if (port !== undefined) return { port, host, allowedHosts }
  if (host !== undefined) throw new ConfigError('--metrics-host requires --metrics-port')
  if (allowedHosts.length > 0) throw new ConfigError('--allowed-host requires --metrics-port')
  return null
}

export function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_PORT) return Number(text)
  throw new InvalidArgumentError(`Expected a port from 0 to ${MAX_PORT}.`)
}

export function parseHost(text: string): string {
  if (isHostName(text)) return text
  throw new InvalidArgumentError('Expected a host name or IP address, without a scheme or port.')
}
