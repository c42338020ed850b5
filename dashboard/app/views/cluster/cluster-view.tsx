import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { FramePartition } from '../../../model/frame.ts'
import { Badge } from '../../components/badge.tsx'
import { Checkbox, TextField } from '../../components/fields.tsx'
import { usePage } from '../../components/pager.tsx'
import { formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { useTails } from '../../state/use-tails.ts'
import { healthOf, isUserTopicOf, totalsByTopic, totalsOf } from '../partition-totals.ts'
import { HealthBadges, TopicTable } from '../topic-table.tsx'
import { NodeCard } from './node-card.tsx'
import { PartitionCard } from './partition-card.tsx'
import { LogLegend } from './replica-log.tsx'

const CARDS_PER_PAGE = 12

/** Selecting this topic shows the controller quorum. A lesson about controllers does that. */
const METADATA_TOPIC = '__cluster_metadata'

export function ClusterView(): JSX.Element {
  const { frame } = useDashboard()
  const { id } = useLocation()
  const [showsInternal, setShowsInternal] = useState(false)
  const [quorumChoice, setQuorumChoice] = useState<readonly [id: string | null, isOn: boolean]>()
  const showsQuorum = quorumChoice?.[0] === id ? quorumChoice[1] : id === METADATA_TOPIC
  const topic = id === METADATA_TOPIC ? null : id
  const isUserTopic = isUserTopicOf(frame)
  const inScope = frame.partitions.filter((each) =>
    topic === null
      ? showsInternal || isUserTopic(each.topic)
      : each.topic === topic || each.id === topic,
  )
  const listed = frame.nodes.filter(
    (node) => showsQuorum || node.isBroker || node.process !== 'running',
  )
  const { items: nodes, pager } = usePage(listed, CARDS_PER_PAGE, 'nodes')
  // A node that has not reported its role counts as a voter, unless no node has reported one.
  const isKnown = frame.nodes.some(({ quorum }) => quorum !== null)
  const voters = frame.nodes.filter(({ quorum }) => quorum?.isVoter ?? isKnown)
  const running = voters.filter(({ process }) => process === 'running').length
  const hasController = frame.nodes.some(({ isActiveController }) => isActiveController)
  return (
    <>
      <section aria-labelledby="nodes-title">
        <div class="heading">
          <h2 id="nodes-title">Nodes</h2>
          {showsQuorum && voters.length > 0 && (
            <span class="muted">
              {running} of {formatCount(voters.length, 'voter')} running; a majority is{' '}
              {Math.floor(voters.length / 2) + 1}
            </span>
          )}
          {voters.length > 0 && !hasController && <Badge tone="bad">No active controller</Badge>}
          <div class="fields filters">
            <Checkbox
              key={id}
              label="Controller quorum"
              initial={showsQuorum}
              onChange={(isOn) => setQuorumChoice([id, isOn])}
            />
          </div>
        </div>
        <div class="cards nodes">
          {nodes.map((node) => (
            <NodeCard key={node.id} node={node} partitions={inScope} showsQuorum={showsQuorum} />
          ))}
        </div>
        {pager}
      </section>
      <Partitions
        key={topic}
        topic={topic}
        inScope={inScope}
        showsInternal={showsInternal}
        onShowInternal={setShowsInternal}
      />
    </>
  )
}

/** Recent truncations come first, then recent elections, then unhealthy partitions. */
function rankOf(partition: FramePartition): number {
  if (partition.replicas.some(({ truncation }) => truncation !== undefined)) return 0
  // Leader epoch 0 belongs to the first leader of a new partition.
  const isElected = partition.election !== undefined && partition.leaderEpoch > 0
  return 4 - Number(isElected) * 2 - Number(healthOf(partition) !== 'healthy')
}

interface PartitionsProps {
  /** Limits the list to one topic or partition, even an internal one. */
  readonly topic: string | null
  readonly inScope: readonly FramePartition[]
  readonly showsInternal: boolean
  readonly onShowInternal: (isOn: boolean) => void
}

function Partitions({
  topic,
  inScope,
  showsInternal,
  onShowInternal,
}: PartitionsProps): JSX.Element {
  const { page } = useDashboard()
  const [search, setSearch] = useState('')
  const [showsHealthy, setShowsHealthy] = useState(true)
  const shown = inScope.filter(
    (each) => each.id.includes(search.trim()) && (showsHealthy || healthOf(each) !== 'healthy'),
  )
  const ranked = [...Map.groupBy(shown, rankOf)].sort(([a], [b]) => a - b).flatMap(([, all]) => all)
  const { items, pager } = usePage(ranked, CARDS_PER_PAGE, 'partitions')
  useTails(items)

  return (
    <section aria-labelledby="partitions-title">
      <div class="heading">
        <h2 id="partitions-title">Partitions{topic !== null && ` of ${topic}`}</h2>
        {inScope.length > 0 && <HealthBadges totals={totalsOf(inScope)} />}
        {topic !== null && <a href={linkTo('cluster')}>Show all topics</a>}
        <div class="fields filters">
          <TextField label="Filter" type="search" onChange={setSearch} />
          <Checkbox label="Only unhealthy" onChange={(isOn) => setShowsHealthy(!isOn)} />
          {topic === null && (
            <Checkbox label="Internal topics" initial={showsInternal} onChange={onShowInternal} />
          )}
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
      <div class="cards partitions">
        {items.map((partition) => (
          <PartitionCard key={partition.id} partition={partition} />
        ))}
      </div>
      {pager}
    </section>
  )
}
