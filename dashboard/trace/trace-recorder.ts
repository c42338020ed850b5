import type { NodeStatus } from '../../broker/index.ts'
import {
  clearInterval,
  setImmediate,
  setInterval,
  systemMonotonicMs,
} from '../../src/real/system-timers.ts'
import { within } from '../../src/real/until.ts'
import type { FailedTest, SecretSettings, TestTrace } from '../../fixture/base/test-trace.ts'
import { listFaults, listWorkers, processStateOf } from '../server/fault-list.ts'
import type { TimedEvent } from '../../fixture/watch/event-log.ts'
import { RecentItems } from '../../platform/history/logs/recent-items.ts'
import type { RecordedRequest } from '../../platform/history/logs/request-log.ts'
import type { TrafficNote } from '../../platform/history/traffic-history.ts'
import { copySegments } from './segment-files.ts'
import type { TracedCluster, TraceSample } from './traced-cluster.ts'

const CHANGING_API = /^(SyncGroup|.*OffsetCommit|ShareAcknowledge|ShareFetch|.*Delete.*)$/
const CHANGING_EVENT = /^(controller|group|transaction|quorum|replica|broker|log)\./
const TICK_MS = 20
/** The average interval between samples per item in them, which limits their share of the CPU. */
const INTERVAL_PER_ITEM_MS = { inline: 0.08, process: 0.8 }
/** This many samples may follow each other at once, so that a short test has all of its steps. */
const BURST = 16
const MAX_SAMPLES = 1000
const MAX_ITEMS = 200_000
const WORKER_EVENTS_PER_KIND = 100
/** A broker process can be suspended at any moment. */
const STATUS_TIMEOUT_MS = 1000

/** Copies the brokers' offsets and groups when they change. All other work waits for `save`. */
export class TraceRecorder implements TestTrace {
  readonly #directory: string
  #cluster: TracedCluster
  readonly #secrets: SecretSettings[] = []
  readonly #arrivals = new WeakMap<RecordedRequest, number>()
  readonly #workerEvents = new RecentItems<TimedEvent>(WORKER_EVENTS_PER_KIND)
  /** The pending requests whose responses call for a sample. */
  readonly #awaited = new Set<string>()
  #samples: TraceSample[] = []
  #startMs = 0
  #thinnedMs = -Infinity
  /** The size of the latest sample. */
  #items = 1
  /** The time at which the samples so far will have kept their average interval. */
  #paidUntilMs = 0
  #closed: Promise<void> | null = null
  #isStale = false
  #isScheduled = false
  #timer: ReturnType<typeof setInterval> | null = null

  constructor(directory: string, cluster: TracedCluster) {
    this.#directory = directory
    this.#cluster = cluster

    cluster.history.onNotes = (broker, notes) => this.#onNotes(broker, notes)
    cluster.events.follow({}, ({ kind }) => {
      if (CHANGING_EVENT.test(kind)) this.#onChange()
    })
    cluster.connect?.follow((event) => {
      this.#workerEvents.add(event.kind, { atMs: systemMonotonicMs(), event })
    })
    this.restart()
  }

  hide(settings: SecretSettings): void {
    this.#secrets.push(settings)
  }

