import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { PartitionState } from '../../../observer/model/frame.ts'
import { Badge } from '../../components/badge.tsx'
import { Checkbox, TextField } from '../../components/fields.tsx'
import { usePage } from '../../components/pager.tsx'
import { formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { healthOf, isUserTopicOf, totalsByTopic, totalsOf } from '../partition-totals.ts'
import { HealthBadges, TopicTable } from '../topic-table.tsx'
import { NodeCard } from './node-card.tsx'
import { PartitionCard } from './partition-card.tsx'
import { LogLegend } from './replica-log.tsx'

const CARDS_PER_PAGE = 12

export function ClusterView(): JSX.Element {
  const { frame } = useDashboard()
  const { id: topic } = useLocation()
  const { items: nodes, pager } = usePage(frame.nodes, CARDS_PER_PAGE, 'nodes')
  // A node that has not reported counts as a voter, unless none has.
  const isKnown = frame.nodes.some(({ quorum }) => quorum !== null)
  const voters = frame.nodes.filter(({ quorum }) => quorum?.isVoter ?? isKnown)
  const running = voters.filter(({ process }) => process === 'running').length
  const hasController = frame.nodes.some(({ isActiveController }) => isActiveController)
  return (
    <>
      <section aria-labelledby="nodes-title">
        <div class="heading">
          <h2 id="nodes-title">Brokers and controller quorum</h2>
          {voters.length > 0 && (
            <span class="muted">
              {running} of {formatCount(voters.length, 'voter')} running; a majority is{' '}
              {Math.floor(voters.length / 2) + 1}
            </span>
          )}
          {voters.length > 0 && !hasController && <Badge tone="bad">No active controller</Badge>}
        </div>
        <div class="cards nodes">
          {nodes.map((node) => (
            <NodeCard key={node.id} node={node} />
          ))}
        </div>
        {pager}
      </section>
      <Partitions key={topic} topic={topic} />
    </>
  )
}

/** Such offsets would leave no room for the log in a card of the usual width. */
function hasLongOffsets({ replicas }: PartitionState): boolean {
  return replicas.some(({ log }) => log !== null && log.end >= 100_000)
}

/** `topic` limits the list to one topic or partition, even an internal one. */
function Partitions({ topic }: { readonly topic: string | null }): JSX.Element {
  const { frame, page } = useDashboard()
  const [search, setSearch] = useState('')
  const [showsInternal, setShowsInternal] = useState(false)
  const [showsHealthy, setShowsHealthy] = useState(true)
  const isUserTopic = isUserTopicOf(frame)
  const inScope = frame.partitions.filter((each) =>
    topic === null
      ? showsInternal || isUserTopic(each.topic)
      : each.topic === topic || each.id === topic,
  )
  const shown = inScope.filter(
    (each) => each.id.includes(search.trim()) && (showsHealthy || healthOf(each) !== 'healthy'),
  )
  const { items, pager } = usePage(shown, CARDS_PER_PAGE, 'partitions')
  return (
    <section aria-labelledby="partitions-title">
      <div class="heading">
        <h2 id="partitions-title">Partitions{topic !== null && ` of ${topic}`}</h2>
        {inScope.length > 0 && <HealthBadges totals={totalsOf(inScope)} />}
        {topic !== null && <a href={linkTo('cluster')}>Show all topics</a>}
        <div class="fields filters">
          <TextField label="Filter" type="search" onChange={setSearch} />
          <Checkbox label="Only unhealthy" onChange={(isOn) => setShowsHealthy(!isOn)} />
          {topic === null && <Checkbox label="Internal topics" onChange={setShowsInternal} />}
        </div>
      </div>
      {pager !== null && topic === null && (
        <TopicTable topics={totalsByTopic(shown)} view="cluster" pageSize={5} />
      )}
      {shown.length === 0 ? (
        <p class="empty">
          {inScope.length > 0 ? 'No partition matches. ' : 'There are no topics to show. '}
          {inScope.length === 0 && page.features !== null && (
            <a href={linkTo('topics')}>Create a topic</a>
          )}
        </p>
      ) : (
        <LogLegend />
      )}
      <div class={`cards partitions${items.some(hasLongOffsets) ? ' wide' : ''}`}>
        {items.map((partition) => (
          <PartitionCard key={partition.id} partition={partition} />
        ))}
      </div>
      {pager}
    </section>
  )
}
