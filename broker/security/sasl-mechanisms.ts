import { ConfigError } from '../../src/base/errors.ts'
import { parseJaas } from '../../src/base/jaas-config.ts'
import { SCRAM_MECHANISMS } from '../../src/base/scram.ts'
import type { Random } from '../../src/ports/random.ts'
import type { ScramImage } from '../metadata/scram-image.ts'
import { plainExchange } from './plain-exchange.ts'
import type { SaslExchange } from './sasl-exchange.ts'
import { scramExchange } from './scram-exchange.ts'

const PLAIN = 'PLAIN'
const USER_PREFIX = 'user_'
const NONCE_BYTES = 20

export interface SaslMechanismsOptions {
  /** The configs with the listener's overrides applied. */
  readonly settings: Readonly<Record<string, string>>
  /** The current SCRAM credentials. */
  readonly scram: () => ScramImage
  readonly random: Random
}

/** The SASL mechanisms and credentials of one listener. */
export class SaslMechanisms {
  /** In the order of `sasl.enabled.mechanisms`. */
  readonly names: readonly string[]
  readonly #options: SaslMechanismsOptions
  readonly #plainUsers: ReadonlyMap<string, string>

  /** Throws `ConfigError` for an unsupported mechanism, or for PLAIN without a JAAS config. */
  constructor(options: SaslMechanismsOptions) {
    this.#options = options
    this.names = enabled(options.settings)
    this.#plainUsers = this.names.includes(PLAIN) ? plainUsers(options.settings) : new Map()
  }

  /** Returns null if the mechanism is not enabled on this listener. */
  begin(name: string): SaslExchange | null {
    if (!this.names.includes(name)) return null
    if (name === PLAIN) return plainExchange(this.#plainUsers)
    const mechanism = SCRAM_MECHANISMS.find((each) => each.name === name)
    if (mechanism === undefined) return null
    const { scram, random } = this.#options
    return scramExchange({
      mechanism,
      nonce: random.bytes(NONCE_BYTES).toString('hex'),
      credentialOf: (user) => scram().of(user).get(mechanism.code) ?? null,
    })
  }
}

function enabled(settings: Readonly<Record<string, string>>): readonly string[] {
  const configured = (settings['sasl.enabled.mechanisms'] ?? 'GSSAPI').split(',')
  const names = configured.map((name) => name.trim()).filter((name) => name !== '')
  const known = [PLAIN, ...SCRAM_MECHANISMS.map(({ name }) => name)]
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined && names.length > 0) return names
  throw new ConfigError(
    `sasl.enabled.mechanisms is "${names.join(',')}", but only ${known.join(', ')} are supported`,
  )
}

/** PLAIN users are JAAS options, such as `user_alice="password"`. */
function plainUsers(settings: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  const name =
    settings['plain.sasl.jaas.config'] === undefined ? 'sasl.jaas.config' : 'plain.sasl.jaas.config'
  const { options } = parseJaas(name, settings[name] ?? '')
  return new Map(
    [...options]
      .filter(([option]) => option.startsWith(USER_PREFIX))
      .map(([option, password]) => [option.slice(USER_PREFIX.length), password]),
  )
}
