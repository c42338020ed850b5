import type { JSX } from 'preact'
import type { NodeState } from '../../../../fixture/observer/model/frame.ts'
import type { CutState, Endpoint } from '../../../../fixture/observer/model/traffic.ts'
import { ProcessButtons } from '../../components/action-button.tsx'
import { formatList } from '../../format.ts'
import { styleOf } from './geometry.ts'
import { isVoter, type NodeBox } from './layout.ts'

interface NodeProps {
  readonly box: NodeBox
  readonly nodes: readonly NodeState[]
  readonly cuts: readonly CutState[]
  readonly isQuorum: boolean
}

export function Node({ box, nodes, cuts, isQuorum }: NodeProps): JSX.Element {
  const { node, rect, hasButtons } = box
  const { id, process, isBroker, isFenced, isActiveController, quorum } = node
  const name = `${isBroker ? 'Broker' : 'Controller'} ${id}`
  const problems = [
    ...(process === 'running' ? [] : [process]),
    ...(isBroker && isFenced ? ['fenced'] : []),
    ...describeCuts(id, nodes, cuts),
  ]
  const isLarge = isQuorum && isVoter(node)
  const role = process === 'running' && isLarge ? (quorum?.role ?? '') : ''
  const status = problems.join(', ') || (isQuorum && !isLarge ? 'observer' : 'running')
  const classes = [
    'node',
    process,
    isBroker && isFenced && 'fenced',
    problems.length > 0 && 'troubled',
    role === 'leader' && 'leading',
  ]
  return (
    <article
      class={classes.filter(Boolean).join(' ')}
      style={styleOf(rect)}
      aria-label={name}
      title={`${name}: ${status}`}
    >
      <b>{name}</b>
      {isLarge && quorum !== null && (
        <>
          <strong class={`quorum-role ${role}`}>
            {process === 'running' ? '' : 'was '}
            {quorum.role}, epoch {quorum.epoch}
          </strong>
          <span>metadata log ends at {quorum.logEndOffset}</span>
        </>
      )}
      <span class="status">
        {isLarge && isActiveController && problems.length === 0 ? 'active controller' : status}
      </span>
      {hasButtons === true && (
        <ProcessButtons target={`broker ${id}`} path={`/brokers/${id}`} process={process} />
      )}
    </article>
  )
}

function describeCuts(
  id: number,
  nodes: readonly NodeState[],
  cuts: readonly CutState[],
): readonly string[] {
  const targets = cuts.flatMap(({ from, to }) => (from === id ? [to] : []))
  const sources = cuts.flatMap(({ from, to }) => (to === id ? [from] : []))
  const peers = new Set<Endpoint>([...targets, ...sources])
  if (peers.size === 0) return []
  const others = nodes.filter((node) => node.id !== id)
  const isIsolated = others.length > 1 && others.every((node) => peers.has(node.id))
  return [isIsolated ? '✂ isolated' : `✂ cut from ${formatList([...peers].map(String), 3)}`]
}