  restart(): void {
    if (this.#closed !== null) return

    this.#samples = []
    this.#awaited.clear()
    this.#workerEvents.clear()
    this.#paidUntilMs = 0

    this.#timer ??= setInterval(() => this.#tick(), TICK_MS).unref()
    void this.#sample()
    this.#startMs = systemMonotonicMs()
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
  }

  close(): Promise<void> {
    this.stop()
    this.#closed ??= this.#keepFinalState()
    return this.#closed
  }

  async save(test: FailedTest): Promise<string> {
    const startMs = Math.max(this.#startMs, systemMonotonicMs() - (test.durationMs ?? Infinity))
    const reported = this.#closed ?? this.#sample()
    const first = this.#samples.findLastIndex(({ atMs }) => atMs <= startMs)
    const observations = {
      startMs,
      samples: this.#samples.slice(Math.max(0, first)),
      wasThinned: this.#thinnedMs > startMs,
      workerEvents: this.#workerEvents.list(),
      arrivals: this.#arrivals,
      secrets: this.#secrets,
    }

    // A broker process reports its status after all of its earlier requests.
    await within({ timeoutMs: STATUS_TIMEOUT_MS }, reported)
    const { saveTrace } = await import('./save-trace.ts')
    return saveTrace(this.#directory, test, this.#cluster, observations)
  }

  async #keepFinalState(): Promise<void> {
    const { fleet, options, registry } = this.#cluster
    await within({ timeoutMs: STATUS_TIMEOUT_MS }, this.#sample())

    this.#cluster = {
      ...this.#cluster,
      segments: options.dataDir === null ? copySegments(fleet.plans) : undefined,
      registryNode: registry?.instances.some(({ isRunning }) => isRunning)
        ? registry.currentNode()
        : undefined,
    }
  }

  #onNotes(broker: number, notes: readonly TrafficNote[]): void {
    for (const note of notes) {
      if (note.kind === 'request') {
        this.#arrivals.set(note.request, note.atMs)
        if (CHANGING_API.test(note.request.api)) this.#awaited.add(`${broker} ${note.id}`)
      } else if (note.kind === 'response') {
        const wasAwaited = this.#awaited.size > 0 && this.#awaited.delete(`${broker} ${note.id}`)
        if (wasAwaited || note.errors.length > 0 || note.outcome === 'closed') this.#onChange()
      } else if (note.kind === 'append') {
        this.#isStale = true
      } else if ('progress' in note && note.progress.respondedMs !== undefined) {
        this.#onChange()
      }
    }
  }

  /** The broker is in the middle of its work, so the sample has to wait for the next turn. */
  #onChange(): void {
    this.#isStale = true
    if (this.#isScheduled || !this.#maySample()) return

    this.#isScheduled = true
    setImmediate(() => {
      this.#isScheduled = false
      if (this.#maySample()) void this.#sample()
    })
  }

  /** Catches the changes that emit no event: faults, and the replication of the last records. */
  #tick(): void {
    if (!this.#maySample()) return

    const known = this.#samples.at(-1)?.faults
    if (!this.#isStale && JSON.stringify(listFaults(this.#cluster)) === JSON.stringify(known))
      return

    this.#isStale = false
    void this.#sample()
  }

  get #intervalMs(): number {
    return this.#items * INTERVAL_PER_ITEM_MS[this.#cluster.options.isolation]
  }

  #maySample(): boolean {
    return (
      this.#timer !== null && this.#paidUntilMs - systemMonotonicMs() < BURST * this.#intervalMs
    )
  }

  /** Adds a sample at once, and resolves when the brokers have filled it in. */
  async #sample(): Promise<void> {
    const { fleet, clock, cuts } = this.#cluster
    const atMs = systemMonotonicMs()
    this.#paidUntilMs = Math.max(this.#paidUntilMs, atMs) + this.#intervalMs

    const readings = fleet.visibleNodes.map((broker) => ({
      status: broker.status().catch(() => null),
      node: {
        id: broker.id,
        address: `${broker.host}:${broker.port}`,
        process: processStateOf(broker),
        status: null as NodeStatus | null,
      },
    }))
    const nodes = readings.map(({ node }) => node)
    const workers = listWorkers(this.#cluster)
    const faults = listFaults(this.#cluster)
    this.#makeRoom()
    this.#samples.push({
      atMs,
      wallMs: clock.now(),
      nodes,
      workers,
      faults,
      blocking: cuts.blocking,
    })

    await Promise.all(readings.map(async ({ node, status }) => (node.status = await status)))
    this.#items = nodes.reduce((sum, { status }) => sum + countItems(status), 1)
  }

  /** Drops every second sample, except for the newest quarter. */
  #makeRoom(): void {
    const { length } = this.#samples
    if (length < Math.min(MAX_SAMPLES, MAX_ITEMS / this.#items)) return

    const newest = Math.floor(length * 0.75)
    this.#thinnedMs = this.#samples[newest]?.atMs ?? this.#thinnedMs
    this.#samples = this.#samples.filter((_, index) => index % 2 === 0 || index >= newest)
  }
}

function countItems(status: NodeStatus | null): number {
  // The node itself costs about as much as ten partitions.
  let count = 10
  if (status === null) return count

  for (const { partitions } of status.metadata.topics) count += partitions.length
  for (const { members, offsets } of status.groups) count += 1 + members + offsets.length
  return count + status.replicas.length + status.transactions.length
}
