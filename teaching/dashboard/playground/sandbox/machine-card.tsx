import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import {
  CUT_PEERS,
  type MachineAction,
  type SandboxClient,
  type SandboxNode,
} from '../../../../fixture/observer/model/sandbox.ts'
import { Badge } from '../../components/badge.tsx'
import { ActButton, useSandbox } from './controls.tsx'

type Machine = SandboxNode | SandboxClient

interface MachineCardProps {
  readonly machine: Machine
  /** What the machine does. */
  readonly detail: string
  readonly children?: ComponentChildren
}

/** A node or a client, with its faults. Each button keeps its place when its verb changes. */
export function MachineCard({ machine, detail, children }: MachineCardProps): JSX.Element {
  const { name: target, process, cuts, error } = machine
  const [isOpen, setOpen] = useState(false)
  const { allows } = useSandbox()
  const title = titleOf(machine)
  const isDown = process === 'killed' || process === 'stopped'
  const isPaused = process === 'paused'
  return (
    <li class="sandbox-card">
      <div class="card-head">
        <strong>{title}</strong>
        <ActButton action={{ kind: isDown ? 'start' : 'kill', target }} of={title}>
          {isDown ? 'Start' : 'Kill'}
        </ActButton>
        <ActButton
          action={{ kind: isPaused ? 'start' : 'pause', target }}
          of={title}
          isDisabled={isDown}
        >
          {isPaused ? 'Resume' : 'Pause'}
        </ActButton>
        {allows('cut') && (
          <button
            type="button"
            aria-label={`More: ${title}`}
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            More
          </button>
        )}
      </div>
      <p class="muted" hidden={detail === '' && process === 'running' && cuts.length === 0}>
        {process !== 'running' && <Badge tone={isPaused ? 'warn' : 'bad'}>{process}</Badge>}{' '}
        {cuts.length > 0 && <Badge tone="warn">cut off</Badge>} {detail}
      </p>
      {isOpen && <MoreFaults machine={machine} />}
      {children}
      {error !== null && (!isDown || 'id' in machine) && <p class="problem">{error}</p>}
    </li>
  )
}

function MoreFaults({ machine }: { readonly machine: Machine }): JSX.Element {
  const { name: target, process, cuts } = machine
  const { nodes } = useSandbox().state
  const title = titleOf(machine)
  const isRunning = process === 'running'
  const button = (
    kind: MachineAction | 'remove',
    text: string,
    isPossible: boolean,
  ): JSX.Element => (
    <ActButton action={{ kind, target }} of={title} isDisabled={!isPossible}>
      {text}
    </ActButton>
  )
  const isNode = 'id' in machine
  const peers = [
    ...(isNode ? CUT_PEERS : ['all']).map((name) => [name, name] as const),
    ...nodes
      .filter(({ name, isBroker }) => name !== target && (isNode || isBroker))
      .map((node) => [node.name, titleOf(node).toLowerCase()] as const),
  ]
  return (
    <div class="more-faults">
      <div class="buttons">
        {isNode && button('stop', 'Stop', isRunning)}
        {isNode && button('power-cut', 'Cut power', isRunning || process === 'paused')}
        {isNode && !machine.isController && button('wipe', 'Wipe disk', true)}
        {isNode && machine.isBroker && button('lose-responses', 'Lose responses', isRunning)}
        {'settings' in machine && button('remove', 'Remove', true)}
      </div>
      <div class="buttons" role="group" aria-label={`Cut ${title} off from`}>
        <span>Cut off from</span>
        {peers.map(([from, text]) => (
          <ActButton
            key={from}
            action={{ kind: 'cut', target, from }}
            isPressed={cuts.includes(from)}
          >
            {text}
          </ActButton>
        ))}
        {button('heal', 'Heal', cuts.length > 0)}
      </div>
    </div>
  )
}

/** Nodes have the names that the views and the events give them. */
function titleOf(machine: Machine): string {
  if (!('id' in machine)) return machine.name
  return `${machine.isBroker ? 'Broker' : 'Controller'} ${machine.id}`
}
