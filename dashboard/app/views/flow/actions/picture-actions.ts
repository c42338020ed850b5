import type { NodeState, ProcessState } from '../../../../model/frame.ts'
import type { CutState, MessageEndpoint } from '../../../../../failures/history/traffic.ts'
import type { CUT_PEERS, MachineAction } from '../../../../model/machine-actions.ts'

/** The actions that the flow view offers. A method rejects with a message for the viewer. */
export interface PictureActions {
  readonly machines: readonly Machine[]
  readonly cuts: readonly CutState[]
  readonly canCut: boolean
  /** The reason why all actions are disabled, or null if they are enabled. */
  readonly lock: string | null
  operate(machine: Machine, verb: Verb): Promise<unknown>
  cut(machine: Machine, peers: Peers): Promise<unknown>
  /** Removes every network cut between the machine and the peers. */
  heal(machine: Machine, peers: Peers): Promise<unknown>
  send(machine: Machine, record: NewRecord): Promise<unknown>
  /** Omitted if no machine has settings. */
  set?(machine: Machine, name: string, value: string): Promise<unknown>
}

export type Verb = MachineAction | 'resume' | 'restart' | 'remove'

/** A node or a client. */
export interface Machine {
  readonly endpoint: MessageEndpoint
  /** The name as it appears in the middle of a sentence, such as `broker 1`. */
  readonly name: string
  readonly roles: readonly Role[]
  readonly process: ProcessState
  /** All of the machine's actions, including those that its current state rules out. */
  readonly verbs: readonly Verb[]
  readonly sender?: RecordSender
  readonly settings?: readonly Setting[]
  /** One sentence that describes the machine's activity. */
  readonly detail?: string
  readonly error?: string | null
}

type PeerGroup = (typeof CUT_PEERS)[number]
type Role = Exclude<PeerGroup, 'all'>

/** The other end of one link, or of several. */
export type Peers = Machine | PeerGroup

export interface RecordSender {
  readonly topics: readonly string[]
  /** Set if the page cannot control the producer, and writes to its topics with its own client. */
  readonly usesPageClient?: true
  readonly maxLength?: number
}

export interface NewRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string
}

export interface Setting {
  readonly name: string
  /** Set for an application setting, as opposed to a Kafka config. */
  readonly label?: string
  readonly value: string
  readonly choices: readonly string[]
  /** Explains the current value. */
  readonly note?: string
}

export function nodeMachine(node: NodeState, verbs: readonly Verb[]): Machine {
  const { id, process, isBroker, quorum } = node

  const roles: Role[] = isBroker ? ['brokers'] : []
  if (!isBroker || quorum?.isVoter === true) roles.push('controllers')

  return {
    endpoint: id,
    name: `${isBroker ? 'broker' : 'controller'} ${id}`,
    roles,
    process,
    verbs,
  }
}

/** A client whose process the viewer cannot start or stop. */
export function clientMachine(name: string, process: ProcessState): Machine {
  return { endpoint: name, name, roles: ['clients'], process, verbs: [] }
}

export function isClient({ endpoint }: Machine): boolean {
  return typeof endpoint === 'string'
}

/** A client's name keeps its case. */
export function titleOf(machine: Machine): string {
  const { name } = machine
  return isClient(machine) ? name : name.charAt(0).toUpperCase() + name.slice(1)
}

/** The machines among `peers` to which `machine` has a link. Clients connect only to brokers. */
export function listPeers(
  machines: readonly Machine[],
  machine: Machine,
  peers: Peers,
): readonly Machine[] {
  const reaches = (one: Machine, other: Machine): boolean =>
    !isClient(one) || other.roles.includes('brokers')

  const candidates =
    typeof peers === 'string'
      ? machines.filter(({ roles }) => peers === 'all' || roles.includes(peers))
      : [peers]

  return candidates.filter(
    (peer) =>
      peer.endpoint !== machine.endpoint && reaches(machine, peer) && reaches(peer, machine),
  )
}

/** The cuts of a link, in either direction. */
export function cutsBetween(
  cuts: readonly CutState[],
  one: Machine,
  other: Machine,
): readonly CutState[] {
  const ends = new Set([one.endpoint, other.endpoint])
  return cuts.filter(({ from, to }) => ends.has(from) && ends.has(to))
}
