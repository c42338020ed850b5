import type { ConfigProblem } from '../../src/base/errors.ts'
import { validateText, type ConfigDef } from '../../src/base/config-def.ts'
import { isProviderSetting } from '../../src/base/config-references.ts'
import { trimValue } from '../../src/base/config-value.ts'
import { nearestName } from '../../src/base/nearest-name.ts'
import { findUnsupported, isCoveredByFeature, listedNames } from '../../src/base/setting-support.ts'

type Properties = Readonly<Record<string, string>>

/** `listener.name.LISTENER.` and a SASL mechanism, both optional (KIP-103, KIP-86). */
const LISTENER_SETTING =
  /^((?:listener\.name\.([^.]+)\.)?(?:(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\.(?=sasl\.|connections\.max\.reauth\.ms$))?)(.+)$/
/** Matches the protocol layer without which a listener is open, although it has this setting. */
const NEEDS_LAYER =
  /^(ssl(?=\.(client\.auth|keystore\.(location|key))$)|sasl(?=\.(enabled\.mechanisms|jaas\.config)$))/
const PER_LISTENER =
  /^(ssl\.|sasl\.|security\.providers$|principal\.builder\.class$|connections\.max\.reauth\.ms$|max\.connections$|max\.connection\.creation\.rate$|num\.network\.threads$)/
const TIERED_STORAGE_PLUGIN = /^(rsm|rlmm)\.config\./

export interface SettingName {
  /** The listener and mechanism prefix, or the empty string. */
  readonly prefix: string
  readonly listener: string | null
  readonly base: string
}

export function splitSettingName(name: string): SettingName {
  const [, prefix = '', listener = null, base = name] = LISTENER_SETTING.exec(name) ?? []
  return { prefix, listener, base }
}

/** Checks broker settings, with or without a listener prefix, against the table of settings. */
export class SettingChecks {
  readonly #def: ConfigDef
  #names: ReadonlySet<string> | null = null

  constructor(def: ConfigDef) {
    this.#def = def
  }

  isKnown(name: string): boolean {
    if (this.#def.keys.has(name) || isProviderSetting(name)) return true
    return TIERED_STORAGE_PLUGIN.test(name) || this.#known().has(splitSettingName(name).base)
  }

  /** Returns ` (did you mean "x"?)`, or the empty string. */
  suggestionFor(name: string): string {
    const { prefix, base } = splitSettingName(name)
    const nearest = nearestName(base, this.#known())
    return nearest === null ? '' : ` (did you mean "${prefix}${nearest}"?)`
  }

  /** Kafka ignores case in a listener's own `ssl.client.auth`, but not in the broker-wide one. */
  normalize(name: string, text: string): string {
    const value = trimValue(text)
    return name.endsWith('.ssl.client.auth') ? value.toLowerCase() : value
  }

  /** The error for an invalid value, or for an unsupported one that would weaken security. */
  problemWith(name: string, text: string): string | null {
    return this.findProblem(name, text)?.message ?? null
  }

  /** Like `problemWith`. Only the message of an `unsupported` problem never quotes the value. */
  findProblem(name: string, text: string): ConfigProblem | null {
    const { listener, base } = splitSettingName(name)
    if (listener !== null && !isPerListener(base)) return null
    const key = this.#def.keys.get(base)
    const unsupported = findUnsupported('broker', { name, base, text }, key)
    if (unsupported?.isRejected === true) {
      return { kind: 'unsupported', message: unsupported.message }
    }
    if (key === undefined) return null
    return validateText({ ...key, name }, listener === null ? text : this.normalize(name, text))
  }

  /** The warning for a known setting that has no effect on a node with these properties, or null. */
  warningFor(name: string, text: string, properties: Properties): string | null {
    const { listener, base } = splitSettingName(name)
    if (listener !== null) {
      if (!isPerListener(base)) return `${name} has no effect. ${base} is not set per listener.`
      const names = [...listenerProtocols(properties).keys()]
      if (!names.includes(listener)) {
        return `${name} has no effect. The prefix must name a listener in lower case: ${names.join(', ')}.`
      }
    }
    const missing = missingFor(name, text, properties)
    if (missing !== null) return `${name} has no effect without ${missing}.`
    if (isCoveredByFeature('broker', name, (each) => properties[each])) return null
    const unsupported = findUnsupported('broker', { name, base, text }, this.#def.keys.get(base))
    return unsupported?.message ?? null
  }

  #known(): ReadonlySet<string> {
    this.#names ??= new Set([...this.#def.keys.keys(), ...listedNames('broker')])
    return this.#names
  }
}

export function isPerListener(base: string): boolean {
  return PER_LISTENER.test(base)
}

/** The entries of `listener.security.protocol.map`, by listener name in lower case. */
export function mappedProtocols(properties: Properties): ReadonlyMap<string, string> {
  const entries = (properties['listener.security.protocol.map'] ?? '').split(',').map((entry) => {
    const [name = '', protocol = ''] = entry.split(':').map((part) => part.trim())
    return [name.toLowerCase(), protocol.toUpperCase()] as const
  })
  return new Map(entries)
}

/**
 * The security protocols of a node's listeners, by name in lower case, before any validation. A
 * broker also uses the settings of controller listeners, which it connects to but does not open.
 */
export function listenerProtocols(properties: Properties): ReadonlyMap<string, string> {
  const { listeners = 'PLAINTEXT', 'controller.listener.names': controllers = '' } = properties
  const entries = `${listeners},${controllers}`.split(',').filter((entry) => entry.trim() !== '')
  const names = entries.map((entry) => entry.replace(/:.*/s, '').trim().toLowerCase())
  const mapped = mappedProtocols(properties)
  const implied = (name: string): string =>
    /^(ssl|sasl_ssl|sasl_plaintext)$/.test(name) ? name.toUpperCase() : 'PLAINTEXT'
  return new Map(names.map((name) => [name, mapped.get(name) ?? implied(name)]))
}

/** What a node lacks for a security setting to apply, or null. */
function missingFor(name: string, text: string, properties: Properties): string | null {
  if (text === '' || text === 'none') return null
  const isDenying = name === 'allow.everyone.if.no.acl.found' && text.toLowerCase() !== 'true'
  if (isDenying || name === 'super.users') {
    return properties['authorizer.class.name'] ? null : 'authorizer.class.name'
  }
  const { listener, base } = splitSettingName(name)
  const layer = NEEDS_LAYER.exec(base)?.[0].toUpperCase()
  if (layer === undefined) return null
  const isUsed = [...listenerProtocols(properties)].some(
    ([each, protocol]) => each === (listener ?? each) && protocol.includes(layer),
  )
  if (isUsed) return null
  return listener === null ? `a listener that uses ${layer}` : `${layer} on that listener`
}
