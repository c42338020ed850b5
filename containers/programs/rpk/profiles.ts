// rpk's connection settings, by the names that `-X` uses.
import { textOf } from '../../images/redpanda-config.ts'
import type { ProgramCall } from '../../model/program.ts'
import { isObject } from '../../../src/base/is-object.ts'
import { splitPair, type Flags } from '../flags.ts'
import { findFile, readMapping, writeOutput } from '../files.ts'
import { ProgramExit, unsupported } from '../outcome.ts'

export type RpkSettings = Map<string, string>

/** Each setting's path in a profile, its older variable and its older flags. */
const SETTINGS: Readonly<
  Record<string, readonly [path: string, variable?: string, ...flags: string[]]>
> = {
  brokers: ['kafka_api.brokers', 'BROKERS', 'brokers'],
  user: ['kafka_api.sasl.user', 'SASL_USERNAME', 'user'],
  pass: ['kafka_api.sasl.password', 'SASL_PASSWORD', 'password'],
  'sasl.mechanism': ['kafka_api.sasl.mechanism', 'SASL_MECHANISM', 'sasl-mechanism'],
  'tls.enabled': ['kafka_api.tls.enabled', undefined, 'tls-enabled'],
  'tls.ca': ['kafka_api.tls.ca_file', 'TLS_TRUSTSTORE', 'tls-truststore'],
  'tls.cert': ['kafka_api.tls.cert_file', 'TLS_CERT', 'tls-cert'],
  'tls.key': ['kafka_api.tls.key_file', 'TLS_KEY', 'tls-key'],
  'tls.insecure_skip_verify': ['kafka_api.tls.insecure_skip_verify'],
  'admin.hosts': ['admin_api.addresses', 'API_ADMIN_ADDRS', 'api-urls', 'hosts', 'admin-url'],
  'registry.hosts': ['schema_registry.addresses'],
}
const OLD_PATHS: ReadonlyMap<string, string> = new Map([
  ['kafka_api.sasl.type', 'sasl.mechanism'],
  ['kafka_api.tls.truststore_file', 'tls.ca'],
])
/** These have no effect: a ready local server never times out, and the admin API is emulated. */
const NEUTRAL =
  /^(globals\.\w*timeout\w*|admin(_api)?\.tls\..*|name|description|prompt|from_cloud)$/

export const CONNECTION_OPTIONS = `
  config-opt|X= config= profile= verbose|v brokers= user= password= sasl-mechanism=
  tls-enabled tls-truststore= tls-cert= tls-key= api-urls= hosts= admin-url=`

/** The container's rpk.yaml. */
export class Profiles {
  readonly byName: Map<string, RpkSettings> = new Map()
  current: string
  readonly #call: ProgramCall
  readonly #path: string

  constructor(call: ProgramCall, flags: Flags) {
    const directory = call.env['XDG_CONFIG_HOME'] ?? `${call.env['HOME'] ?? ''}/.config`
    this.#call = call
    this.#path = flags.value('config') ?? `${directory}/rpk/rpk.yaml`

    const { current_profile: current, profiles } = readMapping(call, this.#path)
    this.current = typeof current === 'string' ? current : ''
    for (const profile of [profiles].flat().filter(isObject)) {
      this.byName.set(String(profile['name']), settingsOfProfile(profile))
    }
  }

  get(name: string): RpkSettings {
    const settings = this.byName.get(name)
    if (settings === undefined) throw new ProgramExit(1, `profile "${name}" does not exist`)
    return settings
  }

  async save(): Promise<void> {
    const profiles = [...this.byName].map(([name, settings]) => ({
      name,
      ...Object.fromEntries(settings),
    }))
    const text = JSON.stringify({ current_profile: this.current, profiles })

    await this.#call.exec(['mkdir', '-p', this.#path.replace(/[^/]*$/, '.')])
    await writeOutput(this.#call, this.#path, Buffer.from(text), 1)
  }
}

/** Flags override variables, which override the profile or, without one, redpanda.yaml. */
export function readSettings(call: ProgramCall, flags: Flags): RpkSettings {
  const file = flags.value('config')
  if (file !== undefined && findFile(call, file) === null) {
    call.warn("rpk ignores --config, which names no file; the option for a topic's config is -c")
  }

  const profiles = new Profiles(call, flags)
  const profile = flags.value('profile') ?? call.env['RPK_PROFILE'] ?? profiles.current
  const settings =
    profile === ''
      ? settingsOfProfile(
          readMapping(call, file ?? '/etc/redpanda/redpanda.yaml')['rpk'],
          /^(\w+_api|schema_registry)\./,
        )
      : profiles.get(profile)

  for (const [name, [, variable, ...oldFlags]] of Object.entries(SETTINGS)) {
    const isList = name === 'brokers' || name === 'admin.hosts'
    const value =
      (isList ? flags.values(...oldFlags).join(',') : flags.value(...oldFlags)) ||
      call.env[`RPK_${name.toUpperCase().replaceAll('.', '_')}`] ||
      (variable && call.env[`REDPANDA_${variable}`])
    if (value) settings.set(name, value)
  }
  return applyEntries(settings, flags.values('config-opt'))
}

/** Applies `name=value` entries, whose names may also be paths in a profile. */
export function applyEntries(settings: RpkSettings, entries: readonly string[]): RpkSettings {
  for (const [given, value] of entries.map((entry) => splitPair(entry, '='))) {
    if (value === undefined) throw new ProgramExit(1, 'rpk: expected a setting as key=value')

    const name =
      OLD_PATHS.get(given) ??
      Object.keys(SETTINGS).find((each) => each === given || SETTINGS[each]?.[0] === given)
    if (name !== undefined) settings.set(name, value)
    else if (!NEUTRAL.test(given)) throw unsupported(`the rpk setting ${given}`)
  }
  return settings
}

export function settingsOfProfile(profile: unknown, relevant: RegExp = /./): RpkSettings {
  return applyEntries(
    new Map(),
    flatten(profile, '').filter((entry) => relevant.test(entry)),
  )
}

function flatten(value: unknown, path: string): string[] {
  if (value === null || value === undefined) return []
  if (!isObject(value)) return [`${path}=${textOf(value)}`]

  // Even an empty section turns TLS on.
  const implied = path === 'kafka_api.tls' ? ['tls.enabled=true'] : []
  const entries = Object.entries(value).flatMap(([key, each]) =>
    flatten(each, path === '' ? key : `${path}.${key}`),
  )
  return [...implied, ...entries]
}
