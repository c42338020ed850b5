import type { Config } from '../../src/base/config-def.ts'
import { present } from '../../src/base/assert.ts'
import type { DiskError } from '../../src/base/errors.ts'
import type { LeaderEpoch } from '../../src/base/ids.ts'
import { randomUuid } from '../../src/base/uuid.ts'
import type { Network } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { alterPartitionApi } from '../../src/wire/messages/56-alter-partition.ts'
import {
  groupConfigFrom,
  groupListSettings,
  groupSettings,
  type GroupConfig,
} from '../group/group-config.ts'
import { GroupCoordinator } from '../group/group-coordinator.ts'
import type { TopicChanges } from '../group/group-shard.ts'
import { topicsOf } from '../group/topic-directory.ts'
import { advertisedEndpoints, type ListenerPlan } from '../config/listener-config.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { TRANSACTION_VERSION } from '../metadata/features.ts'
import {
  OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../metadata/topic-name.ts'
import { cordonedPathsOf, logPathsOf } from '../config/log-paths.ts'
import type { NodeDirectories } from '../storage/node-directories.ts'
import { takeResumedEpoch } from '../inspect/node-copies.ts'
import { OnDemand } from './on-demand.ts'
import type { RaftManager } from './raft-manager.ts'
import { partitionLogAccess } from '../replica/partition-log-access.ts'
import { FetchSessions } from '../replica/fetch/fetch-sessions.ts'
import { LogDirectories, type LogDirectory } from '../replica/log-manager/log-directories.ts'
import { ReplicaManager } from '../replica/replica-manager.ts'
import { BrokerLifecycle } from '../server/broker-lifecycle.ts'
import { ControllerChannel } from '../server/controller-channel.ts'
import { DirectoryAssignments } from '../server/directory-assignments.ts'
import { ProducerIds } from '../server/producer-ids.ts'
import { AutoTopicCreation } from '../server/topic-creation.ts'
import { ShareServices } from './share-services.ts'
import { MarkerSender } from '../transaction/marker-sender.ts'
import { transactionConfigFrom } from '../transaction/transaction-config.ts'
import { TransactionCoordinator } from '../transaction/transaction-coordinator.ts'
import { featureLevel, supportedFeatures } from '../release/release-features.ts'
import { releaseOf } from '../release/release.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

export interface BrokerServerOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly directories: NodeDirectories
  readonly config: Config
  readonly plan: ListenerPlan
  /** Their network uses the security protocol of the inter-broker listener. */
  readonly ports: NodePorts
  readonly controllerNetwork: Network
  readonly quorum: RaftManager
  /** Called once, when the broker has loaded its logs and its own metadata shows it as unfenced. */
  readonly onServing: () => void
  /** Called each time the controller unfences the broker. */
  readonly onUnfenced: () => void
  readonly onFatal: (error: Error) => void
}

const ALTER_PARTITION_VERSION = 3
const CHANNEL_RETRY_MS = 20

/**
 * The components of the broker role: the lifecycle manager, the replica manager, the coordinators
 * and the channel to the active controller. A coordinator is created by its first request, or when
 * the broker first leads a partition of its topic.
 */
export class BrokerServer {
  readonly channel: ControllerChannel
  readonly lifecycle: BrokerLifecycle
  readonly directories: LogDirectories
  readonly replicas: ReplicaManager
  readonly fetchSessions: FetchSessions
  readonly groups: OnDemand<GroupCoordinator>
  readonly producerIds: ProducerIds
  readonly transactions: OnDemand<TransactionCoordinator>
  readonly shares: OnDemand<ShareServices>
  readonly topicCreation: AutoTopicCreation
  readonly #options: BrokerServerOptions
  readonly #assignments: DirectoryAssignments
  /** The coordinators use the value at startup, whenever they are created. */
  readonly #maxMessageBytes: number
  #startup: 'catching-up' | 'loading-logs' | 'fenced' | 'serving' = 'catching-up'
  #onShutdownAllowed: () => void = () => undefined

