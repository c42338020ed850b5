import type { UnknownName } from '../../src/base/config-def.ts'
import {
  Cluster,
  parseClientConfig,
  type ClientPorts,
  type Properties,
} from '../../src/client/index.ts'
import { MetadataUpdater } from '../../src/client/network/metadata-updater.ts'
import { EndOffsetPoller } from './end-offset-poller.ts'
import type { OffsetWindow } from './offset-store.ts'
import { OFFSETS_TOPIC, OffsetsReader, readerProperties } from './offsets-reader.ts'
import type { MonitorSettings } from './settings.ts'

/** Keeps the store up to date with the cluster's topics, end offsets and commits. */
export class Collector {
  readonly cluster: Cluster
  readonly unknownProperties: readonly UnknownName[]
  readonly #properties: Properties
  readonly #settings: MonitorSettings
  readonly #store: OffsetWindow
  readonly #rejection = Promise.withResolvers<Error>()
  #hasMetadata = false
  readonly #updater: MetadataUpdater
  readonly #poller: EndOffsetPoller
  #reader: OffsetsReader | null = null
  #readersClosed: Promise<unknown> = Promise.resolve()
  #isStarted = false
  #hasEndOffsets = false

  /** Throws `ConfigError` if a client config is invalid. */
  constructor(
    properties: Properties,
    ports: ClientPorts,
    settings: MonitorSettings,
    store: OffsetWindow,
  ) {
    this.#properties = readerProperties({ 'client.id': 'kafkette-lag-monitor', ...properties })
    const { config, unknownNames } = parseClientConfig('consumer', this.#properties)
    this.unknownProperties = unknownNames
    this.cluster = new Cluster(config, ports)
    this.#settings = settings
    this.#store = store
    this.#updater = new MetadataUpdater(this.cluster, {
      allowAutoTopicCreation: false,
      onAuthenticationError: (error) => {
        if (!this.#hasMetadata) this.#rejection.resolve(error)
      },
    })
    this.#poller = new EndOffsetPoller(this.cluster, store, () => this.#onEndOffsets())
  }

  get rejected(): Promise<Error> {
    return this.#rejection.promise
  }

  get isReady(): boolean {
    return this.#hasEndOffsets && this.#store.loading.size === 0
  }

  start(): void {
    if (this.#isStarted || this.cluster.isClosed) return
    this.#isStarted = true
    this.#updater.onUpdate(() => this.#onMetadata())
    // Brokers before 2.8 create an internal topic that a request names, so list all topics instead.
    this.#updater.trackAll(true)
    this.#repeat(this.#settings.offsetRefreshMs, () => this.#refreshOffsets())
    this.#repeat(this.#settings.topicRefreshMs, () => {
      this.#updater.requestUpdate()
      this.#store.purge()
    })
  }

  async close(): Promise<void> {
    this.#updater.close()
    this.cluster.close()
    this.#closeReader()
    await this.#readersClosed
  }

  #repeat(intervalMs: number, action: () => void): void {
    const { clock } = this.cluster.ports
    const run = (): void => {
      timer = clock.after(intervalMs, 'monitor.refresh', run)
      action()
    }
    let timer = clock.after(intervalMs, 'monitor.refresh', run)
    this.cluster.onClose(() => clock.cancel(timer))
  }

  #refreshOffsets(): void {
    // A new group or topic should not have to wait for the next scheduled topic refresh.
    if (this.#reader === null || this.#store.isTopicListStale) this.#updater.requestUpdate()
    this.#poller.pollAll(() => this.#updater.requestUpdate())
  }

  #onMetadata(): void {
    this.#hasMetadata = true
    this.#store.setTopics([...this.cluster.metadata.topics.values()])
    this.#poller.pollNew()
    this.#onEndOffsets()
  }

  #onEndOffsets(): void {
    this.#hasEndOffsets ||= this.#poller.isIdle
    const topic = this.cluster.metadata.topic(OFFSETS_TOPIC)
    if (this.#reader !== null && (topic === null || !this.#reader.canRead(topic))) {
      this.#closeReader()
      this.#store.clearGroups()
    }
    if (topic === null) return
    this.#reader ??= new OffsetsReader(
      topic,
      this.#properties,
      this.cluster,
      this.#store,
      this.#rejection.resolve,
    )
    this.#reader.resume()
  }

  #closeReader(): void {
    this.#readersClosed = Promise.all([this.#readersClosed, this.#reader?.close()])
    this.#reader = null
  }
}
