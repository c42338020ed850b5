import type { Frame } from '../../../../model/frame.ts'
import type { ClientState, MessageEndpoint } from '../../../../../failures/history/traffic.ts'
import { request } from '../../../state/requests.ts'
import {
  clientMachine,
  cutsBetween,
  isClient,
  listPeers,
  nodeMachine,
  type Machine,
  type Peers,
  type PictureActions,
  type Verb,
} from './picture-actions.ts'

const NODE_VERBS: readonly Verb[] = ['kill', 'start', 'pause', 'resume', 'stop', 'restart']

/** Uses the control API, which can partition a client from the brokers but cannot stop it. */
export function liveActions({ nodes, clients, cuts, topics }: Frame): PictureActions {
  const writable = new Set(topics.filter(({ isInternal }) => !isInternal).map(({ id }) => id))
  const machines = [
    ...nodes.map((node) => nodeMachine(node, NODE_VERBS)),
    ...clients.filter(({ isVirtual }) => !isVirtual).map((each) => liveClient(each, writable)),
  ]

  return {
    machines,
    cuts,
    canCut: true,
    lock: null,
    operate: ({ endpoint }, verb) => post(`brokers/${endpoint}/${verb}`),
    // `optional` lets the viewer remove a cut that has blocked no traffic, without an error.
    cut: (machine, peers) =>
      post('cuts', { between: [endOf(machine), sideOf(machines, machine, peers)], optional: true }),
    heal: async (machine, peers) => {
      const ids = listPeers(machines, machine, peers)
        .flatMap((peer) => cutsBetween(cuts, machine, peer))
        .flatMap(({ cutIds = [] }) => cutIds)

      for (const id of new Set(ids)) await request({ method: 'DELETE', path: `control/cuts/${id}` })
    },
    send: (_, { topic, key, value }) =>
      post(`topics/${encodeURIComponent(topic)}/records`, { records: [{ key, value }] }),
  }
}

function liveClient(
  { id, process, produces }: ClientState,
  writable: ReadonlySet<string>,
): Machine {
  const machine = clientMachine(id, process)
  const topics = produces.filter((topic) => writable.has(topic))

  return topics.length === 0 ? machine : { ...machine, sender: { topics, usesPageClient: true } }
}

/** `clients` also covers the clients that the picture does not show. */
function sideOf(
  machines: readonly Machine[],
  machine: Machine,
  peers: Peers,
): readonly MessageEndpoint[] {
  if (peers === 'clients') return ['clients']
  if (peers === 'all') return isClient(machine) ? ['brokers'] : ['brokers', 'clients']
  return listPeers(machines, machine, peers).map(endOf)
}

/** Escapes a client ID that the control API would read as a group or as a pattern. */
function endOf({ endpoint }: Machine): MessageEndpoint {
  if (typeof endpoint === 'number' || !/^(brokers|clients|\/.+\/)$/.test(endpoint)) return endpoint
  return `/^${endpoint.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)}$/`
}

function post(path: string, body?: object): Promise<unknown> {
  return request({ method: 'POST', path: `control/${path}`, body })
}
