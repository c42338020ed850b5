// Kafka ignores a setting whose name it does not know. That is safe for most security settings,
// because a missing password or super user only denies access. It is not safe for a restriction: a
// setting without which a check stays off.
import { distance } from 'fastest-levenshtein'
import { ConfigError } from './errors.ts'
import type { PropertyEntry } from './properties-text.ts'

type Properties = Readonly<Record<string, string>>

export interface Restriction {
  readonly name: string
  /** Other names that users write for it, in lower case and without separators. */
  readonly variants?: RegExp
  /** Matches the values that restrict anything. Default: all but those in `OFF`. */
  readonly values?: RegExp
}

const OFF = /^(|none|false|0|plaintext)$/i
const SECURED_PROTOCOL = /ssl|sasl|https/i
const MAX_EDITS = 2
/** More than any restriction has. It bounds the work for a long name. */
const MAX_SEGMENTS = 8
/** Java reads such a line as a setting, but its author has turned it off. */
const COMMENTED_OUT = /^(;|\/\/)/
const PROPERTY_NAME = /^(?![^a-z]*$)[\w.>-]+$/
/** Also as in a shell, YAML or JSON. The lookbehind and the limit keep a search linear. */
const ASSIGNMENT = /(?<![\w.-])([\w.-]+)["'”’]?\s*([=:＝：])(?=\s*["'“‘]?([^\s"'”’]{0,200}))/g

export const CLIENT_AUTH: Restriction = {
  name: 'ssl.client.auth',
  variants: /^(ssl|tls)((need|require|verify)client|.*(?<!o|re)auth(?!ori))|^clientauth/,
  values: /^(req|need|want|mandatory|optional|enable|(true|yes|on|1)$)/i,
}
export const LISTENERS: Restriction = { name: 'listeners', values: SECURED_PROTOCOL }
export const SECURITY_PROTOCOL: Restriction = {
  name: 'security.protocol',
  values: SECURED_PROTOCOL,
}

/** Without a trust store, every public CA is trusted. */
export const TLS_RESTRICTIONS: readonly Restriction[] = [
  { name: 'ssl.truststore.location', variants: /^ssltruststore(file|path)?$/ },
  { name: 'ssl.truststore.certificates', variants: /^ssltruststorecerts?$/ },
  { name: 'ssl.enabled.protocols', variants: /^sslprotocols$/ },
  { name: 'ssl.cipher.suites', variants: /^ssl(enabled)?cipher/ },
]

export const CLIENT_RESTRICTIONS: readonly Restriction[] = [SECURITY_PROTOCOL, ...TLS_RESTRICTIONS]

export const REST_RESTRICTIONS: readonly Restriction[] = [
  CLIENT_AUTH,
  LISTENERS,
  { name: 'rest.extension.classes', variants: /^restextensions?(class|$)|^authenticationmethod$/ },
]

export interface RestrictionMatch {
  /** The part of the given name before the restriction, with its dot. */
  readonly prefix: string
  readonly name: string
}

/**
 * The restriction that a setting spells or misspells, after any prefix. Null if there is none, or
 * if the value restricts nothing.
 */
export function matchRestriction(
  name: string,
  text: string,
  restrictions: readonly Restriction[],
): RestrictionMatch | null {
  if (COMMENTED_OUT.test(name)) return null
  const candidates = restrictions.filter((each) => restricts(each, text))
  // The shortest suffix comes first, because a listener may be named SSL.
  const starts = [0, ...[...name.matchAll(/\./g)].map(({ index }) => index + 1)]
  const suffixes = starts.slice(-MAX_SEGMENTS).reverse()
  const tests = [
    (given: string, each: Restriction) => distance(given, squash(each.name)) <= MAX_EDITS,
    (given: string, each: Restriction) => isReordered(given, each.name),
    (given: string, each: Restriction) => given.startsWith(squash(each.name)) && each !== LISTENERS,
    (given: string, each: Restriction) => each.variants?.test(given) === true,
  ]
  for (const test of tests) {
    for (const start of suffixes) {
      const given = squash(name.slice(start))
      const found = candidates.find((each) => test(given, each))
      if (found !== undefined) return { prefix: name.slice(0, start), name: found.name }
    }
  }
  return null
}

