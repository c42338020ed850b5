import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { FramePartition, ReplicaState } from '../../../model/frame.ts'
import { Badge } from '../../components/badge.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { formatList, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { healthOf } from '../partition-totals.ts'
import { describeCell } from './describe-cell.ts'
import { axisOf, type Axis } from './log-layout.ts'
import { ReplicaLog, Ruler, type CommitMarker } from './replica-log.tsx'

const LISTED_RECORDS = 4
const LISTED_GROUPS = 4

interface PartitionCardProps {
  readonly partition: FramePartition
}

export function PartitionCard({ partition }: PartitionCardProps): JSX.Element {
  const { id, leader, leaderEpoch, isr, replicas, election, minInsyncReplicas } = partition
  const [axis, health] = [axisOf(replicas), healthOf(partition)]
  const commits = useDashboard().frame.groups.flatMap(({ id: group, offsets = [] }) =>
    offsets.flatMap(([key, offset]) => (key === id ? [{ group, offset }] : [])),
  )
  return (
    <article class={`card partition ${health}`} aria-label={id} tabIndex={0}>
      <div class="heading">
        <h3>{id}</h3>
        <span class="muted">{`leader epoch ${leaderEpoch} · ISR [${isr.join(', ')}]`}</span>
        {leader < 0 && <Badge tone="bad">no leader</Badge>}
        {health === 'under-min-isr' && <Badge tone="bad">below min ISR {minInsyncReplicas}</Badge>}
        {election?.leader === leader && (
          <Badge tone={election.isUnclean ? 'bad' : 'accent'}>
            {`broker ${leader} elected${election.isUnclean ? ' uncleanly' : ''}`}
          </Badge>
        )}
      </div>
      <table class="replicas" aria-label={`Replicas of ${id}`}>
        <thead>
          <tr>
            <th scope="col" colSpan={2}>
              Replica
            </th>
            <th scope="col" class="axis">
              {replicas.some(({ log }) => log !== null) ? <Ruler axis={axis} /> : 'Log'}
            </th>
            <Abbreviation short="LEO" long="Log end offset" />
            <Abbreviation short="HW" long="High watermark" />
            <Abbreviation short="LSO" long="Last stable offset" />
          </tr>
        </thead>
        <tbody>
          {replicas.map((replica) => (
            <ReplicaRow
              key={replica.broker}
              replica={replica}
              partition={partition}
              axis={axis}
              commits={replica.broker === leader ? commits : []}
            />
          ))}
        </tbody>
      </table>
      {replicas.map((replica) => (
        <Truncation key={replica.broker} replica={replica} />
      ))}
      <div class="partition-notes">
        {replicas.some(({ log }) => log?.tail?.cells.length) && <Records partition={partition} />}
        {commits.length > 0 && (
          <p class="muted">
            Committed offsets:{' '}
            {formatList(
              commits.map(({ group, offset }) => `${group} at ${formatNumber(offset)}`),
              LISTED_GROUPS,
            )}
          </p>
        )}
      </div>
    </article>
  )
}

function Truncation({ replica }: { readonly replica: ReplicaState }): JSX.Element | null {
  if (replica.truncation === undefined) return null
  const { from, to, records = [] } = replica.truncation
  const shown = records.slice(-LISTED_RECORDS).map(describeCell)
  return (
    <p class="problem">
      {`Broker ${replica.broker} truncated its log from offset ${formatNumber(from)} to ${formatNumber(to)}.`}
      {shown.length > 0 &&
        ` It removed ${shown.length < from - to ? '…, ' : ''}${shown.join(', ')}.`}
    </p>
  )
}

/** Lists the log's cells as text, for keyboards, touch screens and screen readers. */
function Records({ partition: { id, replicas } }: PartitionCardProps): JSX.Element {
  const [isOpen, setIsOpen] = useState(false)
  const tails = isOpen ? replicas.map(({ log }) => log?.tail?.cells ?? []) : []
  const offsets = [...new Set(tails.flat().map(({ offset }) => offset))].sort((a, b) => a - b)
  return (
    <details onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>Latest records</summary>
      {isOpen && (
        <Table
          noun={`records of ${id}`}
          rows={offsets}
          empty="There are no records."
          columns={[
            { title: 'Offset', kind: 'number', cell: formatNumber },
            ...replicas.map(({ broker }, index): DataTableColumn<number> => ({
              title: `Broker ${broker}`,
              kind: 'text',
              cell: (offset) => {
                const cell = tails[index]?.find((each) => each.offset === offset)
                return cell === undefined ? '–' : describeCell(cell)
              },
            })),
          ]}
        />
      )}
    </details>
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
  readonly partition: FramePartition
  readonly axis: Axis
  readonly commits: readonly CommitMarker[]
}

function ReplicaRow({ replica, partition, axis, commits }: ReplicaRowProps): JSX.Element {
  const { broker, down, log } = replica
  return (
    <tr class={down}>
      <th scope="row">Broker {broker}</th>
      <td>{roleBadge(replica, partition)}</td>
      <td class="log-cell">
        <ReplicaLog replica={replica} axis={axis} commits={commits} />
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
  { leader, isr }: FramePartition,
): JSX.Element {
  if (down !== undefined)
    return <Badge tone="bad">{broker === leader ? `${down} leader` : down}</Badge>
  if (broker === leader) return <Badge tone="accent">leader</Badge>
  if (isr.includes(broker)) return <Badge tone="good">in ISR</Badge>
  if (log?.isLeader === true) return <Badge tone="bad">stale leader</Badge>
  return <Badge tone="warn">not in ISR</Badge>
}
