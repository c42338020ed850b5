import { ConfigError } from './errors.ts'
import { withPrefix } from './with-prefix.ts'

type Properties = Readonly<Record<string, string>>

/** Also consumes an unclosed placeholder, so that a search takes linear time. */
const PLACEHOLDER = /\$\{[^}]*\}?/g
const SECURITY_SETTING =
  /(^|\.)(ssl|sasl|security|principal|authorizer|acl|auth|policy\.class|override\.(policy|allowlist)|super\.users)(\.|$)|password|secret/

/** A config provider reference: `${provider:key}` or `${provider:path:key}` (KIP-297). */
export interface ConfigReference {
  readonly provider: string
  /** Empty if the reference has no path. */
  readonly path: string
  readonly key: string
}

/** An entry of `config.providers`. */
export interface DeclaredProvider {
  readonly name: string
  /** The name of the setting that holds `className`. */
  readonly classSetting: string
  /** Empty if it is not set. */
  readonly className: string
  readonly parameters: Properties
}

export interface Substitution {
  readonly properties: Properties
  /** The first reference without a value in each setting, by setting name. */
  readonly unresolved: ReadonlyMap<string, ConfigReference>
}

/** Whether the setting is `config.providers` or configures one of its entries. */
export function isProviderSetting(name: string): boolean {
  return name === 'config.providers' || name.startsWith('config.providers.')
}

/** Whether the setting, under any prefix, holds a secret or controls access or encryption. */
export function isSecuritySetting(name: string): boolean {
  return SECURITY_SETTING.test(name)
}

export function declaredProviders(properties: Properties): readonly DeclaredProvider[] {
  const names = (properties['config.providers'] ?? '').split(',').map((name) => name.trim())
  return names
    .filter((name) => name !== '')
    .map((name) => {
      const classSetting = `config.providers.${name}.class`
      return {
        name,
        classSetting,
        className: (properties[classSetting] ?? '').trim(),
        parameters: withPrefix(properties, `config.providers.${name}.param.`),
      }
    })
}

export function referencesIn(text: string): readonly ConfigReference[] {
  return (text.match(PLACEHOLDER) ?? []).flatMap((match) => parseReference(match) ?? [])
}

/**
 * Replaces each reference with its key's entry in the values that `valuesAt` returns. A reference
 * without a value stays as it is, and substituted text is not searched again.
 */
export function substitute(
  properties: Properties,
  valuesAt: (reference: ConfigReference, setting: string) => Properties | undefined,
): Substitution {
  const unresolved = new Map<string, ConfigReference>()
  const replace = (name: string, placeholder: string): string => {
    const reference = parseReference(placeholder)
    if (reference === null) return placeholder
    const values = valuesAt(reference, name) ?? {}
    const value = Object.hasOwn(values, reference.key) ? values[reference.key] : undefined
    if (value === undefined && !unresolved.has(name)) unresolved.set(name, reference)
    return value ?? placeholder
  }
  const entries = Object.entries(properties).map(
    ([name, text]) => [name, text.replace(PLACEHOLDER, (match) => replace(name, match))] as const,
  )
  return { properties: Object.fromEntries(entries), unresolved }
}

/**
 * Throws `ConfigError` for an unresolved reference in a security setting, where Kafka would use the
 * placeholder as the password. Returns warnings for the others. The messages omit the reference,
 * because it may be part of a literal password.
 */
export function checkUnresolved({ properties, unresolved }: Substitution): readonly string[] {
  const declared = new Set(declaredProviders(properties).map(({ name }) => name))
  return [...unresolved].map(([name, { provider }]) => {
    const cause = declared.has(provider)
      ? `config provider "${provider}" has no value for it. Check the path, the key and the provider's settings.`
      : 'its provider is not listed in config.providers.'
    const message = `${name} has an unresolved \${...} reference: ${cause}`
    if (isSecuritySetting(name)) throw new ConfigError(message)
    return message
  })
}

/** Splits a placeholder as Kafka's ConfigTransformer does, but keeps `C:\` in a path. */
function parseReference(placeholder: string): ConfigReference | null {
  if (!placeholder.endsWith('}')) return null
  const [provider = '', second, ...rest] = placeholder.slice(2, -1).split(':')
  if (second === undefined) return null

  const hasDrive = rest.length > 1 && /^[a-z]$/i.test(second) && rest[0]?.startsWith('\\')
  if (hasDrive) return { provider, path: `${second}:${rest[0]}`, key: rest.slice(1).join(':') }

  return rest.length === 0
    ? { provider, path: '', key: second }
    : { provider, path: second, key: rest.join(':') }
}
