import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { isTaught } from '../../../model/concepts.ts'
import type { NodeState } from '../../../model/frame.ts'
import type { CutState, MessageEndpoint } from '../../../../failures/history/traffic.ts'
import { formatList } from '../../format.ts'
import { TargetControls } from './actions/target-controls.tsx'
import { isVoter } from './arrangements.ts'
import type { NodeBox } from './broker-layout.ts'
import { styleOf } from './geometry.ts'
import type { Layout } from './layout.ts'
import { isCut } from './links.ts'
import { ReplicaName, ReplicaRow, roleOf } from './replica-row.tsx'

interface NodeProps {
  readonly box: NodeBox
  readonly layout: Layout
  readonly nodes: readonly NodeState[]
  readonly cuts: readonly CutState[]
}

/** A broker with its replicas, a controller, or a voter of the quorum. */
export function Node({ box, layout, nodes, cuts }: NodeProps): JSX.Element {
  const { node, rect, header, rows } = box
  const { id, process, isBroker, isFenced, quorum } = node
  const { taught } = layout
  const controls = useMemo(() => <TargetControls target={{ kind: 'node', id }} />, [id])

  const name = `${isBroker ? 'Broker' : 'Controller'} ${id}`
  const problems = [
    ...(process === 'running' ? [] : [process]),
    ...(isBroker && isFenced && isTaught(taught, 'controller') ? ['fenced'] : []),
    ...describeCuts(id, nodes, cuts),
  ]
  const status = [...problems, ...(process === 'running' ? describeDuty(node, layout) : [])].join(
    ', ',
  )

  const isInRing = layout.kind === 'quorum' && isVoter(node)
  const only = rows.find(({ style }) => style.label === 'header')
  const isLeading = isInRing
    ? process === 'running' && quorum?.role === 'leader'
    : only !== undefined && isTaught(taught, 'replica') && roleOf(only).tone === 'leader'
  const classes = [
    'node',
    isInRing ? 'voter' : rows.length === 0 ? 'small' : header.width < rect.width && 'beside',
    process,
    !isBroker && 'controller',
    problems.length > 0 && 'troubled',
    isLeading && 'leading',
  ]

  return (
    <article class={classes.filter(Boolean).join(' ')} style={styleOf(rect)} aria-label={name}>
      <header class={box.isFolded === true ? 'folded' : undefined} style={styleOf(header, rect)}>
        <div class="node-name" title={status === '' ? name : `${name}: ${status}`}>
          <b>{box.isAbbreviated === true ? name.charAt(0) + id : name}</b>
          {only !== undefined && <ReplicaName row={only} taught={taught} />}
          {isInRing && quorum !== null && (
            <>
              <strong class={`quorum-role ${process === 'running' ? quorum.role : ''}`}>
                {`${process === 'running' ? '' : 'was '}${quorum.role}, epoch ${quorum.epoch}`}
              </strong>
              <span>metadata log ends at {quorum.logEndOffset}</span>
            </>
          )}
          {status !== '' && <span class="status">{status}</span>}
        </div>
        {controls}
      </header>
      {rows.map((row) => (
        <ReplicaRow
          key={row.partition.id}
          row={row}
          taught={taught}
          origin={rect}
          isCutFromLeader={isCut(cuts, row.partition.leader, id)}
          isLow={row.rect.y > layout.size.height / 2}
        />
      ))}
    </article>
  )
}

function describeDuty(node: NodeState, { kind, taught }: Layout): readonly string[] {
  if (kind === 'quorum') {
    if (node.isActiveController) return ['active controller']
    return isVoter(node) ? [] : ['observer']
  }

  if (!node.isActiveController || !isTaught(taught, 'controller')) return []
  return [node.isBroker ? 'controller' : 'active']
}

function describeCuts(
  id: number,
  nodes: readonly NodeState[],
  cuts: readonly CutState[],
): readonly string[] {
  const targets = cuts.flatMap(({ from, to }) => (from === id ? [to] : []))
  const sources = cuts.flatMap(({ from, to }) => (to === id ? [from] : []))
  const peers = new Set<MessageEndpoint>([...targets, ...sources])
  if (peers.size === 0) return []
  const others = nodes.filter((node) => node.id !== id)
  const isIsolated = others.length > 1 && others.every((node) => peers.has(node.id))
  return [isIsolated ? 'isolated' : `cut from ${formatList([...peers].map(String).sort(), 3)}`]
}
