import { ClientConnection, type CoordinatorType } from '../../../src/client/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import type { Cluster } from '../../../fixture/index.ts'

const VERSION = 4
const TIMEOUT_MS = 2000

/** Returns the current coordinator of a group or transactional ID, or null if there is none. */
export async function coordinatorOf(
  cluster: Cluster,
  keyType: CoordinatorType,
  key: string,
): Promise<number | null> {
  for (const { host, port, isRunning } of cluster.brokers) {
    const found = isRunning ? await ask({ host, port }, keyType, key) : null
    if (found !== null) return found
  }
  return null
}

function ask(
  address: { readonly host: string; readonly port: number },
  keyType: CoordinatorType,
  key: string,
): Promise<number | null> {
  const connection = new ClientConnection({
    network: new NodeNetwork(),
    clock: new NodeClock(),
    address,
    clientId: 'scenario',
  })
  const body = { keyType, coordinatorKeys: [key] }
  return new Promise((resolve) => {
    connection.request(findCoordinatorApi, VERSION, body, TIMEOUT_MS, (_, response) => {
      connection.close()
      const found = response?.coordinators[0]
      resolve(found?.errorCode === ErrorCode.NONE ? found.nodeId : null)
    })
  })
}
