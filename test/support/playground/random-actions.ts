import { CUT_PEERS } from '../../../dashboard/model/machine-actions.ts'
import {
  CONSUMER_SETTINGS,
  GROUP_PROTOCOLS,
  PRODUCER_SETTINGS,
  type SandboxAction,
  type SandboxState,
} from '../../../teaching/model/sandbox.ts'
import type { SimRandom } from '../../../src/sim/sim-random.ts'

/** Returns an action that is valid, but may not be possible. Only `isHarsh` risks committed records. */
export function randomAction(
  state: SandboxState,
  random: SimRandom,
  isHarsh: boolean,
): SandboxAction {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!
  const nameOf = (items: readonly { name: string }[]): string =>
    items.length === 0 ? 'none' : pick(items).name
  const set = (role: string, table: Readonly<Record<string, readonly string[]>>): SandboxAction => {
    const [name, values] = pick(Object.entries(table))
    const target = nameOf(state.clients.filter((client) => client.role === role))
    return { kind: 'set', target, name, value: pick(values) }
  }
  const machines = [...state.nodes, ...state.clients]
  const [topic, node, client] = [nameOf(state.topics), nameOf(state.nodes), nameOf(state.clients)]
  const down = nameOf(machines.filter(({ process }) => process !== 'running'))
  const protocol = pick(GROUP_PROTOCOLS)
  const group = protocol === 'share' ? 'queue' : pick(['billing', 'audit'])
  const setTopic = (name: string, values: readonly string[]): SandboxAction => ({
    kind: 'set-topic',
    target: topic,
    name,
    value: pick(values),
  })
  return pick<SandboxAction>([
    set('producer', PRODUCER_SETTINGS),
    set('producer', { acks: PRODUCER_SETTINGS.acks }),
    set('consumer', CONSUMER_SETTINGS),
    { kind: 'send', target: client, key: pick([null, 'same']), value: 'same' },
    { kind: pick(['kill', 'kill', 'stop', 'pause']), target: node },
    { kind: pick(['kill', 'kill', 'pause']), target: client },
    { kind: 'start', target: down },
    { kind: 'start', target: down },
    { kind: 'lose-responses', target: node },
    { kind: 'cut', target: nameOf(machines), from: pick([...CUT_PEERS, node]) },
    pick<SandboxAction>([{ kind: 'repair' }, { kind: 'heal', target: node }]),
    setTopic('min.insync.replicas', ['1', '2', '3']),
    pick<SandboxAction>([
      { kind: 'add-broker' },
      { kind: 'add-topic', topic: 'other', partitions: 2, replicas: isHarsh ? pick([1, 2]) : 3 },
      { kind: 'add-partitions', topic, partitions: 4 },
      { kind: 'reassign', topic },
      { kind: 'elect-preferred' },
    ]),
    pick<SandboxAction>([
      { kind: pick(['add-producer', 'add-producer', 'add-source', 'add-sink']), topic },
      { kind: 'add-consumer', topic, group, protocol },
      { kind: 'remove', target: nameOf([...state.clients, ...state.connectors]) },
    ]),
    ...(isHarsh
      ? [
          { kind: pick(['wipe', 'power-cut'] as const), target: node },
          setTopic('unclean.leader.election.enable', ['true']),
        ]
      : []),
  ])
}
