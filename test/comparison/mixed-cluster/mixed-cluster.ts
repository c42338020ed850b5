import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import {
  kafketteDistribution,
  type Distribution,
} from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import type { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import {
  HOST,
  serverProperties,
  type Properties,
} from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { CONSUMER_GROUP_SETTINGS } from '../../../scenarios/simulator/plan/consumer-group-settings.ts'
import { present } from '../../../src/base/assert.ts'
import { createClient, type Admin, type Client } from '../../../src/client/index.ts'
import type { Address } from '../../../src/ports/network.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { newClusterId } from '../../../src/real/node-random.ts'
import { until } from '../../../src/real/until.ts'

export type Implementation = 'Kafkette' | 'Apache Kafka'

export const BROKER_IDS = [1, 2, 3] as const
export const CONTROLLER_ID = 100
/** Every topic has one partition for each broker, including the internal topics. */
export const PARTITIONS = [0, 1, 2] as const
export const REPLICA_FETCH_BYTES = 65_536
/** The limit of every wait. A JVM can take a minute to start on a busy machine. */
export const TIMEOUT_MS = 180_000

const PROPERTIES: Properties = {
  'auto.create.topics.enable': 'false',
  'auto.leader.rebalance.enable': 'false',
  'broker.heartbeat.interval.ms': '500',
  // Each replica would compact the internal topics at its own times, and so differ from the others.
  'log.cleaner.min.compaction.lag.ms': '86400000',
  'log.flush.offset.checkpoint.interval.ms': '5000',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': String(PARTITIONS.length),
  'transaction.state.log.num.partitions': String(PARTITIONS.length),
  'replica.fetch.backoff.ms': '100',
  'replica.fetch.max.bytes': String(REPLICA_FETCH_BYTES),
  ...CONSUMER_GROUP_SETTINGS,
  'group.consumer.session.timeout.ms': '10000',
}

export interface QuorumLayout {
  readonly controllers: readonly number[]
  /** Whether nodes have controller.quorum.bootstrap.servers instead of the voters. */
  readonly isDynamic: boolean
}

interface StartOptions {
  /** The flags of `storage format`. By default, a controller of a dynamic quorum is no voter. */
  readonly format?: readonly string[]
  readonly properties?: Properties
}

interface RunningNode {
  readonly implementation: Implementation
  readonly process: LaunchedProcess
}

/**
 * Controllers and three brokers as processes. Any node can run either implementation, with the
 * same properties, port and data directory.
 */
export class MixedCluster {
  readonly bootstrap: readonly Address[]
  readonly client: Client
  readonly admin: Admin
  readonly #distributions: Readonly<Record<Implementation, Distribution>>
  readonly #ports: ReadonlyMap<number, number>
  readonly #layout: QuorumLayout
  readonly #directory = temporaryDirectory()
  readonly #clusterId = newClusterId()
  readonly #running = new Map<number, RunningNode>()

  private constructor(
    kafka: ApacheKafka,
    ports: ReadonlyMap<number, number>,
    layout: QuorumLayout,
  ) {
    this.#layout = layout
    this.#distributions = { Kafkette: kafketteDistribution(), 'Apache Kafka': kafka }
    this.#ports = ports
    this.bootstrap = BROKER_IDS.map((id) => ({ host: HOST, port: this.#portOf(id) }))

    const timeoutMs = String(TIMEOUT_MS)
    this.client = createClient({
      bootstrapServers: this.bootstrap.map(({ host, port }) => `${host}:${port}`).join(),
      ports: realPorts(),
      properties: {
        'default.api.timeout.ms': timeoutMs,
        'delivery.timeout.ms': timeoutMs,
        'max.block.ms': timeoutMs,
      },
    })
    this.admin = this.client.admin()
  }

  /** Reserves the ports, and starts no node. */
  static async create(
    kafka: ApacheKafka,
    layout: QuorumLayout = { controllers: [CONTROLLER_ID], isDynamic: false },
  ): Promise<MixedCluster> {
    const ports = new Map<number, number>()
    for (const id of [...layout.controllers, ...BROKER_IDS]) ports.set(id, await findFreePort(HOST))
    return new MixedCluster(kafka, ports, layout)
  }

  get runningBrokers(): readonly number[] {
    return BROKER_IDS.filter((id) => this.#running.has(id))
  }

  implementationOf(id: number): Implementation {
    return this.#node(id).implementation
  }

  logDirOf(id: number): string {
    return join(this.#directory, `node-${id}`)
  }

  directoryIdOf(id: number): string {
    const meta = readFileSync(join(this.logDirOf(id), 'meta.properties'), 'utf8')
    return present(/^directory\.id=(.*)$/m.exec(meta)?.[1], `the directory ID of node ${id}`)
  }

  endpointOf(id: number) {
    return { name: 'CONTROLLER', host: HOST, port: this.#portOf(id) }
  }

  wipe(id: number): void {
    removeDirectory(this.logDirOf(id))
  }

  /** Formats the data directory if it is new. A broker is unfenced when this resolves. */
  async start(
    id: number,
    implementation: Implementation,
    options: StartOptions = {},
  ): Promise<void> {
    const isController = this.#layout.controllers.includes(id)
    const joins = isController && this.#layout.isDynamic
    const server = new KafkaServer({
      distribution: this.#distributions[implementation],
      clusterId: this.#clusterId,
      id,
      port: this.#portOf(id),
      logDir: this.logDirOf(id),
      properties: { ...this.#propertiesOf(id), ...options.properties },
    })
    await server.format(options.format ?? (joins ? ['--no-initial-controllers'] : []))
    this.#running.set(id, { implementation, process: server.launch() })

    if (isController) return
    const isUnfenced = async () => (await server.liveBrokerIds()).includes(id)
    await this.until(`broker ${id} to start as ${implementation}`, isUnfenced)
  }

  signal(id: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#node(id).process.kill(signal)
  }

  /** Resolves with the signal that ended the process, or null if it exited by itself. */
  async stop(id: number, signal: 'SIGKILL' | 'SIGTERM'): Promise<NodeJS.Signals | null> {
    const { process } = this.#node(id)
    this.#running.delete(id)
    process.kill(signal)
    return (await process.wait(TIMEOUT_MS)).signal
  }

  /**
   * Waits until `check` returns true. It may return the reason to keep waiting, for the timeout
   * error. Rejects immediately if a node exits without being stopped.
   */
  async until(what: string, check: () => Promise<boolean | string> | boolean | string) {
    let result: boolean | string = false
    const state = () => `last result: ${result}\n${this.#describeOutput()}`

    await until({ what, state, timeoutMs: TIMEOUT_MS, everyMs: 100 }, async () => {
      for (const { process } of this.#running.values()) {
        if (process.isClosed) throw process.exitError()
      }
      result = await check()
      return result === true
    })
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.stop(id, 'SIGKILL')))
    removeDirectory(this.#directory)
    await this.admin.close()
  }

  #describeOutput(): string {
    const sections = [...this.#running].map(
      ([id, { implementation, process }]) => `== node ${id} (${implementation})\n${process.output}`,
    )
    return sections.join('\n')
  }

  #node(id: number): RunningNode {
    return present(this.#running.get(id), `a process of node ${id}`)
  }

  #portOf(id: number): number {
    return present(this.#ports.get(id), `the port of node ${id}`)
  }

  #propertiesOf(id: number): Properties {
    const port = this.#portOf(id)
    const { controllers, isDynamic } = this.#layout
    const voters = controllers.map((each) => ({ id: each, port: this.#portOf(each) }))
    const configured = serverProperties(
      { id, port, controllerPort: null, logDirs: [this.logDirOf(id)] },
      { brokers: BROKER_IDS.length, voters, properties: PROPERTIES },
    )

    const { 'controller.quorum.voters': _, ...others } = configured
    const servers = voters.map((voter) => `${HOST}:${voter.port}`).join()
    const broker = isDynamic
      ? { ...others, 'controller.quorum.bootstrap.servers': servers }
      : configured

    if (!controllers.includes(id)) return broker
    return { ...broker, 'process.roles': 'controller', listeners: `CONTROLLER://${HOST}:${port}` }
  }
}
