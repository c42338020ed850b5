import type { Frame } from '../../../../dashboard/model/index.ts'
import {
  CONSUMER_SETTINGS,
  LESSON_FAULTS,
  PRODUCER_SETTINGS,
  SANDBOX_LIMITS,
  type SandboxAction,
  type SandboxClient,
  type SandboxState,
} from '../../../model/sandbox.ts'
import {
  clientMachine,
  nodeMachine,
  type Machine,
  type Peers,
  type PictureActions,
  type Verb,
} from '../../../../dashboard/app/index.ts'
import type { PagePlayer, PlayerState } from '../player.ts'
import { listSettings, PROTOCOL_NAMES } from './settings.ts'

const PROCESS_VERBS: readonly Verb[] = ['kill', 'start', 'pause', 'resume']

/** Acts through the player, which records each action in the run's link. */
export function playgroundActions(
  player: PagePlayer,
  { frame, activity }: PlayerState,
): PictureActions {
  const { sandbox } = activity
  const allowed: SandboxState['allowed'] = sandbox === undefined ? LESSON_FAULTS : sandbox.allowed
  const allows = (kind: SandboxAction['kind']): boolean => allowed?.includes(kind) ?? true

  const machines = sandbox === undefined ? lessonMachines(frame) : sandboxMachines(frame, sandbox)
  const nameOf = (peers: Peers): string => {
    if (typeof peers === 'string') return peers
    return frame.nodes.find(({ id }) => id === peers.endpoint)?.name ?? String(peers.endpoint)
  }

  return {
    machines: machines.map((machine) => ({
      ...machine,
      verbs: machine.verbs.filter((verb) => allows(kindOf(verb))),
      sender: allows('send') ? machine.sender : undefined,
      settings: allows('set') ? machine.settings : undefined,
    })),
    cuts: frame.cuts,
    canCut: allows('cut'),
    lock: sandbox?.challenge?.verdict === 'testing' ? 'Wait until the test has ended.' : null,
    operate: (machine, verb) => player.act({ kind: kindOf(verb), target: nameOf(machine) }),
    cut: (machine, peers) =>
      player.act({ kind: 'cut', target: nameOf(machine), from: nameOf(peers) }),
    heal: (machine, peers) =>
      player.act({ kind: 'heal', target: nameOf(machine), from: nameOf(peers) }),
    send: (machine, { key, value }) =>
      player.act({ kind: 'send', target: nameOf(machine), key, value }),
    set: (machine, name, value) =>
      player.act({ kind: 'set', target: nameOf(machine), name, value }),
  }
}

function kindOf(verb: Verb): Exclude<Verb, 'resume' | 'restart'> {
  return verb === 'resume' || verb === 'restart' ? 'start' : verb
}

/** A lesson's code owns its clients, so a student can only cut them off. */
function lessonMachines({ nodes, clients }: Frame): readonly Machine[] {
  return [
    ...nodes.map((node) => nodeMachine(node, PROCESS_VERBS)),
    ...clients
      .filter(({ isVirtual }) => !isVirtual)
      .map(({ id, process }) => clientMachine(id, process)),
  ]
}

function sandboxMachines(frame: Frame, sandbox: SandboxState): readonly Machine[] {
  const nodes = sandbox.nodes.flatMap(({ id, isBroker, isController, error }) => {
    const node = frame.nodes.find((each) => each.id === id)
    if (node === undefined) return []

    const verbs: Verb[] = [...PROCESS_VERBS, 'stop', 'power-cut']
    if (!isController) verbs.push('wipe')
    if (isBroker) verbs.push('lose-responses')

    return { ...nodeMachine({ ...node, isBroker }, verbs), error }
  })

  return [...nodes, ...sandbox.clients.map(sandboxClient)]
}

function sandboxClient(client: SandboxClient): Machine {
  const { name, process, error } = client
  const machine: Machine = {
    ...clientMachine(name, process),
    verbs: 'settings' in client ? [...PROCESS_VERBS, 'remove'] : PROCESS_VERBS,
    error: process === 'running' ? error : null,
  }

  if (client.role === 'producer') {
    return {
      ...machine,
      detail: `Writes to ${client.topic}.`,
      sender: { topics: [client.topic], maxLength: SANDBOX_LIMITS.textLength },
      settings: listSettings(PRODUCER_SETTINGS, client.settings),
    }
  }

  if (client.role === 'consumer') {
    const { topic, group, protocol, settings } = client
    const values = protocol === 'share' ? { processing: settings.processing } : settings

    return {
      ...machine,
      detail: `Reads ${topic} in ${group} (${PROTOCOL_NAMES[protocol]}).`,
      settings: listSettings(CONSUMER_SETTINGS, values),
    }
  }

  return machine
}
