import { ClientConnection } from '../../src/client/network/connection.ts'
import { parseAddresses } from '../../src/client/client-ports.ts'
import type { Address } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeClusterApi,
  type DescribeClusterResponse,
} from '../../src/wire/messages/60-describe-cluster.ts'

const VERSION = 1
const CONTROLLERS = 2
const TIMEOUT_MS = 2000
const RETRY_MS = 200

export interface DiscoveredVoter extends Address {
  readonly nodeId: number
}

/** A search that retries until it succeeds or is stopped. */
export interface VoterSearch {
  readonly stop: () => void
}

/**
 * Queries the `controller.quorum.bootstrap.servers` in turn for the voters (KIP-919), for a broker
 * without `controller.quorum.voters`. Throws `ConfigError` for an invalid address.
 */
export function findVoters(
  servers: readonly string[],
  ports: Pick<NodePorts, 'network' | 'clock'>,
  clientId: string,
  found: (voters: readonly DiscoveredVoter[]) => void,
): VoterSearch {
  const addresses = parseAddresses(servers)
  let isDone = false
  let connection: ClientConnection | null = null
  const query = (index: number): void => {
    const address = addresses[index % addresses.length]
    if (isDone || address === undefined) return
    const current = new ClientConnection({ ...ports, address, clientId })
    connection = current
    const body = { endpointType: CONTROLLERS }
    current.request(describeClusterApi, VERSION, body, TIMEOUT_MS, (_, response) => {
      current.close()
      if (isDone) return
      const voters = response === null ? [] : votersOf(response)
      if (voters.length === 0) {
        ports.clock.after(RETRY_MS, 'voters.search', () => query(index + 1))
        return
      }
      isDone = true
      found(voters)
    })
  }
  query(0)
  return {
    stop: () => {
      isDone = true
      connection?.close()
    },
  }
}

function votersOf(response: DescribeClusterResponse): readonly DiscoveredVoter[] {
  if (response.errorCode !== ErrorCode.NONE) return []
  return response.brokers.map(({ brokerId, host, port }) => ({ nodeId: brokerId, host, port }))
}
