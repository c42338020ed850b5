import type { ConfigDef } from '../../src/base/config-def.ts'
import { isProviderSetting } from '../../src/base/config-references.ts'
import { trimValue } from '../../src/base/config-value.ts'
import { nearestName } from '../../src/base/nearest-name.ts'
import { findUnsupported, listedNames } from '../../src/base/setting-support.ts'

type Properties = Readonly<Record<string, string>>

/** `listener.name.LISTENER.` and a SASL mechanism, both optional (KIP-103, KIP-86). */
const LISTENER_SETTING =
  /^((?:listener\.name\.([^.]+)\.)?(?:(?:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi)\.(?=sasl\.|connections\.max\.reauth\.ms$))?)(.+)$/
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
    const { listener, base } = splitSettingName(name)
    if (listener !== null && !PER_LISTENER.test(base)) return null
    const key = this.#def.keys.get(base)
    const unsupported = findUnsupported('broker', { name, base, text }, key)
    if (unsupported?.isRejected === true) return unsupported.message
    if (key === undefined) return null
    const problem = this.#def.problemWith(
      base,
      listener === null ? text : this.normalize(name, text),
    )
    return problem?.replace(`configuration ${base}`, () => `configuration ${name}`) ?? null
  }

  /** The warning for a known setting that has no effect on a node with these properties, or null. */
  warningFor(name: string, text: string, properties: Properties): string | null {
    const { listener, base } = splitSettingName(name)
    if (listener !== null) {
      if (!PER_LISTENER.test(base)) return `${name} has no effect. ${base} is not set per listener.`
      const names = listenerNames(properties)
      if (!names.includes(listener)) {
        return `${name} has no effect. The prefix must name a listener in lower case: ${names.join(', ')}.`
      }
    }
    const unsupported = findUnsupported('broker', { name, base, text }, this.#def.keys.get(base))
    return unsupported?.message ?? null
  }

  #known(): ReadonlySet<string> {
    this.#names ??= new Set([...this.#def.keys.keys(), ...listedNames('broker')])
    return this.#names
  }
}

/** A broker also uses the settings of controller listeners, which it connects to but does not open. */
function listenerNames(properties: Properties): readonly string[] {
  const { listeners = 'PLAINTEXT', 'controller.listener.names': controllers = '' } = properties
  const entries = `${listeners},${controllers}`.split(',').filter((entry) => entry.trim() !== '')
  return [...new Set(entries.map((entry) => entry.replace(/:.*/s, '').trim().toLowerCase()))]
}
