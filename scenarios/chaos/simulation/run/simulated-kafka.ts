import { configsOf, OWN_CLIENT_ID, producerRecords } from '../../../../fixture/internal.ts'
import type { TopicsOption } from '../../../../fixture/index.ts'
import { present } from '../../../../src/base/assert.ts'
import { ConfigError, TimeoutError } from '../../../../src/base/errors.ts'
import { Admin, Producer, type Properties } from '../../../../src/client/index.ts'
import { healthProblem } from '../../../simulator/cluster/cluster-health.ts'
import { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import type { GroupReading } from '../../history/reading.ts'
import type { InputCluster } from '../../input/input-cluster.ts'
import type { InputRecord } from '../../input/input-records.ts'
import type { Item } from '../../record-id.ts'
import type { RecordPosition } from '../../report.ts'
import { ClusterReader } from './cluster-reader.ts'
import type { Driver } from './driver.ts'

const CONTROLLER = 'c1'
const RECOVERY_MS = 300_000

/** The runner fences a failed broker itself, so an idle cluster needs almost no events. */
const PROPERTIES: Properties = {
  'broker.heartbeat.interval.ms': '20000',
  'broker.session.timeout.ms': '120000',
  'controller.quorum.fetch.timeout.ms': '120000',
  'controller.quorum.request.timeout.ms': '120000',
  'metadata.max.idle.interval.ms': '50000',
  'replica.fetch.wait.max.ms': '20000',
  'replica.lag.time.max.ms': '60000',
  'replica.socket.timeout.ms': '30000',
  'replica.high.watermark.checkpoint.interval.ms': '60000',
  'request.timeout.ms': '30000',
  'unclean.leader.election.interval.ms': '300000',
  'log.retention.check.interval.ms': '300000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '10000',
  'group.consumer.session.timeout.ms': '45000',
  'group.initial.rebalance.delay.ms': '20',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}

export interface KafkaSettings {
  readonly brokers: number
  readonly properties: Properties
  readonly topics: TopicsOption
}

/** The brokers of one run, with a controller that no fault affects. */
export class SimulatedKafka implements InputCluster {
  readonly cluster: SimCluster
  readonly reader: ClusterReader
  readonly bootstrapServers: string
  readonly #driver: Driver
  readonly #settings: KafkaSettings
  #admin: Admin | undefined
  #producer: Producer | undefined

  constructor(driver: Driver, settings: KafkaSettings) {
    const properties = { ...PROPERTIES, ...settings.properties }
    this.#driver = driver
    this.#settings = settings
    this.cluster = new SimCluster(driver.world, {
      layout: 'separate',
      brokers: settings.brokers,
      controllers: 1,
      properties,
    })
    this.reader = new ClusterReader(this.cluster)
    this.bootstrapServers = this.cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  }

  get admin(): Admin {
    return (this.#admin ??= new Admin(this.#connection, this.#driver.ports))
  }

  /** Runs the world, so it must precede everything else. Throws `ConfigError` for an invalid topic. */
  start(): void {
    const { cluster } = this
    cluster.start()
    this.#runUntil(() => cluster.nodes.every(({ name }) => cluster.isReady(name)))

    const broker = present(cluster.node('b1'), 'the first broker')
    const topics = Object.entries(this.#settings.topics)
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

  async awaitHealth(): Promise<void> {
    const isHealthy = (): boolean => healthProblem(this.cluster) === null
    if (!isHealthy() && !(await this.#driver.clock.until(RECOVERY_MS, isHealthy, 100)))
      throw this.#unhealthy()
  }

  /** Does at once what the broker's session timeout would do. */
  fence(broker: number): void {
    this.cluster.node(CONTROLLER)?.expireBrokerSession(broker)
  }

  /** Blocks the traffic between a broker and the other nodes. The result restores it. */
  isolate(broker: number): () => void {
    const { network } = this.#driver.world
    const own = this.cluster.machineOf(broker).name

    for (const { name } of this.cluster.nodes.filter(({ nodeId }) => nodeId !== broker)) {
      network.cut(own, name)
      network.cut(name, own)
    }

    return () => network.healAll()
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
    return Promise.resolve(this.reader.read(topic))
  }

  createProducer(properties: Properties): Producer {
    return new Producer({ ...this.#connection, ...properties }, this.#driver.ports)
  }

  encode(_: string, records: readonly InputRecord[]): Promise<readonly InputRecord[]> {
    return Promise.resolve(records)
  }

  produce(topic: string, records: readonly InputRecord[]): Promise<readonly RecordPosition[]> {
    const producer = (this.#producer ??= this.createProducer({}))
    return Promise.all(producerRecords(topic, records).map((record) => producer.send(record)))
  }

  get #connection(): Properties {
    return { 'bootstrap.servers': this.bootstrapServers, 'client.id': OWN_CLIENT_ID }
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
