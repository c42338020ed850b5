import {
  addScramUsers,
  bootstrapVariables,
  type CheckedSecurity,
  configsOf,
  OWN_CLIENT_ID,
  producerRecords,
  withOwnApis,
} from '../../../../fixture/internal.ts'
import type { ProduceOptions, TopicOptions, TopicsOption } from '../../../../fixture/index.ts'
import { present } from '../../../../src/base/assert.ts'
import { ConfigError, TimeoutError } from '../../../../src/base/errors.ts'
import { Admin, Producer, type Properties } from '../../../../src/client/index.ts'
import { ClusterAdmin } from '../../../simulator/cluster/cluster-admin.ts'
import { healthProblem } from '../../../simulator/cluster/cluster-health.ts'
import { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import {
  simFaultCluster,
  SIMULATED_CAPABILITIES,
} from '../../../simulator/cluster/sim-fault-cluster.ts'
import { STABLE_BOOTSTRAP } from '../../../simulator/cluster/sim-addresses.ts'
import type {
  Capability,
  FaultCluster,
  FaultDefinition,
} from '../../../../failures/faults/index.ts'
import { RACK_AWARE } from '../../faults/maintenance-cluster.ts'
import type { GroupReading } from '../../history/reading.ts'
import type { InputCluster } from '../../input/input-cluster.ts'
import type { InputRecord } from '../../input/input-records.ts'
import type { RecordContent } from '../../../../failures/history/journal/index.ts'
import type { Decode, Item } from '../../record-id.ts'
import type { RecordPosition } from '../../report.ts'
import { ClusterReader } from './cluster-reader.ts'
import type { Driver } from './driver.ts'
import type { Address } from '../../../../src/ports/network.ts'
import type { BrokerTap } from './broker-tap.ts'
import type { RealRegistry } from './real-registry.ts'
import { SASL_PORT, saslVariables, withSaslListener } from './sasl-listener.ts'
import { SimulatedFetches } from './simulated-fetches.ts'

const CONTROLLER = 'c1'
/** The rack of the first broker, which is the one that fails. */
const CLIENT_RACK = 'r1'
const RECOVERY_MS = 300_000
/** A rebalance that is still in progress at this time of a run counts as a stall. */
const REBALANCES_END_MS = 360_000

/** The runner fences a failed broker itself, so an idle cluster needs almost no events. */
const PROPERTIES: Properties = {
  'broker.heartbeat.interval.ms': '2000',
  'broker.session.timeout.ms': '120000',
  'controller.quorum.fetch.timeout.ms': '120000',
  'controller.quorum.request.timeout.ms': '120000',
  'metadata.max.idle.interval.ms': '50000',
  'replica.fetch.wait.max.ms': '3000',
  'replica.lag.time.max.ms': '60000',
  'replica.socket.timeout.ms': '30000',
  'replica.high.watermark.checkpoint.interval.ms': '60000',
  'request.timeout.ms': '30000',
  'unclean.leader.election.interval.ms': '300000',
  'log.retention.check.interval.ms': '300000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '10000',
  'group.consumer.session.timeout.ms': '45000',
  'group.initial.rebalance.delay.ms': '20',
  'group.consumer.heartbeat.interval.ms': '1000',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

export interface KafkaSettings {
  readonly brokers: number
  readonly properties: Properties
  readonly topics: TopicsOption
  readonly security: CheckedSecurity | null
}

/** A move does not change the address of the SASL listener. */
export function listCapabilities({ security }: KafkaSettings): readonly Capability[] {
  return SIMULATED_CAPABILITIES.filter((each) => each !== 'addresses' || security === null)
}

/** The brokers of one run, with a controller that no fault affects. */
export class SimulatedKafka implements InputCluster {
  readonly cluster: SimCluster
  readonly reader: ClusterReader
  readonly fetches: SimulatedFetches
  /** The listeners for the service. */
  readonly addresses: readonly Address[]
  /** Whether the run has maintenance, which can add brokers and move them. */
  readonly isMaintained: boolean
  /** Whether brokers can change their address. Every client then bootstraps from `STABLE_BOOTSTRAP`. */
  readonly movesBrokers: boolean
  /** The time that `awaitRebalances` has waited in all. */
  rebalancingMs = 0
  readonly #registry: RealRegistry | null
  readonly #driver: Driver
  readonly #settings: KafkaSettings
  #admin: Admin | undefined
  #producer: Producer | undefined
  #faults: FaultCluster | undefined

  constructor(
    driver: Driver,
    settings: KafkaSettings,
    registry: RealRegistry | null,
    maintenance: readonly FaultDefinition[],
  ) {
    const hasRacks = maintenance.some(({ witness }) => witness === 'follower-fetch')
    const selector = hasRacks && { 'replica.selector.class': RACK_AWARE }
    const properties = { ...PROPERTIES, ...selector, ...settings.properties }
    this.isMaintained = maintenance.length > 0
    this.movesBrokers =
      settings.security === null && maintenance.some(({ needs }) => needs.includes('addresses'))

    this.#driver = driver
    this.#settings = settings
    this.cluster = new SimCluster(driver.world, {
      layout: 'separate',
      brokers: settings.brokers,
      controllers: 1,
      ...(hasRacks && { racks: settings.brokers }),
      properties,
    })
    this.reader = new ClusterReader(this.cluster)
    this.fetches = new SimulatedFetches(driver.clock)
    this.#registry = registry
    this.addresses = this.cluster.bootstrap.map((each) =>
      settings.security === null ? each : { ...each, port: SASL_PORT },
    )
  }

  get env(): Readonly<Record<string, string>> {
    const { security } = this.#settings
    return {
      ...bootstrapVariables(formatServers(this.movesBrokers ? [STABLE_BOOTSTRAP] : this.addresses)),
      KAFKA_CLIENT_RACK: CLIENT_RACK,
      ...(security && saslVariables(security)),
    }
  }

  get admin(): Admin {
    return (this.#admin ??= new Admin(this.#connection, withOwnApis(this.#driver.ports)))
  }

  /** The cluster as the definitions of faults see it. */
  get faults(): FaultCluster {
    return (this.#faults ??= simFaultCluster(this.cluster, {
      admin: new ClusterAdmin(this.#driver.ports, this.#bootstrap),
      hasStableBootstrap: this.movesBrokers,
    }))
  }

  /** Runs the world, so it must precede everything else. Throws `ConfigError` for an invalid topic. */
  start(tap: BrokerTap): void {
    const { cluster } = this
    const { security, brokers } = this.#settings
    tap.handle = (exchange, respond) => this.fetches.handle(exchange, respond)
    cluster.amend = (options, { name, nodeId, isBroker }) => ({
      ...options,
      ...(isBroker && { interceptor: { intercept: tap.intercept.bind(tap, nodeId) } }),
      ...(isBroker &&
        security && { properties: withSaslListener(options.properties, name, security) }),
    })

    if (this.isMaintained) cluster.onStop(({ nodeId }) => this.fence(nodeId))

    cluster.start()
    this.#runUntil(() => cluster.nodes.every(({ name }) => cluster.isReady(name)))

    const broker = present(cluster.node('b1'), 'the first broker')
    const offsets: TopicOptions = {
      partitions: broker.config.int('offsets.topic.num.partitions'),
      replicationFactor: Math.min(brokers, broker.config.int('offsets.topic.replication.factor')),
      configs: { 'cleanup.policy': 'compact' },
    }
    const topics = Object.entries({ __consumer_offsets: offsets, ...this.#settings.topics })
    let pending = topics.length

    for (const [name, options] of topics) {
      const { partitions: numPartitions = -1, replicationFactor = -1 } = options
      const configs = Object.entries(configsOf(options)).map(([key, value]) => ({
        name: key,
        value,
      }))

      broker.createTopic({ name, numPartitions, replicationFactor, configs }, (failure) => {
        if (failure !== null)
          throw new ConfigError(`cannot create topic "${name}": ${failure.message}`)
        pending -= 1
      })
    }
    this.#runUntil(() => pending === 0 && healthProblem(cluster) === null)
  }

  async addUsers(): Promise<void> {
    const { security } = this.#settings
    if (security !== null)
      await addScramUsers(this.admin, security.users, (count) =>
        this.#driver.ports.random.bytes(count),
      )
  }

  /** A group may be waiting for the session timeout of a member that a lost response has left behind. */
  async awaitRebalances(): Promise<void> {
    const isOver = (): boolean =>
      [...this.reader.groups()].every(({ group }) => !group.state.endsWith('Rebalance'))
    if (isOver()) return

    const { clock } = this.#driver
    const startedMs = clock.nowMs()
    await clock.until(REBALANCES_END_MS - startedMs, isOver, 100)
    this.rebalancingMs += clock.nowMs() - startedMs
  }

  async awaitHealth(): Promise<void> {
    const isHealthy = (): boolean => healthProblem(this.cluster) === null
    if (!isHealthy() && !(await this.#driver.clock.until(RECOVERY_MS, isHealthy, 100)))
      throw this.#unhealthy()
  }

  /** Does at once what the broker's session timeout would do. */
  fence(broker: number): void {
    this.cluster.node(CONTROLLER)?.expireBrokerSession(broker)
  }

  /** Ends the sessions of the group members on a host. */
  evict(host: string): void {
    for (const { node, group } of this.reader.groups()) {
      const own = [...group.assignments()].filter(({ clientHost }) => clientHost === `/${host}`)
      for (const { memberId } of own) this.cluster.node(node)?.expireMember(group.groupId, memberId)
    }
  }

  readGroups(): Promise<readonly GroupReading[]> {
    return Promise.resolve(this.reader.readGroups())
  }

  readOutput(topic: string): Promise<readonly Item[]> {
    return this.read(topic)
  }

  /** Only the runner aborts input here, and it knows those records, so one isolation level is enough. */
  read(topic: string): Promise<readonly Item[]> {
    const items = this.reader.read(topic)
    return this.#registry === null
      ? Promise.resolve(items)
      : this.#driver.hold(this.#registry.loadSchemas(topic, items).then((it) => items.map(it)))
  }

  loadSchemas(topic: string, records: readonly RecordContent[]): Promise<Decode> | null {
    if (this.#registry === null) return null

    return this.#driver.hold(this.#registry.loadSchemas(topic, records))
  }

  createProducer(properties: Properties): Producer {
    return new Producer({ ...this.#connection, ...properties }, withOwnApis(this.#driver.ports))
  }

  encode(
    topic: string,
    records: readonly InputRecord[],
    schemas: ProduceOptions,
  ): Promise<readonly InputRecord[]> {
    return this.#registry === null
      ? Promise.resolve(records)
      : this.#driver.hold(this.#registry.encode(topic, records, schemas))
  }

  produce(topic: string, records: readonly InputRecord[]): Promise<readonly RecordPosition[]> {
    const producer = (this.#producer ??= this.createProducer({}))
    return Promise.all(producerRecords(topic, records).map((record) => producer.send(record)))
  }

  get #bootstrap(): readonly Address[] {
    return this.movesBrokers ? [STABLE_BOOTSTRAP] : this.cluster.bootstrap
  }

  get #connection(): Properties {
    return {
      'bootstrap.servers': formatServers(this.#bootstrap),
      'client.id': OWN_CLIENT_ID,
    }
  }

  #runUntil(isMet: () => boolean): void {
    if (!this.#driver.world.runUntil(isMet, RECOVERY_MS)) throw this.#unhealthy()
  }

  #unhealthy(): Error {
    return new TimeoutError(
      `the simulated cluster did not become healthy: ${healthProblem(this.cluster)?.reason}`,
    )
  }
}

function formatServers(addresses: readonly Address[]): string {
  return addresses.map(({ host, port }) => `${host}:${port}`).join()
}
