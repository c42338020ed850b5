// Implements the network faults for the simulated network.
import { APPLIED, undoAll, type Capabilities, type Peers } from '../../../failures/faults/index.ts'
import type { Holds } from './holds.ts'
import type { SimCluster } from './sim-cluster.ts'

const LATENCY_FACTOR = 50

export function simLinks(
  cluster: SimCluster,
  holds: Holds,
  listClients: () => readonly string[],
): Pick<Capabilities, 'cuts' | 'connections'> {
  const { network } = cluster.world
  const othersOf = (name: string, peers: Peers): readonly string[] =>
    listPeers(cluster, listClients(), peers).filter((each) => each !== name)

  return {
    cuts: {
      cut: (name, peers, direction) =>
        undoAll(
          othersOf(name, peers).flatMap((peer) => [
            ...(direction === 'in' ? [] : [holds.cut(name, peer)]),
            ...(direction === 'out' ? [] : [holds.cut(peer, name)]),
          ]),
        ),
    },

    connections: {
      delay: (name, factor = LATENCY_FACTOR) =>
        holds.value(`latency ${name}`, factor, 1, (value) => network.setLatencyFactor(name, value)),

      reset(name, peers) {
        for (const peer of othersOf(name, peers)) network.reset(name, peer)
        return APPLIED
      },

      hold: (name, peers) => undoAll(othersOf(name, peers).map((peer) => holds.hold(name, peer))),

      loseResponses(name, peers = 'clients') {
        const others = othersOf(name, peers)
        for (const peer of others) network.loseFrom(name, peer)
        return others.length === 0 ? null : APPLIED
      },
    },
  }
}

function listPeers(
  { nodes }: SimCluster,
  clients: readonly string[],
  peers: Peers,
): readonly string[] {
  switch (peers) {
    case 'all':
      return [...nodes.map(({ name }) => name), ...clients]
    case 'clients':
      return clients
    case 'nodes':
      return nodes.map(({ name }) => name)
    case 'brokers':
      return nodes.filter(({ isBroker }) => isBroker).map(({ name }) => name)
    case 'controllers':
      return nodes.filter(({ isController }) => isController).map(({ name }) => name)
    default:
      return peers
  }
}
