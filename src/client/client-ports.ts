import { ConfigError } from '../base/errors.ts'
import type { Clock } from '../ports/clock.ts'
import type { EventSink } from '../ports/events.ts'
import type { Address, Network } from '../ports/network.ts'
import type { Random } from '../ports/random.ts'
import type { ApiVersionsResponse } from '../wire/messages/18-api-versions.ts'

export interface ClientPorts {
  readonly clock: Clock
  readonly network: Network
  readonly random: Random
  /** Receives connection, metadata, group membership and retry events. */
  readonly events?: EventSink
  /** By client ID, the API versions to use in place of those that the brokers advertise. */
  readonly knownApis?: ReadonlyMap<string | null, Readonly<ApiVersionsResponse['apiKeys']>>
  /**
   * Returns a broker's current address, if it may differ from the one that the client knows. The
   * bootstrap servers have the IDs -1, -2 and so on.
   */
  readonly locate?: (broker: number) => Address | undefined
}

/** Replaces the clock with `Clock.steady`, which is the clock that clients must use. */
export function steadyPorts(ports: ClientPorts): ClientPorts {
  const { steady } = ports.clock
  return steady === ports.clock ? ports : { ...ports, clock: steady }
}

/** Parses `host:port` entries, with IPv6 hosts in brackets. Throws `ConfigError` if invalid. */
export function parseAddresses(
  servers: readonly string[],
  setting = 'bootstrap.servers',
): readonly Address[] {
  return servers.map((server) => {
    const parts = /^(?:[A-Za-z_]+:\/\/)?(?:\[([^\]]+)\]|([^:[\]]+)):(\d{1,5})$/.exec(server.trim())
    const host = parts?.[1] ?? parts?.[2]
    const port = Number(parts?.[3])
    if (host === undefined || port < 1 || port > 65_535) {
      throw new ConfigError(`${setting} has "${server}", expected host:port`)
    }
    return { host, port }
  })
}