/**
 * Throws `ConfigError` if the unknown setting `name` is a misspelled restriction, or one under a
 * wrong prefix. `placeOf` maps the given prefix to the right one, or to null if it belongs to a
 * plugin. A duplicate of the right setting is harmless.
 */
export function rejectIgnoredRestriction(
  name: string,
  properties: Properties,
  restrictions: readonly Restriction[],
  placeOf: (match: RestrictionMatch) => string | null,
): void {
  const text = properties[name] ?? ''
  const match = matchRestriction(name, text, restrictions)
  const prefix = match && placeOf(match)
  if (match === null || prefix === null) return
  const intended = prefix + match.name
  if (properties[intended]?.trim().toLowerCase() === text.trim().toLowerCase()) return
  throw weakenedSecurity(`${name} has no effect (did you mean "${intended}"?)`, name)
}

/**
 * Merges the entries of a properties file and of the sources that override it; the last value wins.
 * Warns if that turns a restriction off. Throws `ConfigError` for a restriction that is not read as
 * a setting, such as `export KAFKA_SSL_CLIENT_AUTH=required` or a line after a stray backslash.
 */
export function mergeSettings(
  entries: readonly PropertyEntry[],
  restrictions: readonly Restriction[],
  warn: (message: string) => void,
): Properties {
  const merged = Object.fromEntries(entries)
  for (const [name, text] of entries) {
    const hidden = findHiddenRestriction(name, text, restrictions)
    if (hidden !== null && merged[hidden.name]?.trim() !== hidden.value) {
      throw weakenedSecurity(
        `${hidden.name} is read as part of the setting "${name}" (write ${hidden.name}=VALUE on a line of its own)`,
      )
    }
    const last = merged[name] ?? ''
    if (last === text || matchRestriction(name, text, restrictions) === null) continue
    const isWeaker = /^required/i.test(text) && /^requested/i.test(last)
    if (isWeaker || matchRestriction(name, last, restrictions) === null) {
      warn(`${name} is set more than once, and its last value turns the check off`)
    }
  }
  return merged
}

function findHiddenRestriction(
  name: string,
  text: string,
  restrictions: readonly Restriction[],
): { readonly name: string; readonly value: string } | null {
  // The options of a login module may have the names of TLS settings.
  if (COMMENTED_OUT.test(name) || name.endsWith('jaas.config')) return null
  const line = PROPERTY_NAME.test(name) ? text : `${name} = ${text}`
  for (const [, given = '', separator, value = ''] of line.matchAll(ASSIGNMENT)) {
    const found = restrictions.find(
      (each) =>
        squash(given).endsWith(squash(each.name)) &&
        restricts(each, value) &&
        // A protocol map may have an entry such as ALL_LISTENERS:SSL.
        (each !== LISTENERS || separator === '='),
    )
    if (found !== undefined) return { name: found.name, value }
  }
  return null
}

/** `setting` names a setting that Kafka would ignore. */
export function weakenedSecurity(problem: string, setting?: string): ConfigError {
  const message = `${problem}, and ignoring it would weaken security`
  return new ConfigError(message, { setting, ignoredSetting: setting })
}

/** The warning for a client whose `security.protocol` does not use its login or its stores. */
export function findUnusedClientSecurity(properties: Properties, prefix = ''): string | null {
  const textOf = (name: string): string => properties[prefix + name]?.trim() ?? ''
  const protocol = textOf('security.protocol').toUpperCase()
  const unused = [
    ...(protocol.startsWith('SASL') ? [] : ['sasl.jaas.config']),
    ...(protocol.endsWith('SSL') ? [] : ['ssl.truststore.location', 'ssl.truststore.certificates']),
  ].find((name) => textOf(name) !== '')
  if (unused === undefined) return null
  const needed = unused.startsWith('ssl.') ? 'SSL' : 'SASL_PLAINTEXT'
  return `${prefix}${unused} has no effect unless ${prefix}security.protocol is ${needed} or SASL_SSL`
}

function restricts({ values }: Restriction, text: string): boolean {
  const value = text.trim().replaceAll(/^["'“‘]|["'”’]$/g, '')
  return values?.test(value) ?? !OFF.test(value)
}

function isReordered(squashed: string, name: string): boolean {
  return (
    squashed.length === squash(name).length &&
    name.split('.').every((word) => squashed.includes(word))
  )
}

function squash(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z]/g, '')
}
