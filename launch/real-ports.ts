import type { ClientPorts } from '../src/client/index.ts'
import { NodeClock } from '../src/real/node-clock.ts'
import { NodeNetwork } from '../src/real/node-network.ts'
import { NodeRandom } from '../src/real/node-random.ts'

export function realPorts(): ClientPorts {
  return { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
}
