import type { JSX } from 'preact'
import type { NodeState, FramePartition } from '../../../model/frame.ts'
import { hasExited } from '../../../model/process-state.ts'
import { ProcessButtons } from '../../components/action-button.tsx'
import { Badge, StateBadge } from '../../components/badge.tsx'
import { formatCount, formatNumber } from '../../format.ts'

interface NodeCardProps {
  readonly node: NodeState
  /** The partitions that the view lists. */
  readonly partitions: readonly FramePartition[]
  readonly showsQuorum: boolean
}

export function NodeCard({ node, partitions, showsQuorum }: NodeCardProps): JSX.Element {
  const { id, process, address, isBroker, isFenced, isActiveController } = node
  const hosted = partitions.filter(({ replicas }) => replicas.some(({ broker }) => broker === id))
  const led = hosted.filter(({ leader }) => leader === id)
  const name = `${isBroker ? 'Broker' : 'Controller'} ${id}`
  const facts = [
    address,
    hosted.length > 0 &&
      `leads ${formatNumber(led.length)} of ${formatCount(hosted.length, 'partition')}`,
  ].filter((fact) => typeof fact === 'string')
  return (
    <article class={`card ${process}`} aria-label={name}>
      <div class="heading">
        <h3>{name}</h3>
        <StateBadge state={process} />
        {isBroker && isFenced && <Badge tone="bad">fenced</Badge>}
        {isActiveController && <Badge tone="accent">active controller</Badge>}
      </div>
      {facts.length > 0 && <small class="muted">{facts.join(' · ')}</small>}
      {showsQuorum && (
        <dl>
          <dt>Quorum</dt>
          <dd>{describeRole(node)}</dd>
          <dt>Metadata log</dt>
          <dd>
            {node.quorum === null ? 'unknown' : `ends at ${formatNumber(node.quorum.logEndOffset)}`}
          </dd>
        </dl>
      )}
      <ProcessButtons target={`broker ${id}`} path={`/brokers/${id}`} process={process} />
    </article>
  )
}

function describeRole({ quorum, process }: NodeState): string {
  if (quorum === null) return 'unknown'
  const role = quorum.isVoter ? quorum.role : 'observer'
  return `${hasExited(process) ? 'was ' : ''}${role}, epoch ${quorum.epoch}`
}
