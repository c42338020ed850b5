import { present } from '../../src/base/assert.ts'
import type { Config } from '../../src/base/config-def.ts'
import { ConfigError, DiskError, messageOf, type DiskErrorCode } from '../../src/base/errors.ts'
import type { Network } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { Authorizer } from '../authorizer/authorizer.ts'
import { authorizerConfigFrom } from '../authorizer/authorizer-config.ts'
import { BrokerConfigs } from '../config/broker-configs.ts'
import type { NodeServices } from '../api/request-context.ts'
import { clusterReleaseOf, findUnsupportedLevel } from '../release/release-features.ts'
import { releaseOf } from '../release/release.ts'
import { UpgradeAudit } from '../upgrade/upgrade-audit.ts'
import { IgnoredConfigs } from '../config/ignored-configs.ts'
import { BrokerServer } from './broker-server.ts'
import { ControllerRegistrar } from './controller-registrar.ts'
import { ControllerServer } from './controller-server.ts'
import { listenerPlan, type ListenerPlan } from '../config/listener-config.ts'
import { LiveNodeView } from '../inspect/live-node-view.ts'
import { readNodeMetrics, type NodeMetrics } from '../inspect/node-metrics.ts'
import {
  writeCleanShutdownFiles,
  openDirectories,
  syncClaims,
  type NodeDirectories,
} from '../storage/node-directories.ts'
import { createAcceptors } from './node-listeners.ts'
import { nodeServices } from './node-services.ts'
import type { NodeView } from '../inspect/node-view.ts'
import { controllerNetwork, interBrokerNetwork } from './peer-networks.ts'
import { RaftManager } from './raft-manager.ts'
import type { CompactionSummary } from '../replica/log-manager/log-cleaner.ts'
import type { Acceptor } from '../server/acceptor.ts'
import type { RequestInterceptor } from '../server/request-exchange.ts'
import type { CreationFailure, Topic } from '../server/topic-creation.ts'
import { RequestStats } from '../telemetry/request-stats.ts'

export interface NodeOptions {
  /** The node's configs, as in server.properties. */
  readonly properties: Readonly<Record<string, string>>
  readonly clusterId: string
  /**
   * Called once, when the node is ready. A broker is ready when it is unfenced and serving. A
   * controller-only node is ready when it knows the leader and has applied all committed metadata.
   * A controller that joins the quorum by itself must also have become a voter.
   */
  readonly onReady: () => void
  /** Called when the node cannot continue. The owner must discard it. */
  readonly onFatal: (error: Error) => void
  /** Receives every request before its handler does, and decides whether it is handled. */
  readonly interceptor?: RequestInterceptor
  /** The node has applied the metadata log up to this offset. */
  readonly onPublished?: (lastOffset: number) => void
  /**
   * Whether the owner knows that the registered incarnation of a broker has exited. The controller
   * then accepts the next one without waiting for the session to expire.
   */
  readonly hasExited?: (broker: number) => boolean
  /** The leader epoch of a topic's new partitions. Default 0, as in Kafka. */
  readonly initialLeaderEpoch?: (topic: string) => number
}

/** `controlled` leaves a running cluster. `whole-cluster` means that all nodes are stopping. */
export type ShutdownKind = 'controlled' | 'whole-cluster'

/**
 * Creates and connects the components for a node's roles. Metadata flows from the quorum through
 * the publisher to replicas and coordinators. Requests flow from acceptors through routers.
 */
export class BrokerNode {
  /** The current configs. Dynamic changes are applied in place. */
  readonly config: Config
  readonly #configs: BrokerConfigs
  readonly #options: NodeOptions
  readonly #ports: NodePorts
  readonly #plan: ListenerPlan
  readonly #directories: NodeDirectories
  readonly #ignoredConfigs: IgnoredConfigs
  readonly #quorum: RaftManager
  /** Null on a controller-only node. */
  readonly #broker: BrokerServer | null
  /** Null on a broker-only node. */
  readonly #controller: ControllerServer | null
  readonly #registrar: ControllerRegistrar | null
  readonly #authorizer: Authorizer | null
  readonly #acceptors: readonly Acceptor[]
  readonly #view: NodeView
  readonly #requestStats = new RequestStats()
  #isStopping = false
  #wasReady = false

