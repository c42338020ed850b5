import type { NodeStatus, TopicStatus } from '../../../broker/index.ts'
import { processStateOf } from '../../../fixture/dashboard/fault-list.ts'
import type { LiveMessages } from '../../../fixture/dashboard/live-messages.ts'
import type { TimedSource } from '../../../fixture/dashboard/replay/run-viewer.ts'
import { NodeReader } from '../../../fixture/internal.ts'
import type { NodeSample } from '../../../dashboard/frames/node-sample.ts'
import { hasExited, type Frame } from '../../../dashboard/model/index.ts'
import type { ClientState, CutState, MessageDetail } from '../../../failures/history/traffic.ts'
import type { Recorder } from '../../../dashboard/frames/recorder.ts'
import type { RunFeed } from '../../../dashboard/frames/run-feed.ts'
import { PlanObserver } from '../../simulator/replay/plan-observer.ts'
import { CLIENT_ID, type ClusterSnapshot, type WatchedPartition } from './cluster-watch.ts'
import type { ProcessBackend } from './process-backend.ts'
import type { ProcessNode } from './process-node.ts'

/** A frame shows the last known state of a node that takes longer to report. */
const STATUS_TIMEOUT_MS = 300
const EXITS = new Set([
  'shutdown',
  'crash',
  'power-cut',
  'wipe-disk',
  'corrupt-index',
  'disk-full',
  'fsync-error',
  'log-dir-failure',
])
const HARNESS_CLIENTS = [CLIENT_ID, 'administrator']
const METADATA_ONLY =
  'These brokers are observed through Metadata requests, so their logs, groups and transactions are unknown.'
const NO_QUORUM = 'The controller quorum of an external cluster is unknown too.'

/** Observes the processes of a backend. For Apache Kafka, it shows the polled metadata. */
export class BackendSource implements TimedSource {
  readonly feed: RunFeed
  readonly #backend: ProcessBackend
  readonly #observer: PlanObserver
  /** A node that is starting has no state to report yet. */
  readonly #statuses = new NodeReader(
    STATUS_TIMEOUT_MS,
    async (node: ProcessNode) => (await node.status?.().catch(() => null)) ?? null,
  )
  /** The latest snapshot to which any node responded. */
  #snapshot: ClusterSnapshot
  #messages: LiveMessages | null = null

  constructor(backend: ProcessBackend, { feed, notes }: Recorder) {
    this.feed = feed
    this.#backend = backend
    this.#snapshot = backend.snapshot
    const nodeIds = new Map(backend.nodes.map(({ name, id }) => [name, id]))
    this.#observer = new PlanObserver(backend, feed, nodeIds)
    backend.onEvent((event) => this.#observer.onEvent(event))
    if (backend.mode !== 'kafka') return
    notes.push(METADATA_ONLY, ...(backend.nodes.some(({ isVoter }) => isVoter) ? [] : [NO_QUORUM]))
    for (const text of notes) feed.noteAction(this.nowMs(), text)
  }

  nowMs(): number {
    return this.#backend.nowMs()
  }

  async frame(): Promise<Frame> {
    if (this.#backend.mode === 'kafka') return this.#frameFromMetadata()
    const { nodes } = this.#backend
    const { LiveMessages: Messages } = await import('../../../fixture/dashboard/live-messages.ts')
    const messages = (this.#messages ??= new Messages(() => nodes, HARNESS_CLIENTS))
    await messages.collect()
    const statuses = await Promise.all(nodes.map((node) => this.#statuses.read(node)))
    const clients = messages.clients()
    const frame = this.#observer.buildFrame(
      nodes.map((node, i) => this.#sampleOf(node, statuses[i] ?? null)),
      { clients, cuts: this.#cuts(clients) },
    )
    return messages.amend(frame)
  }

  inspect(message: number): MessageDetail | null {
    return this.#messages?.inspect(message) ?? null
  }

  #cuts(clients: readonly ClientState[]): readonly CutState[] {
    const ends = [...this.#backend.nodes, ...clients.map(({ id }) => ({ id, name: id }))]
    return ends.flatMap((from) =>
      ends
        .filter((to) => from !== to && [from, to].some(({ id }) => typeof id === 'number'))
        .filter((to) => this.#backend.isCut(from.name, to.name))
        .map((to) => ({ id: `${from.name}>${to.name}`, from: from.id, to: to.id })),
    )
  }

  #frameFromMetadata(): Frame {
    const { nodes, snapshot } = this.#backend
    if (snapshot.responding.length > 0) {
      for (const [key, partition] of snapshot.partitions) {
        const before = this.#snapshot.partitions.get(key)
        if (before !== undefined) this.#reportChange(before, partition)
      }
      this.#snapshot = snapshot
    }
    const status = statusOf(this.#snapshot)
    const frame = this.#observer.buildFrame(nodes.map((node) => this.#sampleOf(node, status)))
    return {
      ...frame,
      nodes: frame.nodes.map((node) => ({
        ...node,
        isFenced: node.isFenced && this.#snapshot.responding.length > 0,
        isActiveController: node.id === snapshot.controller && !hasExited(node.process),
        quorum: null,
      })),
    }
  }

  /** Reports the difference between two polls as the controller's events. */
  #reportChange(
    before: WatchedPartition,
    { topic, partition, leader, isr }: WatchedPartition,
  ): void {
    const report = (kind: string, fields: object): void =>
      this.#observer.onEvent({ atMs: 0, node: '', kind, fields: { topic, partition, ...fields } })
    // Metadata does not say whether an election was unclean, so none is shown as such.
    if (leader !== before.leader) report('controller.leader-elected', { leader, isUnclean: false })
    if (isr.length !== before.isr.length || isr.some((id) => !before.isr.includes(id))) {
      report('controller.isr-changed', { isr, previousIsr: before.isr })
    }
  }

  #sampleOf(node: ProcessNode, status: NodeStatus | null): NodeSample {
    const { id, name, isUp: isRunning, isPaused, addresses } = node
    const address = `${addresses.host}:${addresses.client.proxyPort}`
    const exit = this.#backend.fired.findLast(
      (fault) => fault.node === name && !fault.isIdle && EXITS.has(fault.row.kind),
    )
    const wasKilled = exit !== undefined && exit.row.kind !== 'shutdown'
    return { id, address, status, process: processStateOf({ isRunning, isPaused, wasKilled }) }
  }
}

/** Only the metadata is known. The caller removes the placeholder for the quorum from the frame. */
function statusOf({ partitions, unfenced }: ClusterSnapshot): NodeStatus {
  const topics = [...Map.groupBy(partitions.values(), ({ topic }) => topic)].map(
    ([name, all]): TopicStatus => ({
      name,
      id: name,
      isInternal: name.startsWith('__'),
      partitions: all.sort((a, b) => a.partition - b.partition),
    }),
  )
  return {
    isBroker: true,
    quorum: { isVoter: false, role: 'follower', epoch: -1, logEndOffset: -1 },
    metadata: { offset: 0, brokers: unfenced.map((id) => ({ id, isFenced: false })), topics },
    replicas: [],
    groups: [],
    transactions: [],
  }
}
