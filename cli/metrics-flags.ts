// The metrics options of the commands that run one node or one worker.
import type { HttpOptions } from '../src/base/http-options.ts'
import { ConfigError } from '../src/base/errors.ts'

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
