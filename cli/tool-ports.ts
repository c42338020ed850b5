import type { ClientPorts } from '../src/client/index.ts'
import { NodeClock } from '../src/real/node-clock.ts'
import { NodeNetwork } from '../src/real/node-network.ts'
import { NodeRandom } from '../src/real/node-random.ts'
import { connectionWarnings } from './connection-warnings.ts'
import { toolHost } from './tool-host.ts'

/** The ports of a tool's clients. `warn` receives the reason when a client keeps retrying. */
export function toolPorts(warn: (line: string) => void): ClientPorts {
  return {
    clock: new NodeClock(),
    network: new NodeNetwork(),
    random: new NodeRandom(),
    events: connectionWarnings(warn),
    ...toolHost().ports,
  }
}
