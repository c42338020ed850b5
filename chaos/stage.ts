import { resolveTarget } from '../simulator/plan/resolve-target.ts'
import { startCluster, type Cluster, type RecordedEvent } from '../fixture/index.ts'
import type { Broker, RequestFilter, StartClusterOptions } from '../fixture/index.ts'
import { findBrokerInstability } from '../fixture/waits/cluster-stability.ts'
import { OWN_CLIENT_ID } from '../fixture/watch/request-log.ts'
import { topicPartitionKey } from '../src/base/topic-partition.ts'
import type { RecordPosition } from './report.ts'
import type { Scenario } from './scenario.ts'
import { deliveriesOf, inputOf } from './validate.ts'

const DEFAULT_BROKERS = 3
const DEFAULT_PARTITIONS = 3
const MAX_REPLICAS = 3
/** The client IDs, group IDs and transactional IDs of Connect workers and their tasks. */
const NOT_CONNECT = /^(?!connect(or)?($|-))/

/** The cluster of one run, and the application as that cluster sees it. */
export class AppStage {
  readonly cluster: Cluster
  /** Matches the IDs that belong to the application; undefined if all do. */
  readonly appIds: RegExp | undefined

  private constructor(cluster: Cluster, appIds: RegExp | undefined) {
    this.cluster = cluster
    this.appIds = appIds
  }

  /** The caller must stop `cluster`. */
  static async start(
    scenario: Scenario,
    seed: number,
    signal: AbortSignal,
    onEvent: (event: RecordedEvent) => void,
  ): Promise<AppStage> {
    const options = clusterOptions(scenario)
    const cluster = await startCluster({
      ...options,
      ...(options.dataDir === undefined && { seed }),
      signal,
      onEvent: (event) => {
        onEvent(event)
        options.onEvent?.(event)
      },
    })
    const hasBoth = scenario.app !== undefined && options.connect !== undefined
    return new AppStage(cluster, hasBoth ? NOT_CONNECT : undefined)
  }

  /** Whether all running brokers are registered and in sync, and all others are fenced. */
  async isStable(): Promise<boolean> {
    return (await findBrokerInstability(this.cluster.admin, this.cluster.brokers)) === null
  }

  /** Counts the application's requests. A broker whose history has a gap contributes none. */
  async countRequests(filter: RequestFilter = {}): Promise<number> {
    const counts = this.cluster.brokers.map(({ id }) =>
      this.cluster.countRequests({ ...filter, broker: id, clientId: this.appIds }).catch(() => 0),
    )
    return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0)
  }

  /** Returns undefined if no broker matches the ID or selector at the moment. */
  async findBroker(target: string | number): Promise<Broker | undefined> {
    const { admin, brokers } = this.cluster
    if (typeof target === 'number') return brokers.find(({ id }) => id === target)
    const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
    const topics = await admin.topics.describeByMetadata(names)
    const [name] = resolveTarget(target, {
      nodes: brokers.map(({ id }) => ({
        nodeId: id,
        name: String(id),
        isBroker: true,
        isController: true,
      })),
      controller: await this.cluster.until.quorumLeader(),
      partitionsOf: (topic) => topics.find((each) => each.name === topic)?.partitions ?? [],
    })
    return brokers.find(({ id }) => String(id) === name)
  }

  /** Removes the application's members from their groups, and returns how many there were. */
  async evictMembers(): Promise<number> {
    const members = await this.members()
    for (const { groupId, memberId } of members) {
      await this.cluster.admin.groups.removeMember(groupId, memberId, 'evicted by a scenario')
    }
    return members.length
  }

  /** The members of the application's groups. */
  async members(): Promise<readonly { readonly groupId: string; readonly memberId: string }[]> {
    const { consumerGroups } = this.cluster.admin
    const groups = await Promise.all(
      (await this.#groups()).map((id) => consumerGroups.describe(id)),
    )
    return groups.flatMap(({ groupId, members }) =>
      members.map(({ memberId }) => ({ groupId, memberId })),
    )
  }

  /**
   * Does at once what the session and transaction timeouts would do to a dead application. With
   * their defaults, every restart would take up to a minute. Returns false if it must be retried.
   */
  async expireSessions(): Promise<boolean> {
    const { transactions } = this.cluster.admin
    // The groups of a coordinator that is down would be missing from the list.
    if (!(await this.isStable())) return false
    await this.evictMembers()
    for (const { transactionalId, state } of await transactions.list()) {
      const isApp = transactionalId !== OWN_CLIENT_ID && this.#isApp(transactionalId)
      if (isApp && state === 'Ongoing') await transactions.forceTerminate(transactionalId)
    }
    return true
  }

  /** Returns the records that none of the application's groups has committed past. */
  async findUncommitted(records: readonly RecordPosition[]): Promise<readonly RecordPosition[]> {
    if (records.length === 0) return []
    const { groups } = this.cluster.admin
    const all = await Promise.all((await this.#groups()).map((group) => groups.offsets(group)))
    return records.filter(({ topic, partition, offset }) =>
      all.every((each) => (each.get(topicPartitionKey(topic, partition))?.offset ?? 0) <= offset),
    )
  }

  async #groups(): Promise<readonly string[]> {
    return (await this.cluster.admin.groups.list())
      .filter(({ protocolType }) => protocolType === 'consumer' || protocolType === '')
      .map(({ groupId }) => groupId)
      .filter((groupId) => this.#isApp(groupId))
  }

  #isApp(id: string): boolean {
    return this.appIds?.test(id) ?? true
  }
}

/** The defaults are those of a typical production cluster, which loses no acks=all write. */
function clusterOptions(scenario: Scenario): StartClusterOptions {
  const { cluster = {}, connectors = [] } = scenario
  const { brokers = DEFAULT_BROKERS } = cluster
  const named = [inputOf(scenario)?.topic ?? [], deliveriesOf(scenario).map(({ output }) => output)]
  return {
    leaks: 'ignore',
    keepAlive: true,
    ...(connectors.length > 0 && { connect: {} }),
    ...cluster,
    brokers,
    topics: { ...Object.fromEntries(named.flat().map((name) => [name, {}])), ...scenario.topics },
    properties: {
      'auto.create.topics.enable': true,
      'num.partitions': DEFAULT_PARTITIONS,
      'default.replication.factor': Math.min(MAX_REPLICAS, brokers),
      'min.insync.replicas': brokers >= MAX_REPLICAS ? 2 : 1,
      ...cluster.properties,
    },
  }
}
