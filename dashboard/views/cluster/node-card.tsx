import type { JSX } from 'preact'
import type { NodeState } from '../../../observer/model/frame.ts'
import { Badge, StateBadge } from '../../components/badge.tsx'
import { ProcessButtons } from '../../components/action-button.tsx'
import { formatCount, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'

export function NodeCard({ node }: { readonly node: NodeState }): JSX.Element {
  const { id, process, address, isBroker, isFenced, isActiveController } = node
  const { partitions } = useDashboard().frame
  const hosted = partitions.filter(({ replicas }) => replicas.some(({ broker }) => broker === id))
  const led = hosted.filter(({ leader }) => leader === id)
  const name = `${isBroker ? 'Broker' : 'Controller'} ${id}`
  return (
    <article class={`card ${process}`} aria-label={name}>
      <div class="heading">
        <h3>{name}</h3>
        <StateBadge state={process} />
        {isBroker && isFenced && <Badge tone="bad">fenced</Badge>}
        {isActiveController && <Badge tone="accent">active controller</Badge>}
      </div>
      <dl>
        {address !== null && <Fact name="Address">{address}</Fact>}
        <Fact name="Quorum">{describeRole(node)}</Fact>
        <Fact name="Metadata log">
          {node.quorum === null ? 'unknown' : `ends at ${formatNumber(node.quorum.logEndOffset)}`}
        </Fact>
        {isBroker && (
          <Fact name="Leads">{`${formatNumber(led.length)} of ${formatCount(hosted.length, 'partition')}`}</Fact>
        )}
      </dl>
      <ProcessButtons target={`broker ${id}`} path={`/brokers/${id}`} process={process} />
    </article>
  )
}

function Fact({
  name,
  children,
}: {
  readonly name: string
  readonly children: string
}): JSX.Element {
  return (
    <>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </>
  )
}

function describeRole({ quorum, process }: NodeState): string {
  if (quorum === null) return 'unknown'
  const role = quorum.isVoter ? quorum.role : 'observer'
  return `${process === 'stopped' ? 'was ' : ''}${role}, epoch ${quorum.epoch}`
}