  constructor(options: NodeOptions, ports: NodePorts) {
    this.#options = options
    this.#ports = ports
    this.#configs = new BrokerConfigs(options.properties)
    this.config = this.#configs.live
    this.#plan = listenerPlan(this.config)
    const { clusterId } = options
    const { nodeId, config } = this
    const toControllers = controllerNetwork(config, ports)
    const toBrokers = interBrokerNetwork(config, this.#plan, ports)
    this.#directories = openDirectories(config, ports, { clusterId, nodeId })
    const { metadataId: directoryId, previousBrokerEpoch } = this.#directories
    const common = { nodeId, clusterId, directoryId, config, ports }
    this.#quorum = new RaftManager({
      ...common,
      ports: { ...ports, network: toControllers },
      plan: this.#plan,
      isCleanStart: previousBrokerEpoch !== null,
      listener: this.#quorumListener(),
    })
    this.#ignoredConfigs = new IgnoredConfigs(ports.events, this.#configs)
    this.#quorum.publisher.subscribe((delta, image) => {
      const isChanged = this.#configs.apply(delta, image)
      this.#ignoredConfigs.report(delta, image)
      if (isChanged) this.#broker?.onConfigsChanged()
    })
    const { isBroker, isController } = this.#plan.roles
    this.#controller = isController
      ? new ControllerServer({
          ...common,
          brokerConfigs: this.#configs,
          quorum: () => this.#quorum,
          hasExited: options.hasExited,
          initialLeaderEpoch: options.initialLeaderEpoch,
        })
      : null
    this.#registrar = isController ? this.#createRegistrar(toControllers) : null
    this.#broker = isBroker ? this.#createBroker(toBrokers, toControllers) : null
    this.#authorizer = this.#createAuthorizer()
    this.#acceptors = this.#createAcceptors()
    this.#view = new LiveNodeView({
      nodeId,
      quorum: this.#quorum,
      broker: this.#broker,
      controller: this.#controller,
    })
  }

  get nodeId(): number {
    return this.config.int('node.id')
  }

  /** A live view of the node. Always returns the same object. */
  view(): NodeView {
    return this.#view
  }

  /** A copy of the node's gauges, and of its counters since it started. */
  metrics(): NodeMetrics {
    return readNodeMetrics({
      view: this.#view,
      requests: this.#requestStats,
      replicas: this.#broker?.replicas ?? null,
      elections: this.#controller?.controller.elections ?? null,
    })
  }

  /** Rolls the active segments and compacts every compacted log now. Calls `done` once. */
  compact(done: (summary: CompactionSummary) => void): void {
    if (this.#broker === null) done({ partitions: 0, bytesBefore: 0, bytesAfter: 0 })
    else this.#broker.replicas.compactAll(done)
  }

  /** Asks the controller to create a topic. Requires the broker role. */
  createTopic(topic: Topic, done: (failure: CreationFailure | null) => void): void {
    present(this.#broker, 'the broker role').topicCreation.create(topic, done)
  }

  /** Applies retention to every log now. Returns the number of deleted segments. */
  retain(): number {
    return this.#broker?.replicas.applyRetention() ?? 0
  }

  /**
   * For the reset of a test cluster: marks the records below these offsets (by `topic-partition`)
   * as obsolete. DeleteRecords may then remove them even from a compacted topic, and consumers skip
   * the gap instead of getting OFFSET_OUT_OF_RANGE. Also frees the storage of all deleted records,
   * and restarts the reports of needed ACLs and ignored configs.
   */
  discardRecords(offsets: Readonly<Record<string, number>>): void {
    this.#authorizer?.audit.clear()
    this.#ignoredConfigs.clear()
    const replicas = this.#broker?.replicas
    if (replicas === undefined) return
    for (const each of replicas.partitions()) each.discardedBefore = offsets[each.key] ?? 0
    if (Object.keys(offsets).length > 0) replicas.applyRetention()
    replicas.removeDeletedLogs()
  }

  /** Fences a broker that has exited. Does nothing unless this node is the active controller. */
  expireBrokerSession(id: number): void {
    if (!this.#isStopping) this.#controller?.controller.expireSession(id)
  }

  /** Starts an election if this node follows a quorum leader with this ID, which has exited. */
  replaceController(id: number): void {
    this.#quorum.raft.replaceLeader(id)
  }

  /** Ends a member's session now. Does nothing unless this node coordinates the group. */
  expireMember(groupId: string, memberId: string): void {
    if (!this.#isStopping) this.#broker?.groups.current?.expireMember(groupId, memberId)
  }

  /** Responds to the waiting Fetch requests, as if their `maxWaitMs` had passed. */
  expireFetches(): void {
    if (!this.#isStopping) this.#broker?.replicas.expireFetches()
  }

  /** Transfers quorum leadership to another voter. Does nothing unless this node is the leader. */
  handOverController(successorId: number): void {
    this.#quorum.raft.handOver(successorId)
  }

  /**
   * Writes the files of a clean shutdown without stopping. A synchronous copy of the disks and
   * store then looks like a cleanly stopped node (see `resumeCopies`). Throws `DiskError`.
   */
  checkpoint(): void {
    this.#quorum.log.checkpoint()
    this.#broker?.replicas.checkpoint()
  }

  /** Opens the listeners, then joins the quorum and the cluster. Errors go to `onFatal`. */
  start(): void {
    const failed = (code: DiskErrorCode): DiskError =>
      new DiskError(code, `Failed to sync the log directory: ${code}`)
    syncClaims(
      this.#ports,
      this.#directories,
      (path, code) => this.#broker?.failDirectory(path, failed(code)),
      (code) => {
        if (this.#isStopping) return
        if (code === null) this.#listen()
        else this.#fail(failed(code))
      },
    )
  }

  #listen(): void {
    let left = this.#acceptors.length
    for (const acceptor of this.#acceptors) {
      acceptor.listen((error) => {
        if (this.#isStopping) return
        if (error !== null) {
          this.#fail(error)
          return
        }
        left -= 1
        if (left > 0) return
        this.#quorum.raft.start()
        this.#broker?.start()
      })
    }
  }

  /**
   * Flushes and closes the logs, and always calls `done`. A controlled shutdown first moves all
   * leaderships and resigns from the quorum, which is pointless if the whole cluster is stopping.
   */
  shutdown(kind: ShutdownKind, done: () => void): void {
    if (this.#isStopping) {
      this.#ports.clock.after(0, 'node.shutdown-again', done)
      return
    }
    this.#isStopping = true
    let isClosing = false
    const close = (): void => {
      if (isClosing) return
      isClosing = true
      this.#close(kind, done)
    }
    const broker = this.#broker
    const isControlled = kind === 'controlled' && this.config.boolean('controlled.shutdown.enable')
    if (!isControlled || broker === null || !broker.lifecycle.isUnfenced) {
      close()
      return
    }
    const timeoutMs = this.config.int('broker.session.timeout.ms')
    this.#ports.clock.steady.after(timeoutMs, 'node.shutdown', close)
    broker.beginControlledShutdown(close)
  }

  #close(kind: ShutdownKind, done: () => void): void {
    this.#broker?.lifecycle.stop()
    this.#registrar?.close()
    for (const acceptor of this.#acceptors) acceptor.close()
    this.#closeBroker((error) => {
      const finish = (): void => {
        this.#controller?.resign()
        this.#quorum.flush((flushError) => {
          this.#closeMetadata(error ?? flushError)
          done()
        })
      }
      const { raft } = this.#quorum
      if (kind === 'controlled') {
        raft.stop(finish)
      } else {
        raft.close()
        finish()
      }
    })
  }

  /** Writes the clean shutdown files only if every log closed cleanly and none needs recovery. */
  #closeMetadata(earlierError: Error | null): void {
    let failure = earlierError
    try {
      this.#quorum.close()
      const brokerEpoch = this.#broker?.lifecycle.brokerEpoch ?? -1
      const online = this.#broker?.directories.online ?? []
      const isClean = failure === null && this.#broker?.replicas.hasUnrecoveredLogs !== true
      if (isClean) writeCleanShutdownFiles(this.#ports, online, brokerEpoch)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      failure ??= error
    }
    if (failure !== null) this.#ports.events.emit('node.unclean-end', { reason: failure.message })
  }

  #closeBroker(done: (error: Error | null) => void): void {
    if (this.#broker === null) done(null)
    else this.#broker.close(done)
  }

  #fail(error: Error): void {
    if (this.#isStopping) return
    this.#isStopping = true
    this.#ports.events.emit('node.failed', { reason: messageOf(error) })
    this.#options.onFatal(error)
  }

  #quorumListener(): ConstructorParameters<typeof RaftManager>[0]['listener'] {
    return {
      onLeaderChange: () => {
        this.#checkFeatures()
        this.#broker?.onLeaderChange()
        this.#maybeSignalReady()
      },
      onPublished: (lastOffset) => {
        this.#checkFeatures()
        this.#options.onPublished?.(lastOffset)
        this.#controller?.onPublished(lastOffset)
        this.#broker?.onPublished()
        this.#maybeSignalReady()
      },
      onActivated: (epoch) => this.#controller?.activate(epoch),
      onResigned: () => this.#controller?.resign(),
      onFault: (error) => this.#fail(error),
    }
  }

  /**
   * As in Kafka, a node stops if it lacks a finalized level. Only the latest levels count, because
   * the log may contain a level that was lowered again.
   */
  #checkFeatures(): void {
    if (this.#isStopping || !this.#quorum.isCaughtUp) return

    const problem = findUnsupportedLevel(this.config, this.#quorum.publisher.image)
    if (problem === null) this.#registrar?.onCaughtUp()
    else this.#fail(new ConfigError(problem))
  }

  #createRegistrar(network: Network): ControllerRegistrar {
    return new ControllerRegistrar({
      nodeId: this.nodeId,
      release: releaseOf(this.config),
      plan: this.#plan,
      ports: { ...this.#ports, network },
      quorum: this.#quorum,
    })
  }

  #createBroker(toBrokers: Network, toControllers: Network): BrokerServer {
    return new BrokerServer({
      nodeId: this.nodeId,
      clusterId: this.#options.clusterId,
      directories: this.#directories,
      config: this.config,
      plan: this.#plan,
      ports: { ...this.#ports, network: toBrokers },
      controllerNetwork: toControllers,
      quorum: this.#quorum,
      onServing: () => {
        this.#authorizer?.onLoaded()
        for (const acceptor of this.#acceptors) acceptor.serve()
      },
      onUnfenced: () => this.#maybeSignalReady(),
      onFatal: (error) => this.#fail(error),
    })
  }

  /** An unfenced broker has caught up with the metadata, as the controller checked its offset. */
  #maybeSignalReady(): void {
    if (this.#quorum.isCaughtUp) this.#authorizer?.onLoaded()
    if (this.#wasReady || this.#isStopping) return
    const isReady = this.#broker === null ? this.#quorum.isCaughtUp : this.#broker.isReady
    if (!isReady || this.#quorum.isJoining) return
    this.#wasReady = true
    this.#options.onReady()
  }

  #createAuthorizer(): Authorizer | null {
    const config = authorizerConfigFrom(this.config)
    if (config === null) return null
    const { image } = this.#quorum.publisher
    return new Authorizer({ ...config, acls: () => image.acls, events: this.#ports.events })
  }

  #createAcceptors(): readonly Acceptor[] {
    const services = nodeServices({
      nodeId: this.nodeId,
      clusterId: this.#options.clusterId,
      brokerConfigs: this.#configs,
      authorizer: this.#authorizer,
      plan: this.#plan,
      ports: this.#ports,
      quorum: this.#quorum,
      broker: this.#broker,
      controller: this.#controller,
      requestStats: this.#requestStats,
    })
    const { interceptor } = this.#options
    const audit = this.#createUpgradeAudit(services)
    return createAcceptors({ plan: this.#plan, ports: this.#ports, services, interceptor, audit })
  }

  /** Returns null unless the node is a broker of a cluster that has an older release. */
  #createUpgradeAudit(services: NodeServices): UpgradeAudit | null {
    if (this.#broker === null || clusterReleaseOf(this.config).isDefault) return null

    const audit = new UpgradeAudit(services)
    this.#quorum.publisher.subscribe((delta, image) => audit.onMetadata(delta, image))
    return audit
  }
}
