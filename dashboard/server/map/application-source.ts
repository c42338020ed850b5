import {
  clearTimeout,
  setTimeout,
  systemMonotonicMs,
  wallClockMs,
} from '../../../src/real/system-timers.ts'
import type { Broker } from '../../../fixture/brokers/broker-handle.ts'
import { NodeReader } from '../../../fixture/brokers/node-reader.ts'
import type { ClusterComponents } from '../../../fixture/cluster/cluster-components.ts'
import type { ConnectWorkers } from '../../../fixture/connect/connect-workers.ts'
import { route, type Route } from '../../../fixture/control/route.ts'
import type { Application } from '../../model/application.ts'
import { OWN_CLIENT_ID } from '../../../platform/history/logs/request-log.ts'
import { KnownConnectors } from './known-connectors.ts'
import { RATE_WINDOW_MS, TrafficTotals } from './traffic-totals.ts'

const BROKER_TIMEOUT_MS = 500
const WORKER_TIMEOUT_MS = 2000
/** Viewers share a read of the brokers and workers that is younger than this. */
const SHARED_READ_MS = 250

/** Collects the evidence for the map from `start` until `close`, even while no page is open. */
export class ApplicationSource {
  readonly #cluster: ClusterComponents
  readonly #totals = new TrafficTotals()
  readonly #connectors = new KnownConnectors()
  readonly #brokerReader = new NodeReader(BROKER_TIMEOUT_MS, (broker: Broker) => this.#add(broker))
  readonly #workerReader = new NodeReader(WORKER_TIMEOUT_MS, (workers: ConnectWorkers) =>
    this.#connectors.refresh(workers),
  )
  readonly #unfollow: () => void
  #timer: ReturnType<typeof setTimeout> | undefined
  #refresh: Promise<unknown> = Promise.resolve()
  #refreshedMs = -Infinity

  constructor(cluster: ClusterComponents) {
    this.#cluster = cluster
    this.#unfollow = cluster.events.follow({ kind: 'controller.topic-deleted' }, ({ fields }) =>
      this.#totals.forgetTopic(fields.topic, wallClockMs()),
    )
    cluster.beforeReset.add(() => this.#readBrokers().then(() => this.#totals.clear()))
  }

  /** Resolves when the running brokers are counting. */
  async start(): Promise<void> {
    this.#cluster.faults.countTraffic()
    this.#scheduleRead()
    await Promise.all(this.#cluster.fleet.brokers.map((broker) => this.#add(broker)))
  }

  routes(): readonly Route[] {
    return [
      route('GET /application', 'Lists the traffic of each client.', {}, ({ k }) =>
        this.#describe(k.bootstrapServers),
      ),
    ]
  }

  close(): void {
    clearTimeout(this.#timer)
    this.#unfollow()
  }

  async #describe(bootstrapServers: string): Promise<Application> {
    if (systemMonotonicMs() - this.#refreshedMs >= SHARED_READ_MS) {
      this.#refreshedMs = systemMonotonicMs()
      this.#refresh = Promise.all([this.#readBrokers(), this.#readConnectors()])
    }
    await this.#refresh

    const { connect, registry } = this.#cluster
    const atMs = wallClockMs()
    return {
      atMs,
      bootstrapServers,
      ownClientId: OWN_CLIENT_ID,
      internalTopics: (connect?.ownTopics ?? []).concat(registry?.components.topic ?? []),
      connectors: this.#connectors.list(),
      ...this.#totals.read(systemMonotonicMs(), atMs),
    }
  }

  /** A killed broker process loses the counts that it has not reported. */
  #scheduleRead(): void {
    this.#timer = setTimeout(() => {
      this.#scheduleRead()
      void this.#readBrokers()
    }, RATE_WINDOW_MS)
  }

  async #readBrokers(): Promise<void> {
    await Promise.all(this.#cluster.fleet.brokers.map((broker) => this.#brokerReader.read(broker)))
  }

  async #add(broker: Broker): Promise<void> {
    const report = await broker.takeTraffic().catch(() => null)
    if (report !== null) this.#totals.add(broker.id, report)
  }

  async #readConnectors(): Promise<void> {
    const { connect } = this.#cluster
    const hasTimedOut = connect !== null && (await this.#workerReader.read(connect)) === null
    if (hasTimedOut) this.#connectors.setAll('UNKNOWN')
  }
}
