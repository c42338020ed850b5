import type { ClientError } from '../../../../failures/history/traffic-counts.ts'
import type { ApplicationMap, ApplicationFlow, GrowingLag } from '../../../model/application.ts'
import {
  hasRecords,
  topicOf,
  type Frame,
  type GroupState,
  type FramePartition,
} from '../../../model/frame.ts'
import { connectorService, ServiceIndex, type MapService } from './services.ts'
import { countUncommitted, isCommitOverdue } from './uncommitted.ts'

/** A connection is idle after this long without a record. An error is shown at least this long. */
const RECENT_MS = 30_000
const PRODUCER_APIS = new Set(['Produce', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'])
const CONSUMER_APIS = new Set(['Fetch', 'ShareFetch', 'OffsetCommit', 'TxnOffsetCommit'])
const STREAMS_TOPIC = /-(?:changelog|repartition)$/

export interface Graph {
  /** Both are ordered by ID, so that the layout does not depend on the order of the requests. */
  readonly nodes: readonly MapNode[]
  readonly edges: readonly Edge[]
}

export type MapNode = TopicNode | ServiceNode

export interface TopicNode {
  readonly kind: 'topic'
  readonly id: string
  readonly name: string
  isInternal: boolean
  /** Empty if a client has asked for a topic that does not exist. */
  readonly partitions: readonly (FramePartition & { readonly rate: number })[]
  readonly edges: Edge[]
  readonly errors: ClientError[]
  /** Set if the node is a stack of several topics: the edges of those topics. */
  readonly stackedEdges?: readonly Edge[]
}

export interface ServiceNode extends MapService {
  readonly clientIds: Set<string>
  /** Whether some of its clients have a library's default client ID. */
  hasDefaultId: boolean
  readonly groupStates: GroupState[]
  readonly growingLags: GrowingLag[]
  readonly edges: Edge[]
  readonly errors: ClientError[]
}

export interface Edge {
  readonly id: string
  /** A `lookup` is a failed request, such as Metadata, that does not show a direction. */
  readonly kind: 'produce' | 'fetch' | 'dead-letter' | 'lookup'
  readonly service: ServiceNode
  readonly topic: TopicNode
  /** Records per second; null if no successful request has been counted. */
  rate: number | null
  /** Whether the rate includes other groups that read the topic with the same client ID. */
  isRateShared: boolean
  /** Null if the count cannot be separated from that of another service. */
  records: number | null
  isActive: boolean
  lastRecordMs: number
  /** Null without committed offsets. */
  lag: number | null
  /** Whether the lag omits partitions that have records, because their offsets are unknown. */
  isLagPartial: boolean
  /** Records fetched from partitions without an offset; null if they may be another group's. */
  uncommitted: number | null
  isCommitOverdue: boolean
  readonly errors: ClientError[]
}

type ClusterState = Pick<Frame, 'atMs' | 'topics' | 'partitions' | 'groups'>

export function buildGraph(application: ApplicationMap, cluster: ClusterState): Graph {
  return new GraphBuilder(application, cluster).build()
}

/** The ends of an edge, in the direction of its records. */
export function endsOf({ kind, service, topic }: Edge): readonly [from: MapNode, to: MapNode] {
  return kind === 'fetch' ? [topic, service] : [service, topic]
}

class GraphBuilder {
  readonly #application: ApplicationMap
  readonly #cluster: ClusterState
  readonly #index: ServiceIndex
  /** By name. */
  readonly #topics = new Map<string, TopicNode>()
  readonly #services = new Map<string, ServiceNode>()
  readonly #edges = new Map<string, Edge>()

  constructor(application: ApplicationMap, cluster: ClusterState) {
    this.#application = application
    this.#cluster = cluster
    this.#index = new ServiceIndex(application, cluster.groups)
  }

  build(): Graph {
    const { connectors, flows, errors } = this.#application

    this.#addTopics()
    for (const connector of connectors) {
      if (connector.state !== 'DELETED') this.#addService(connectorService(connector))
    }
    for (const group of this.#cluster.groups) if (this.#consumes(group)) this.#addGroup(group)
    for (const flow of flows) if (this.#exists(flow.topic)) this.#addFlow(flow)

    // A failed lookup joins the edge that another error has created.
    const ordered = errors.toSorted(
      (a, b) => Number(kindOf(a) === 'lookup') - Number(kindOf(b) === 'lookup'),
    )
    for (const error of ordered) if (this.#isProblem(error)) this.#addError(error)

    return {
      nodes: [...this.#topics.values(), ...this.#services.values()].sort(compareIds),
      edges: [...this.#edges.values()].sort(compareIds),
    }
  }

  #addTopics(): void {
    const { partitionRates, internalTopics } = this.#application
    const rates = new Map(partitionRates)
    const byTopic = Map.groupBy(this.#cluster.partitions, ({ topic }) => topic)

    for (const { id: name, isInternal } of this.#cluster.topics) {
      const partitions = (byTopic.get(name) ?? [])
        .map((each) => ({ ...each, rate: rates.get(each.id) ?? 0 }))
        .sort((a, b) => a.partition - b.partition)
      this.#topics.set(name, {
        ...missingTopic(name),
        isInternal: isInternal || internalTopics.includes(name),
        partitions,
      })
    }
  }

  /** Connect workers and schema registries also form groups, but subscribe to nothing. */
  #consumes({ id, offsets = [], assignments = [] }: GroupState): boolean {
    return (
      offsets.length > 0 ||
      assignments.some(({ partitions }) => partitions.length > 0) ||
      this.#application.groupLinks.some(({ group, topics }) => group === id && topics.length > 0)
    )
  }

  #addGroup(group: GroupState): void {
    const { assignments = [], offsets = [], lags = [] } = group
    const service = this.#addService(this.#index.ofGroup(group.id))
    service.groupStates.push(group)
    service.growingLags.push(
      ...this.#application.growingLags.filter((lag) => lag.group === group.id),
    )

    for (const { client, partitions } of assignments) {
      this.#addService(service, client)
      for (const topic of new Set(partitions.map(topicOf))) {
        if (this.#exists(topic)) this.#addEdge('fetch', service, topic)
      }
    }

    const lagOf = new Map(offsets.map(([partition], index) => [partition, lags[index]]))
    for (const topic of new Set([...lagOf.keys()].map(topicOf))) {
      if (!this.#exists(topic)) continue

      const edge = this.#addEdge('fetch', service, topic)
      for (const partition of edge.topic.partitions) {
        edge.lag = (edge.lag ?? 0) + (lagOf.get(partition.id) ?? 0)
        edge.isLagPartial ||= !lagOf.has(partition.id) && hasRecords(partition)
      }
    }
  }

  #addFlow(flow: ApplicationFlow): void {
    const { clientId, scope } = flow
    if (flow.kind === 'produce') {
      this.#count(flow, this.#index.ofClient(clientId, 'producers', scope))
    } else if (scope !== null) {
      this.#count(flow, this.#index.ofGroup(scope))
    } else {
      const { current, isShared, groups } = this.#index.readersOf(flow)
      for (const service of current) {
        const edge = this.#count(flow, service)
        edge.isRateShared ||= current.length > 1
        if (isShared) edge.records = null
        this.#addUncommitted(edge, flow, groups)
      }
    }
  }

  #addUncommitted(edge: Edge, flow: ApplicationFlow, readers: ReadonlySet<string>): void {
    const { groupStates, connector } = edge.service
    const now = { wallMs: this.#application.atMs, frameMs: this.#cluster.atMs }

    for (const group of groupStates.filter(({ id }) => readers.has(id))) {
      const records = countUncommitted(flow, group, edge.topic.partitions)
      if (records === 0) continue

      if (readers.size > 1) edge.uncommitted = null
      if (edge.uncommitted === null) return

      edge.uncommitted += records
      // A sink may commit only when it has filled a file, which can take hours.
      edge.isCommitOverdue ||= connector === undefined && isCommitOverdue(flow, group, now)
    }
  }

  #count(flow: ApplicationFlow, service: MapService): Edge {
    const edge = this.#addEdge(flow.kind, this.#addService(service, flow.clientId), flow.topic)

    edge.rate = (edge.rate ?? 0) + flow.rate
    if (edge.records !== null) edge.records += flow.records
    edge.lastRecordMs = Math.max(edge.lastRecordMs, flow.lastRecordMs)
    edge.isActive = this.#application.atMs - edge.lastRecordMs < RECENT_MS
    return edge
  }

  #isProblem(error: ClientError): boolean {
    const { atMs, flows } = this.#application
    const { topic, group, lastMs } = error
    if (this.#cluster.groups.some(({ id, isConnect }) => id === group && isConnect)) return false

    // Clients ask for a topic before they create it, and for the brokers' topics before those exist.
    const isMissing = kindOf(error) === 'lookup' && error.error.startsWith('UNKNOWN_TOPIC')
    if (isMissing && topic !== null && (this.#exists(topic) || topic.startsWith('__'))) return false

    return atMs - lastMs < RECENT_MS || !flows.some((flow) => resolves(flow, error))
  }

  #addError(error: ClientError): void {
    const { topic } = error
    const kind = kindOf(error)
    const service = this.#addService(this.#senderOf(error), error.clientId)
    service.errors.push(error)
    if (topic === null) return

    const known = kind === 'lookup' ? service.edges.find((each) => each.topic.name === topic) : null
    const edge = known ?? this.#addEdge(kind, service, topic)
    edge.errors.push(error)
    edge.topic.errors.push(error)
  }

  #senderOf({ api, clientId, topic, group, transactionalId, lastMs }: ClientError): MapService {
    const index = this.#index
    if (PRODUCER_APIS.has(api)) return index.ofClient(clientId, 'producers', transactionalId)
    if (group !== null && index.isDefault(clientId)) return index.ofGroup(group)
    if (api !== 'Fetch' || topic === null) return index.ofClient(clientId, 'clients')

    const [reader, ...others] = index.readersOf({ clientId, topic, lastRequestMs: lastMs }).current
    return reader !== undefined && others.length === 0
      ? reader
      : index.ofClient(clientId, 'consumers')
  }

  #exists(topic: string): boolean {
    return (this.#topics.get(topic)?.partitions.length ?? 0) > 0
  }

  #addService(service: MapService, clientId?: string): ServiceNode {
    const node: ServiceNode = this.#services.get(service.id) ?? {
      ...service,
      clientIds: new Set(),
      hasDefaultId: false,
      groupStates: [],
      growingLags: [],
      edges: [],
      errors: [],
    }
    this.#services.set(node.id, node)

    if (clientId !== undefined) {
      node.clientIds.add(clientId)
      node.hasDefaultId ||= this.#index.isDefault(clientId)
    }
    return node
  }

  #addEdge(kind: Edge['kind'], service: ServiceNode, name: string): Edge {
    const id = JSON.stringify([service.id, name, kind])
    const known = this.#edges.get(id)
    if (known !== undefined) return known

    const topic = this.#topics.get(name) ?? missingTopic(name)
    this.#topics.set(name, topic)
    topic.isInternal ||= isStreamsTopic(name, service)

    const isDeadLetter = kind === 'produce' && service.connector?.deadLetterTopic === name
    const edge: Edge = {
      id,
      kind: isDeadLetter ? 'dead-letter' : kind,
      service,
      topic,
      rate: null,
      isRateShared: false,
      records: 0,
      isActive: false,
      lastRecordMs: 0,
      lag: null,
      isLagPartial: false,
      uncommitted: 0,
      isCommitOverdue: false,
      errors: [],
    }
    this.#edges.set(id, edge)
    service.edges.push(edge)
    topic.edges.push(edge)
    return edge
  }
}

function missingTopic(name: string): TopicNode {
  return {
    kind: 'topic',
    id: `topic:${name}`,
    name,
    isInternal: false,
    partitions: [],
    edges: [],
    errors: [],
  }
}

function isStreamsTopic(name: string, { kind, groups }: MapService): boolean {
  return (
    kind === 'streams' &&
    STREAMS_TOPIC.test(name) &&
    groups.some((group) => name.startsWith(`${group}-`))
  )
}

function kindOf({ api }: ClientError): Edge['kind'] {
  if (PRODUCER_APIS.has(api)) return 'produce'
  return CONSUMER_APIS.has(api) ? 'fetch' : 'lookup'
}

/** Whether a later request of the client succeeded for the same topic and direction. */
function resolves(flow: ApplicationFlow, error: ClientError): boolean {
  return (
    flow.clientId === error.clientId &&
    flow.lastRequestMs > error.lastMs &&
    (error.topic ?? flow.topic) === flow.topic &&
    ['lookup', flow.kind].includes(kindOf(error))
  )
}

/** Created on first use, because the playground shares this script. */
let collator: Intl.Collator | undefined

export function compareIds(a: { readonly id: string }, b: { readonly id: string }): number {
  return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a.id, b.id)
}
