import { ConfigError } from '../../base/errors.ts'

export const SECURITY_PACKAGE = 'org.apache.kafka.common.security'

export interface SaslProperties {
  readonly properties: Readonly<Record<string, string>>
  /** Maps a property to the name under which the user sets it. */
  readonly nameOf: (property: string) => string
}

/** Reads the `sasl.*` properties of a client or a listener. Methods throw `ConfigError`. */
export class SaslSettings {
  readonly nameOf: SaslProperties['nameOf']
  readonly #properties: SaslProperties['properties']

  constructor({ properties, nameOf }: SaslProperties) {
    this.#properties = properties
    this.nameOf = nameOf
  }

  /** The trimmed value, or null if it is unset or empty. */
  text(property: string): string | null {
    const value = this.#properties[property]?.trim() ?? ''
    return value === '' ? null : value
  }

  number(property: string, defaultValue: number): number {
    const text = this.text(property)
    const value = text === null ? defaultValue : Number(text)
    if (Number.isFinite(value) && value >= 0) return value
    throw new ConfigError(`${this.nameOf(property)} is "${text}", expected a non-negative number`)
  }

  /**
   * Java classes cannot be loaded, so only those with a built-in equivalent are accepted. `known`
   * and the result are relative to Kafka's security package. Returns null if the property is unset.
   */
  requireClass<Name extends string>(property: string, known: readonly Name[]): Name | null {
    const value = this.text(property)
    if (value === null) return null
    const found = known.find((name) => value === `${SECURITY_PACKAGE}.${name}`)
    if (found !== undefined) return found
    throw new ConfigError(
      `${this.nameOf(property)} is ${value}, which is not supported. Remove it, or use ` +
        known.map((name) => `${SECURITY_PACKAGE}.${name}`).join(' or '),
    )
  }
}