  constructor(options: BrokerServerOptions) {
    this.#options = options
    const { config, ports, quorum } = options
    this.channel = this.#createChannel()
    this.directories = new LogDirectories(options.directories.logs, ports.events)
    this.directories.cordon(cordonedPathsOf(config))
    this.lifecycle = this.#createLifecycle()
    this.#assignments = new DirectoryAssignments({
      brokerId: options.nodeId,
      brokerEpoch: () => this.lifecycle.brokerEpoch,
      channel: this.channel,
      clock: ports.clock.steady,
      timeoutMs: config.int('request.timeout.ms'),
    })
    this.replicas = this.#createReplicas()
    this.fetchSessions = new FetchSessions({
      clock: ports.clock.steady,
      random: ports.random.fork('fetch-sessions'),
      maxSessions: () => config.int('max.incremental.fetch.session.cache.slots'),
    })
    this.#maxMessageBytes = config.int('message.max.bytes')
    const groupConfig = groupConfigFrom(config)
    this.groups = new OnDemand(() => this.#createGroups(groupConfig))
    this.producerIds = new ProducerIds({
      brokerId: options.nodeId,
      brokerEpoch: () => this.lifecycle.brokerEpoch,
      channel: this.channel,
      timeoutMs: config.int('request.timeout.ms'),
    })
    this.transactions = new OnDemand(() => this.#createTransactions())
    this.topicCreation = new AutoTopicCreation({
      config,
      channel: this.channel,
      events: ports.events,
      liveBrokers: () =>
        [...quorum.publisher.image.brokers.values()].filter(({ isFenced }) => !isFenced).length,
    })
    const { replicas, topicCreation } = this
    const maxMessageBytes = this.#maxMessageBytes
    this.shares = new OnDemand(
      () => new ShareServices({ ...options, replicas, topicCreation, maxMessageBytes }),
    )
    replicas.onLeadership(({ topic, partition }, kind, leaderEpoch) => {
      if (kind === 'leader') this.#onElected(topic, partition, leaderEpoch)
      else this.#onResigned(topic, partition)
    })
    replicas.onChange((key) => this.shares.current?.leader.onPartitionChanged(key))
  }

  /** Whether the broker processes requests, and the controller last reported it as unfenced. */
  get isReady(): boolean {
    return this.#startup === 'serving' && this.lifecycle.isUnfenced
  }

  start(): void {
    this.lifecycle.start()
  }

  onLeaderChange(): void {
    this.channel.leaderChanged()
  }

  onPublished(): void {
    this.replicas.onPublished()
    this.#loadLogsWhenCaughtUp()
    this.#serveWhenUnfenced()
  }

  /** Applies changed broker configs, which also provide the defaults for topic configs. */
  onConfigsChanged(): void {
    const isCordoned = this.directories.cordon(cordonedPathsOf(this.#options.config))
    if (isCordoned) this.lifecycle.directoriesCordoned()
    this.replicas.onConfigsChanged()
  }

  /** Requests a controlled shutdown. Calls `done` if and when shutdown is allowed. */
  beginControlledShutdown(done: () => void): void {
    this.#onShutdownAllowed = done
    this.lifecycle.beginControlledShutdown()
  }

  /** Takes a directory of `log.dirs` offline because it failed to sync at startup. */
  failDirectory(path: string, error: DiskError): void {
    const directory = this.directories.byPath(path)
    if (directory !== null) this.replicas.failDirectory(directory, error)
  }

  /** Stops all components. Unless `done` receives an error, the logs are flushed and closed. */
  close(done: (error: Error | null) => void): void {
    this.channel.close()
    this.#assignments.close()
    this.groups.close()
    this.transactions.close()
    this.shares.close()
    this.replicas.close(done)
  }

  #createChannel(): ControllerChannel {
    const { nodeId, ports, quorum } = this.#options
    return new ControllerChannel({
      network: this.#options.controllerNetwork,
      clock: ports.clock.steady,
      clientId: `broker-${nodeId}-to-controller`,
      controllerAddress: () => quorum.leaderAddress(),
      retryBackoffMs: CHANNEL_RETRY_MS,
    })
  }

  #createLifecycle(): BrokerLifecycle {
    const { nodeId, clusterId, directories, config, plan, ports, quorum } = this.#options
    const { clock, events, random, store } = ports
    const incarnationId = randomUuid((count) => random.bytes(count))
    return new BrokerLifecycle({
      brokerId: nodeId,
      incarnationId,
      resumedEpoch: takeResumedEpoch(store),
      channel: this.channel,
      clock: clock.steady,
      events,
      registration: {
        clusterId,
        previousBrokerEpoch: directories.previousBrokerEpoch ?? -1,
        rack: config.nullableString('broker.rack'),
        logDirs: this.directories.online.flatMap(({ id }) => id ?? []),
        features: [...supportedFeatures(releaseOf(config))],
        listeners: advertisedEndpoints(plan),
      },
      heartbeatIntervalMs: config.int('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: config.int('broker.session.timeout.ms'),
      directoryTimeoutMs: config.long('log.dir.failure.timeout.ms'),
      metadataOffset: () => quorum.publisher.image.lastOffset,
      cordonedDirectories: () =>
        this.directories.all.flatMap(({ id, isCordoned }) => (isCordoned ? (id ?? []) : [])),
      isRegistrationOutdated: () => {
        const own = quorum.publisher.image.brokers.get(nodeId)
        return (
          own?.incarnationId === incarnationId && own.logDirs.length === 0 && this.#hasDirectoryIds
        )
      },
      onRegistered: () => this.#loadLogsWhenCaughtUp(),
      onUnfenced: () => {
        events.emit('broker.unfenced', { broker: nodeId })
        this.#options.onUnfenced()
      },
      onShutdownAllowed: () => this.#onShutdownAllowed(),
      onFatal: this.#options.onFatal,
    })
  }

  #createReplicas(): ReplicaManager {
    const { nodeId, config, plan, ports, quorum } = this.#options
    const { clock, network, store, events, random } = ports
    const timeoutMs = config.int('request.timeout.ms')
    return new ReplicaManager({
      brokerId: nodeId,
      brokerEpoch: () => this.lifecycle.brokerEpoch,
      config,
      clock,
      network,
      directories: this.directories,
      store,
      events,
      scanner: ports.scanner,
      random: random.fork('replicas'),
      image: () => quorum.publisher.image,
      alterPartition: (request, done) => {
        this.channel.send(alterPartitionApi, ALTER_PARTITION_VERSION, request, timeoutMs, done)
      },
      interBrokerListenerName: present(plan.interBrokerName, 'the inter-broker listener'),
      onDirectoryFailure: (directory, error) => this.#onDirectoryFailure(directory, error),
      assignDirectory: ({ topicId, partition }, directoryId) => {
        if (this.#hasDirectoryIds) this.#assignments.assign(topicId, partition, directoryId)
      },
    })
  }

  get #hasDirectoryIds(): boolean {
    return hasMetadataLevel(
      this.#options.quorum.publisher.image,
      MetadataLevel.DIRECTORY_ASSIGNMENT,
    )
  }

  /**
   * Like Kafka, halts if the last log directory or the metadata log directory fails. It also halts if
   * the controller cannot know which replicas the directory has.
   */
  #onDirectoryFailure({ path, id }: LogDirectory, error: Error): void {
    const { config, onFatal } = this.#options
    const isLast = this.directories.online.length === 0
    const isMetadata = path === logPathsOf(config).metadata
    if (isLast || isMetadata || id === null || !this.#hasDirectoryIds) onFatal(error)
    else this.lifecycle.directoryFailed(id)
  }

  #createGroups(groupConfig: GroupConfig): GroupCoordinator {
    const { config, ports, quorum } = this.#options
    const { clock, random, events } = ports
    const { image } = quorum.publisher
    const overridesOf = (groupId: string): ReadonlyMap<string, string> =>
      image.configs.of(ResourceType.GROUP, groupId)
    return new GroupCoordinator({
      log: partitionLogAccess(this.replicas, OFFSETS_TOPIC, this.#maxMessageBytes),
      clock,
      random: random.fork('groups'),
      events,
      config: groupConfig,
      settingOf: groupSettings(config, overridesOf),
      listSettingOf: groupListSettings(config, overridesOf),
      partitionCount: () => image.topicsByName.get(OFFSETS_TOPIC)?.partitions.size ?? 0,
      verifyTransaction: (partition, producer, done) => {
        this.replicas.verifyTransaction(OFFSETS_TOPIC, partition, producer, done)
      },
      topics: topicsOf(image),
      shareStates: {
        request: (...args) => this.shares.get().stateClient.request(...args),
        endOffset: (...args) => this.shares.get().endOffsets.fetch(...args),
      },
    })
  }

  #createTransactions(): TransactionCoordinator {
    const { nodeId, config, plan, ports, quorum } = this.#options
    const { clock, network, random, events } = ports
    const { image } = quorum.publisher
    const topic = TRANSACTION_STATE_TOPIC
    return new TransactionCoordinator({
      log: partitionLogAccess(this.replicas, topic, this.#maxMessageBytes),
      clock,
      random: random.fork('transactions'),
      events,
      config: transactionConfigFrom(config),
      markers: new MarkerSender({
        network,
        clock: clock.steady,
        events,
        clientId: `broker-${nodeId}-txn-marker-sender`,
        requestTimeoutMs: config.int('request.timeout.ms'),
        interBrokerListenerName: present(plan.interBrokerName, 'the inter-broker listener'),
        image: () => quorum.publisher.image,
      }),
      producerIds: this.producerIds,
      level: () => featureLevel(config, image, TRANSACTION_VERSION),
      partitionCount: () => image.topicsByName.get(topic)?.partitions.size ?? 0,
    })
  }

  /** The leader of a coordinator's partition replays it, whether or not a client has asked yet. */
  #onElected(topic: string, partition: number, leaderEpoch: LeaderEpoch): void {
    if (topic === OFFSETS_TOPIC) this.groups.get().onElected(partition, leaderEpoch)
    if (topic === TRANSACTION_STATE_TOPIC) this.transactions.get().onElected(partition, leaderEpoch)
    if (topic === SHARE_GROUP_STATE_TOPIC)
      this.shares.get().coordinator.onElected(partition, leaderEpoch)
  }

  #onResigned(topic: string, partition: number): void {
    if (topic === OFFSETS_TOPIC) this.groups.current?.onResigned(partition)
    if (topic === TRANSACTION_STATE_TOPIC) this.transactions.current?.onResigned(partition)
    this.shares.current?.leader.onResigned(topic, partition)
    if (topic === SHARE_GROUP_STATE_TOPIC) this.shares.current?.coordinator.onResigned(partition)
  }

  /**
   * Loads the logs once the image has this incarnation's registration, because older state is
   * stale. Heartbeats ask the controller to keep the broker fenced until the logs are recovered.
   */
  #loadLogsWhenCaughtUp(): void {
    const epoch = this.lifecycle.brokerEpoch
    if (this.#startup !== 'catching-up' || epoch === -1) return
    const { nodeId, quorum } = this.#options
    const { publisher } = quorum
    if (publisher.image.brokers.get(nodeId)?.epoch !== epoch) return
    this.#startup = 'loading-logs'
    publisher.subscribe((delta, image) => {
      this.replicas.applyDelta(delta, image)
      this.groups.current?.onTopicsChanged(topicChanges(delta))
      this.transactions.current?.onMetadataChanged()
      this.shares.current?.onMetadataChanged(delta)
    })
    this.replicas.start(publisher.image, () => {
      this.#startup = 'fenced'
      this.#serveWhenUnfenced()
      this.lifecycle.ready()
    })
  }

  /**
   * As in Kafka, a broker processes no request before it is first unfenced, and continues if it is
   * fenced later. The heartbeat response can arrive before the records, so the image decides.
   */
  #serveWhenUnfenced(): void {
    if (this.#startup !== 'fenced') return

    const { nodeId, quorum, onServing } = this.#options
    const { image } = quorum.publisher
    const registration = image.brokers.get(nodeId)
    if (registration?.epoch !== this.lifecycle.brokerEpoch || registration.isFenced) return

    // The elections that follow the unfencing may be published in later slices.
    if (image.lastOffset + 1 < quorum.raft.highWatermark) return

    this.#startup = 'serving'
    onServing()
  }
}

function topicChanges(delta: MetadataDelta): TopicChanges {
  const { changedPartitions, addedTopics, removedTopics } = delta
  const names = new Set(changedPartitions.map(({ topic }) => topic))
  for (const { name } of removedTopics) names.add(name)
  return { names, hasNew: addedTopics.size > 0, deleted: removedTopics }
}
