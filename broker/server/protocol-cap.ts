import { ConfigError } from '../../src/base/errors.ts'
import { PROTOCOL_RELEASES } from './protocol-releases.ts'

/** An inclusive range of versions. */
export interface VersionRange {
  readonly minVersion: number
  readonly maxVersion: number
}

/** The Kafka release whose protocol Kafkette implements. Selecting it sets no cap. */
const OWN_RELEASE = '4.4'
/** First release that advertises features in ApiVersions (KIP-778). */
const FEATURES_SINCE = '3.3'
/**
 * Brokers fetch, verify transactions and write markers over the client listener, using versions
 * that a cap may exclude. So do the fixture's helpers. The cap is meant for the clients under test,
 * so these client ids are exempt.
 */
const EXEMPT_CLIENT_ID =
  /^(broker-\d+-(fetcher-\d+|txn-verifier|txn-marker-sender)|kafkette-fixture)$/

/** The valid values of `kafkette.protocol.version`. */
export function protocolVersions(): readonly string[] {
  return [...PROTOCOL_RELEASES.map(([release]) => release), OWN_RELEASE]
}

/** Imitates an older Kafka release by neither advertising nor accepting newer API versions. */
export class ProtocolCap {
  readonly release: string
  readonly #ranges: ReadonlyMap<number, VersionRange>

  private constructor(release: string, ranges: ReadonlyMap<number, VersionRange>) {
    this.release = release
    this.#ranges = ranges
  }

  /** Returns null if no cap applies. Throws `ConfigError` for an unknown release. */
  static of(release: string | null): ProtocolCap | null {
    if (release === null || release === OWN_RELEASE) return null
    const found = PROTOCOL_RELEASES.find(([name]) => name === release)
    if (found === undefined) {
      throw new ConfigError(
        `Invalid value ${release} for configuration kafkette.protocol.version: expected one of ${protocolVersions().join(', ')}`,
      )
    }
    const ranges = found[1].map(
      ([key, minVersion, maxVersion]) => [key, { minVersion, maxVersion }] as const,
    )
    return new ProtocolCap(release, new Map(ranges))
  }

  get hasFeatures(): boolean {
    const versions = protocolVersions()
    return versions.indexOf(this.release) >= versions.indexOf(FEATURES_SINCE)
  }

  /** The versions of an API that both the release and Kafkette support, or null. */
  limit(apiKey: number, served: VersionRange): VersionRange | null {
    const released = this.#ranges.get(apiKey)
    if (released === undefined) return null
    const minVersion = Math.max(served.minVersion, released.minVersion)
    const maxVersion = Math.min(served.maxVersion, released.maxVersion)
    return minVersion > maxVersion ? null : { minVersion, maxVersion }
  }

  /** Whether the cap applies to this client id. */
  appliesTo(clientId: string | null): boolean {
    return clientId === null || !EXEMPT_CLIENT_ID.test(clientId)
  }
}
