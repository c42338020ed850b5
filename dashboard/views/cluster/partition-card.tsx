import type { JSX } from 'preact'
import type { PartitionState, ReplicaState } from '../../../observer/model/frame.ts'
import { Badge } from '../../components/badge.tsx'
import { formatNumber } from '../../format.ts'
import { healthOf } from '../partition-totals.ts'
import { axisOf, type Axis } from './log-layout.ts'
import { ReplicaLog } from './replica-log.tsx'

interface PartitionCardProps {
  readonly partition: PartitionState
}

export function PartitionCard({ partition }: PartitionCardProps): JSX.Element {
  const { id, leader, leaderEpoch, isr, replicas, election, minInsyncReplicas } = partition
  const [axis, health] = [axisOf(replicas), healthOf(partition)]
  return (
    <article class={`card partition ${health}`} aria-label={id} tabIndex={0}>
      <div class="heading">
        <h3>{id}</h3>
        <span class="muted">{`epoch ${leaderEpoch} · ISR [${isr.join(', ')}]`}</span>
        {leader < 0 && <Badge tone="bad">no leader</Badge>}
        {health === 'under-min-isr' && <Badge tone="bad">below min ISR {minInsyncReplicas}</Badge>}
        {election?.leader === leader && (
          <Badge tone={election.isUnclean ? 'bad' : 'accent'}>
            {`broker ${leader} elected${election.isUnclean ? ' uncleanly' : ''}`}
          </Badge>
        )}
      </div>
      <table aria-label={`Replicas of ${id}`}>
        <thead>
          <tr>
            <th scope="col" colSpan={2}>
              Replica
            </th>
            <th scope="col" class="axis">
              <div style={{ visibility: replicas.some(({ log }) => log !== null) ? '' : 'hidden' }}>
                <span>offset {formatNumber(axis.from)}</span>
                <span>{formatNumber(axis.to)}</span>
              </div>
            </th>
            <Abbreviation short="LEO" long="Log end offset" />
            <Abbreviation short="HW" long="High watermark" />
            <Abbreviation short="LSO" long="Last stable offset" />
          </tr>
        </thead>
        <tbody>
          {replicas.map((replica) => (
            <ReplicaRow key={replica.broker} replica={replica} partition={partition} axis={axis} />
          ))}
        </tbody>
      </table>
      {replicas.map(
        ({ broker, truncation }) =>
          truncation !== undefined && (
            <p key={broker} class="problem">
              {`Broker ${broker} truncated its log from offset ${formatNumber(truncation.from)} to ${formatNumber(truncation.to)}.`}
            </p>
          ),
      )}
    </article>
  )
}

function Abbreviation({ short, long }: Readonly<Record<'short' | 'long', string>>): JSX.Element {
  return (
    <th scope="col" class="number">
      <abbr title={long}>{short}</abbr>
    </th>
  )
}

interface ReplicaRowProps {
  readonly replica: ReplicaState
  readonly partition: PartitionState
  readonly axis: Axis
}

function ReplicaRow({ replica, partition, axis }: ReplicaRowProps): JSX.Element {
  const { broker, down, log } = replica
  return (
    <tr class={down}>
      <th scope="row">Broker {broker}</th>
      <td>{roleBadge(replica, partition)}</td>
      <td class="log-cell">
        <ReplicaLog replica={replica} axis={axis} />
      </td>
      <td class="number">{formatNumber(log?.end ?? null)}</td>
      <td class="number">{formatNumber(log?.highWatermark ?? null)}</td>
      <td class="number">{formatNumber(log?.lastStable ?? null)}</td>
    </tr>
  )
}

/** The controller decides the role, so a failed leader keeps it until it is fenced. */
function roleBadge(
  { broker, down, log }: ReplicaState,
  { leader, isr }: PartitionState,
): JSX.Element {
  if (down !== undefined)
    return <Badge tone="bad">{broker === leader ? `${down} leader` : down}</Badge>
  if (broker === leader) return <Badge tone="accent">leader</Badge>
  if (isr.includes(broker)) return <Badge tone="good">in ISR</Badge>
  if (log?.isLeader === true) return <Badge tone="bad">stale leader</Badge>
  return <Badge tone="warn">not in ISR</Badge>
}
