import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'

const PRINCIPAL_NAMES = new Set(['sasl.jaas.config', 'sasl.mechanism', 'security.protocol'])
const SUFFIX = 'ConnectorClientConfigOverridePolicy'

/** Decides which client settings a connector may override (KIP-458). */
export interface OverridePolicy {
  readonly name: string
  allows(setting: string): boolean
}

/** The policy of `connector.client.config.override.policy`. Throws `ConfigError`. */
export function overridePolicy({ config }: { readonly config: Config }): OverridePolicy {
  const className = config.string('connector.client.config.override.policy')
  const name = className.slice(className.lastIndexOf('.') + 1).replace(SUFFIX, '')
  switch (name) {
    case 'All':
      return { name, allows: () => true }
    case 'None':
      return { name, allows: () => false }
    case 'Principal':
      return { name, allows: (setting) => PRINCIPAL_NAMES.has(setting) }
    case 'Allowlist': {
      const allowed = new Set(config.list('connector.client.config.override.allowlist'))
      return { name, allows: (setting) => allowed.has(setting) }
    }
    default:
      throw new ConfigError(
        `connector.client.config.override.policy is "${className}", expected All, None, Principal or Allowlist`,
      )
  }
}

/** Kafka's validation error for a forbidden override. */
export function forbiddenByPolicy(policy: OverridePolicy, setting: string): string {
  return `The '${policy.name}' policy does not allow '${setting}' to be overridden in the connector configuration.`
}
