import { Fragment, type JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { StateBadge } from '../../components/badge.tsx'
import { Icon } from '../../components/icon.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { formatCount, formatList, formatNumber } from '../../format.ts'
import { linkTo } from '../../state/location.ts'
import {
  compareIds,
  endsOf,
  type Edge,
  type MapNode,
  type ServiceNode,
  type TopicNode,
} from './graph.ts'
import { describeGrowth, formatAge, formatRate, kindNameOf, statusOf } from './labels.ts'
import type { Selection } from './map-drawing.tsx'

const LISTED_ITEMS = 10
const PAGE_PARTITIONS = 200
const ROLES: Readonly<Record<Edge['kind'], string>> = {
  produce: 'writes',
  fetch: 'reads',
  'dead-letter': 'dead letters',
  lookup: 'lookup',
}

interface DetailsProps {
  readonly node: MapNode
  readonly selection: Selection
  readonly nowMs: number
}

export function NodeDetails(props: DetailsProps): JSX.Element {
  const { node, selection } = props
  const stackedEdges = node.kind === 'topic' ? node.stackedEdges : undefined
  const heading = useRef<HTMLHeadingElement>(null)
  useLayoutEffect(() => heading.current?.focus(), [])

  return (
    <section class="map-details" aria-label={`${kindNameOf(node)} ${node.name}`}>
      <header>
        <div>
          <h3 ref={heading} tabIndex={-1}>
            {node.name}
          </h3>
          <p class="muted">
            {kindNameOf(node)} · {statusOf(node).text}
          </p>
        </div>
        <a
          class="button quiet icon-only"
          href={selection.linkTo(null)}
          aria-label="Close the details"
        >
          <Icon name="close" />
        </a>
      </header>
      {stackedEdges === undefined ? (
        <>
          <Actions node={node} />
          <Problems {...props} />
          {node.kind === 'topic' ? <Partitions topic={node} /> : <ServiceFacts service={node} />}
          <Connections {...props} />
        </>
      ) : (
        <StackedTopics {...props} edges={stackedEdges} />
      )}
    </section>
  )
}

/** Lists the topics of a stack once for each of their services. */
function StackedTopics({
  edges,
  ...props
}: DetailsProps & { readonly edges: readonly Edge[] }): JSX.Element {
  return (
    <>
      {[...Map.groupBy(edges, ({ service }) => service)].map(([service, own]) => (
        <Fragment key={service.id}>
          <h4>{service.name}</h4>
          <Connections {...props} node={{ ...service, edges: own }} />
        </Fragment>
      ))}
    </>
  )
}

function Actions({ node }: { readonly node: MapNode }): JSX.Element {
  return (
    <div class="buttons">
      {node.kind === 'topic' && node.partitions.length > 0 && (
        <>
          <a class="button primary" href={linkTo('topics', node.name)}>
            Browse records
          </a>
          <a class="button" href={linkTo('flow', node.id)}>
            Watch the flow
          </a>
        </>
      )}
      {node.kind === 'connector' && node.connector?.state !== 'DELETED' && (
        <a class="button primary" href={linkTo('connect', node.name)}>
          Open connector
        </a>
      )}
      <a
        class="button"
        href={linkTo('map', undefined, { focus: node.id })}
        title="Show only its neighbours"
      >
        Focus
      </a>
    </div>
  )
}

function Problems({ node, nowMs }: DetailsProps): JSX.Element {
  const errors = node.errors.map(({ error, api, clientId, topic, group, count, lastMs }) => {
    const subject = (topic ?? group) === null ? '' : ` for ${topic ?? `group ${group}`}`
    const responses = formatCount(count, `${api} response`)
    return `${error}${subject}: ${responses} to client "${clientId}" (latest: ${formatAge(nowMs - lastMs)})`
  })
  const causes =
    node.kind === 'topic'
      ? stallsOf(node)
      : [...(node.connector?.failures ?? []), ...node.growingLags.map(describeGrowth)]
  const problems = [...causes, ...errors.sort()]

  return (
    <>
      {problems.slice(0, LISTED_ITEMS).map((text, index) => (
        <p key={index} class="callout bad">
          {text}
        </p>
      ))}
      {problems.length > LISTED_ITEMS && (
        <p class="muted">{formatCount(problems.length - LISTED_ITEMS, 'more problem')}</p>
      )}
    </>
  )
}

function stallsOf({ partitions }: TopicNode): readonly string[] {
  return [...Map.groupBy(partitions, ({ stall }) => stall)].flatMap(([cause, stalled]) => {
    const numbers = formatList(
      stalled.map(({ partition }) => String(partition)),
      LISTED_ITEMS,
    )
    return cause === undefined
      ? []
      : `${stalled.length === 1 ? 'Partition' : 'Partitions'} ${numbers}: ${cause}`
  })
}

type PartitionRow = TopicNode['partitions'][number]

const PARTITION_COLUMNS: readonly DataTableColumn<PartitionRow>[] = [
  {
    title: 'Partition',
    cell: ({ id, partition }) => <a href={linkTo('flow', `partition:${id}`)}>{partition}</a>,
  },
  {
    title: 'Leader',
    cell: ({ leader }) => (leader < 0 ? <span class="problem">none</span> : leader),
  },
  {
    title: 'ISR',
    isSecondary: true,
    cell: ({ isr, replicas }) => (
      <span class={isr.length < replicas.length ? 'problem' : undefined}>
        {isr.join(', ') || 'none'}
      </span>
    ),
  },
  {
    title: 'End offset',
    kind: 'number',
    cell: ({ replicas, leader }) =>
      formatNumber(replicas.find(({ broker }) => broker === leader)?.log?.end ?? null),
  },
  { title: 'Rate', kind: 'number', cell: ({ rate }) => formatRate(rate) },
]

function Partitions({ topic }: { readonly topic: TopicNode }): JSX.Element {
  const groups = new Set(topic.edges.flatMap(({ service }) => service.groupStates))
  const lagColumns = [...groups].flatMap(
    ({ id: group, offsets = [], lags = [] }): DataTableColumn<PartitionRow>[] => {
      const byPartition = new Map(offsets.map(([partition], index) => [partition, lags[index]]))
      if (!topic.partitions.some(({ id }) => byPartition.has(id))) return []

      return [
        {
          title: `Lag of ${group}`,
          kind: 'number',
          cell: ({ id }) => formatNumber(byPartition.get(id) ?? null),
        },
      ]
    },
  )

  return (
    <Table
      noun="partitions"
      rows={topic.partitions}
      columns={[...PARTITION_COLUMNS, ...lagColumns]}
      pageSize={PAGE_PARTITIONS}
      empty="The cluster has no topic of this name."
    />
  )
}

function ServiceFacts({ service }: { readonly service: ServiceNode }): JSX.Element {
  const { clientIds, groupStates, connector, hasDefaultId } = service
  const names = [...clientIds].sort().map((id) => id || '(empty)')

  return (
    <>
      <dl>
        <dt>Client IDs</dt>
        <dd>{formatList(names, LISTED_ITEMS) || 'None seen'}</dd>
        {connector !== undefined && (
          <>
            <dt>Tasks</dt>
            <dd>{connector.tasks}</dd>
          </>
        )}
        {groupStates.length > 0 && <dt>Groups</dt>}
        {groupStates.map(({ id, state, members, lag }) => (
          <dd key={id}>
            <a href={linkTo('groups', id)}>{id}</a> <StateBadge state={state} />{' '}
            {formatCount(members, 'member')}
            {lag !== null && `, lag ${formatNumber(lag)}`}
          </dd>
        ))}
      </dl>
      {hasDefaultId && (
        <p class="callout">
          A library's default client ID does not identify a service. Give a service's consumers and
          producers the same <code>client.id</code> to connect them on the map.
        </p>
      )}
    </>
  )
}

function Connections({ node, selection, nowMs }: DetailsProps): JSX.Element {
  const other = (edge: Edge): MapNode => (node.kind === 'topic' ? edge.service : edge.topic)
  const isInput = (edge: Edge): boolean => endsOf(edge)[1] === node
  const columns: readonly DataTableColumn<Edge>[] = [
    {
      title: node.kind === 'topic' ? 'Service' : 'Topic',
      kind: 'text',
      cell: (edge) => <a href={selection.linkTo(other(edge).id)}>{other(edge).name}</a>,
    },
    { title: 'Role', cell: ({ kind }) => ROLES[kind] },
    {
      title: 'Rate',
      kind: 'number',
      cell: ({ rate, isRateShared }) =>
        rate === null ? '–' : formatRate(rate) + (isRateShared ? ' shared' : ''),
    },
    {
      title: 'Records',
      kind: 'number',
      cell: ({ rate, records }) => formatNumber(rate === null ? null : records),
    },
    {
      title: 'Lag',
      kind: 'number',
      cell: ({ lag, isLagPartial }) => formatNumber(lag) + (isLagPartial ? '+' : ''),
    },
    {
      title: 'Last record',
      isSecondary: true,
      cell: ({ lastRecordMs }) => (lastRecordMs === 0 ? '–' : formatAge(nowMs - lastRecordMs)),
    },
  ]

  return (
    <>
      <Table
        noun="connections"
        rows={node.edges.toSorted(
          (a, b) => Number(isInput(b)) - Number(isInput(a)) || compareIds(a, b),
        )}
        columns={columns}
        keyOf={({ id }) => id}
        empty="No reads or writes have been seen."
      />
      {node.edges.some(({ isRateShared }) => isRateShared) && (
        <p class="muted">
          A shared rate is the sum for all groups that read the topic with the same client ID,
          because a Fetch request does not name its group.
        </p>
      )}
    </>
  )
}
