import { resolveTarget } from '../../failures/faults/index.ts'
import { linkClusters, type Cluster, type ClusterLink } from '../../fixture/index.ts'
import type {
  Broker,
  RecordedEvent,
  RequestFilter,
  StartClusterOptions,
} from '../../fixture/index.ts'
import {
  bootstrapVariables,
  clusterOptions,
  defaultReplicationFactor,
  describeRebalances,
  findBrokerInstability,
  OWN_CLIENT_ID,
  startWithOptions,
  withPolicy,
} from '../../fixture/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { Properties } from '../../src/client/index.ts'
import { securityEnvironment, type SecurityEnvironment } from './app/security-env.ts'
import { inputClusterOf, type InputCluster } from './input/input-cluster.ts'
import { ClientWatch } from './faults/client-watch.ts'
import { clientRackOf, withMaintenance, type UpgradeStart } from './faults/maintenance-cluster.ts'
import { SASL_SESSION_MS, wrapSeed } from './limits.ts'
import type { RecordContent } from '../../failures/history/journal/index.ts'
import { loadSchemas } from './watch/record-decoding.ts'
import type { Decode, Item } from './record-id.ts'
import type { GroupReading, MemberReading } from './history/reading.ts'
import type { Scenario, ScheduledFault } from './scenario.ts'
import {
  aliasesOf,
  comparisonsOf,
  connectorAppOf,
  deliveriesOf,
  hasSasl,
  inputOf,
  isRemote,
} from './scenario-fields.ts'
import type { HeldRecords } from './watch/held-records.ts'
import type { RecordPosition } from './report.ts'

const DEFAULT_BROKERS = 3
const DEFAULT_PARTITIONS = 3
const MAX_REPLICAS = 3
/** The client IDs, group IDs and transactional IDs of Connect workers and their tasks. */
const CONNECT_IDS = 'connect(or)?($|-)'
/** The client IDs of Connect tasks. */
const TASK_IDS = /^connector-(consumer|producer|dlq-producer)-/
/** Short session timeouts, which limit the time that each fault of a worker takes. */
const SESSION_MS = { own: 2000, java: 4000 }
const HEARTBEAT_MS = 300
const COMMIT_INTERVAL_MS = 500
/** MirrorMaker names its clients after the flow, and its group after the source cluster. */
const MIRROR_IDS = '.*->|.*-mm2($|-)'

type Group = Pick<GroupReading, 'groupId' | 'protocolType' | 'state'>
type Member = Group & MemberReading

/** Opens a proxy for a broker's port, and returns its own port. */
type BrokerProxy = (port: number) => Promise<number>

/** The clusters of one run, and the application as those clusters see it. */
export class RunEnvironment {
  /** The clusters by alias, starting with the scenario's `cluster`. */
  readonly clusters = new Map<string, Cluster>()
  /** Matches the IDs that belong to the application; undefined if all do. */
  readonly appIds: RegExp | undefined
  /** The watch sees requests only if a scheduled fault needs them. */
  readonly clients = new ClientWatch()
  readonly #scenario: Scenario
  readonly #faults: readonly ScheduledFault[]
  readonly #proxy: BrokerProxy | undefined
  /** The port of each proxy, by the port of its broker. */
  readonly #proxyPorts = new Map<number, number>()
  readonly #links: ClusterLink[] = []
  #linking: Promise<void> = Promise.resolve()

  /** The caller must call `stop`, even if `start` fails. */
  constructor(
    scenario: Scenario,
    faults: readonly { readonly fault: ScheduledFault }[] = [],
    proxy?: BrokerProxy,
  ) {
    const { app, links = [] } = scenario
    const hasConnect = links.length > 0 || mainOptions(scenario).connect !== undefined
    const others = links.length > 0 ? `${CONNECT_IDS}|${MIRROR_IDS}` : CONNECT_IDS
    this.#scenario = scenario
    this.#proxy =
      proxy &&
      (async (port) => {
        const proxyPort = await proxy(port)
        this.#proxyPorts.set(port, proxyPort)
        return proxyPort
      })
    this.#faults = faults.map(({ fault }) => fault)
    this.appIds = app !== undefined && hasConnect ? new RegExp(`^(?!${others})`) : undefined
    if (connectorAppOf(scenario) !== null) this.appIds = TASK_IDS
  }

  /** The scenario's `cluster`. */
  get cluster(): Cluster {
    return this.clusterNamed(aliasesOf(this.#scenario)[0])
  }

  get admin(): Cluster['admin'] {
    return this.cluster.admin
  }

  get brokers(): readonly Broker[] {
    return this.cluster.brokers
  }

  /** The address and the login for the runner's own clients. */
  get connection(): Properties {
    return this.cluster.ownConnection
  }

  /** The variables that lead an application to the cluster. */
  async openVariables(): Promise<SecurityEnvironment> {
    const { cluster } = this
    const login = await securityEnvironment(cluster)
    const servers = cluster.bootstrapServers.replaceAll(/(?<=:)\d+(?=,|$)/g, (port) =>
      String(this.#proxyPorts.get(Number(port)) ?? port),
    )

    return { ...login, env: { ...cluster.env, ...bootstrapVariables(servers), ...login.env } }
  }

  inputCluster(signal: AbortSignal): InputCluster {
    return inputClusterOf(this.cluster, signal)
  }

  describeRebalances(): Promise<readonly string[]> {
    return describeRebalances(this.brokers)
  }

  clusterNamed(alias: string): Cluster {
    const cluster = this.clusters.get(alias)
    if (cluster !== undefined) return cluster
    const aliases = aliasesOf(this.#scenario).join(', ')
    throw new ConfigError(`unknown cluster alias "${alias}"; the aliases are ${aliases}`)
  }

  linkAt(index: number): ClusterLink {
    const link = this.#links[index]
    if (link !== undefined) return link
    const reason = index in (this.#scenario.links ?? []) ? 'starts after "setup"' : 'does not exist'
    throw new ConfigError(`scenario.links[${index}] ${reason}`)
  }

  /** Starts the clusters. `onEvent` receives the events of the first one. */
  async start(
    seed: number,
    signal: AbortSignal,
    onEvent: (event: RecordedEvent) => void,
    upgradeStart?: UpgradeStart,
  ): Promise<void> {
    const scenario = this.#scenario
    const main = withMaintenance(mainOptions(scenario), this.#faults, upgradeStart)
    // Kafka cannot change this setting for a listener that is running.
    const expiresSessions =
      hasSasl(scenario) && this.#faults.some(({ fault }) => fault === 'reauthentication')
    const properties = {
      ...(expiresSessions && { 'connections.max.reauth.ms': SASL_SESSION_MS }),
      ...main.properties,
    }

    const onMainEvent = (event: RecordedEvent): void => {
      onEvent(event)
      main.onEvent?.(event)
    }
    for (const [index, alias] of aliasesOf(scenario).entries()) {
      const options =
        index === 0 ? { ...main, properties, onEvent: onMainEvent } : scenario.clusters?.[alias]
      // The seed decides a cluster's ID and its topic IDs, so each cluster needs its own.
      const own = options?.dataDir === undefined && { seed: wrapSeed(seed + index) }
      const checked = clusterOptions({ ...withDefaults(options), ...own, signal })
      this.clusters.set(alias, await startWithOptions({ ...checked, proxy: this.#proxy }))
    }
  }

  startLinks(): Promise<void> {
    const start = async (): Promise<void> => {
      for (const options of this.#scenario.links ?? []) {
        this.#links.push(await linkClusters(Object.fromEntries(this.clusters), options))
      }
    }
    return (this.#linking = start())
  }

  /** Stops everything, even if a part fails to stop. */
  async stop(onError: (error: unknown) => void): Promise<void> {
    // A link that is still starting would otherwise be left running.
    await this.#linking.catch(() => undefined)
    await Promise.all(this.#links.map((link) => link.stop().catch(onError)))
    await Promise.all([...this.clusters.values()].map((cluster) => cluster.stop().catch(onError)))
    // Other leaks are harmless, but a fault that never fired or an observer that threw is not.
    for (const { leaks } of this.clusters.values()) leaks?.unfired.forEach((text) => onError(text))
  }

  /** A topic counts as empty until a link or the application has created it. */
  async readOutput(
    topic: string,
    alias: string | undefined,
    timeoutMs: number,
    held: HeldRecords,
  ): Promise<readonly Item[]> {
    const cluster = alias === undefined ? this.cluster : this.clusterNamed(alias)
    const exists = (await cluster.admin.listTopics()).some(({ name }) => name === topic)
    return exists ? held.read(cluster, topic, timeoutMs) : []
  }

  /** Returns null without a registry. */
  loadSchemas(topic: string, records: readonly RecordContent[]): Promise<Decode> | null {
    if (this.cluster.components.registry === null) return null

    return loadSchemas(this.cluster.registry, topic, records)
  }

  /** Whether all running brokers are registered and in sync, and all others are fenced. */
  async isStable(): Promise<boolean> {
    return (await this.findInstability()) === null
  }

  findInstability(): Promise<string | null> {
    return findBrokerInstability(this.cluster.admin, this.cluster.brokers)
  }

  /** Counts the application's requests. A broker whose history has a gap contributes none. */
  async countRequests(filter: RequestFilter = {}, cluster = this.cluster): Promise<number> {
    const counts = cluster.brokers.map(({ id }) =>
      cluster.countRequests({ ...filter, broker: id, clientId: this.appIds }).catch(() => 0),
    )
    return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0)
  }

  async countFetches(filter: RequestFilter = {}): Promise<number> {
    const count = (api: 'Fetch' | 'ShareFetch'): Promise<number> =>
      this.countRequests({ ...filter, api })
    return (await count('Fetch')) + (await count('ShareFetch'))
  }

  async hasFetched(topic: string, partition?: number): Promise<boolean> {
    return (await this.countFetches({ topic, partition })) > 0
  }

  async hasConnected(): Promise<boolean> {
    const counts = [...this.clusters.values()].map((cluster) => this.countRequests({}, cluster))
    return (await Promise.all(counts)).some((count) => count > 0)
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
  async evictMembers(isKept: (memberId: string) => boolean = () => false): Promise<number> {
    const { groups, shareGroups } = this.admin
    const members = (await this.members()).filter(({ memberId }) => !isKept(memberId))
    for (const { groupId, memberId, protocolType } of members) {
      if (protocolType === 'share') await shareGroups.removeMember(groupId, memberId)
      else await groups.removeMember(groupId, memberId, 'evicted by a scenario')
    }
    return members.length
  }

  async members(): Promise<readonly Member[]> {
    const all = (await this.#groups()).map((group) => this.#membersOf(group))
    return (await Promise.all(all)).flat()
  }

  /**
   * Does at once what the session and transaction timeouts would do to a dead application. With
   * their defaults, every restart would take up to a minute. The cluster must be stable.
   * `isLive` recognizes the member IDs and transactional IDs of the instances that still run.
   */
  async expireSessions(isLive: (id: string) => boolean): Promise<void> {
    const { transactions } = this.admin
    await this.evictMembers(isLive)
    for (const { transactionalId, state } of await transactions.list()) {
      const isApp = !transactionalId.startsWith(OWN_CLIENT_ID) && this.isApp(transactionalId)
      if (isApp && state === 'Ongoing' && !isLive(transactionalId))
        await transactions.forceTerminate(transactionalId)
    }
  }

  /** The members and the committed offsets of the application's groups. */
  async readGroups(): Promise<readonly GroupReading[]> {
    const all = (await this.#groups()).map(async (group) => {
      const members = await this.#membersOf(group)
      const committed = await this.#offsetsOf(group)

      const used = [...committed, ...members.flatMap(({ partitions }) => partitions)]
      const topics = [...new Set(used.map(({ topic }) => topic))]
      const offsets = new Map(
        committed.map(({ topic, partition, offset }) => [
          topicPartitionKey(topic, partition),
          offset,
        ]),
      )
      return { ...group, members, topics, offsets }
    })
    return Promise.all(all)
  }

  async #membersOf(group: Group): Promise<readonly Member[]> {
    // The members of a streams group cannot be removed, so they are left to their session timeout.
    if (group.protocolType === 'streams') return []

    const { consumerGroups, shareGroups } = this.admin
    const api = group.protocolType === 'share' ? shareGroups : consumerGroups
    const { members } = await api.describe(group.groupId)
    return members.map(({ memberId, clientId, partitions }) => ({
      ...group,
      memberId,
      clientId,
      partitions,
    }))
  }

  async #offsetsOf({ groupId, protocolType }: Group): Promise<readonly RecordPosition[]> {
    const { groups, shareGroups } = this.admin
    if (protocolType !== 'share') return [...(await groups.offsets(groupId)).values()]

    const all = await shareGroups.offsets(groupId)
    return all.map(({ topic, partition, startOffset }) => ({
      topic,
      partition,
      offset: startOffset ?? 0,
    }))
  }

  async #groups(): Promise<readonly Group[]> {
    return (await this.admin.groups.list())
      .filter(({ protocolType }) => ['consumer', 'share', 'streams', ''].includes(protocolType))
      .filter(({ groupId }) => this.isApp(groupId))
      .map(({ groupId, protocolType, state }) => ({ groupId, protocolType, state }))
  }

  /** Whether a group or a transactional ID belongs to the application. */
  protected isApp(id: string): boolean {
    return connectorAppOf(this.#scenario) !== null || (this.appIds?.test(id) ?? true)
  }
}

export function mainOptions(scenario: Scenario): StartClusterOptions {
  const { cluster, connectors = [] } = scenario
  const local = deliveriesOf(scenario).filter((each) => !isRemote(each, scenario))
  const named = [
    inputOf(scenario)?.topic ?? [],
    local.map(({ output }) => output).filter((name) => name !== '*'),
    comparisonsOf(scenario).flatMap(({ deadLetters = [] }) => deadLetters),
  ]
  return {
    ...(connectors.length > 0 && { connect: {} }),
    ...cluster,
    ...(connectorAppOf(scenario) !== null && { connect: workerOptions(scenario) }),
    topics: { ...Object.fromEntries(named.flat().map((name) => [name, {}])), ...scenario.topics },
  }
}

function workerOptions(scenario: Scenario): StartClusterOptions['connect'] {
  const given = scenario.cluster?.connect || {}
  const session = {
    'session.timeout.ms': given.java === undefined ? SESSION_MS.own : SESSION_MS.java,
    'heartbeat.interval.ms': HEARTBEAT_MS,
  }
  // With the consumer protocol (KIP-848), the broker has these settings, and a client rejects them.
  const isClassic = ![given.properties ?? {}, ...(connectorAppOf(scenario)?.connectors ?? [])]
    .flatMap((settings) => Object.entries(settings))
    .some(([name, value]) => name.endsWith('group.protocol') && /consumer/i.test(String(value)))
  const ofConsumers = Object.entries(session).map(
    ([name, value]) => [`consumer.${name}`, value] as const,
  )
  return {
    ...given,
    workers: given.workers ?? 2,
    properties: {
      ...session,
      ...(isClassic && Object.fromEntries(ofConsumers)),
      'consumer.client.rack': clientRackOf(scenario.cluster),
      'offset.flush.interval.ms': COMMIT_INTERVAL_MS,
      ...given.properties,
    },
  }
}

/** The defaults are those of a typical production cluster, which loses no acks=all write. */
export function withDefaults(options: StartClusterOptions = {}): StartClusterOptions {
  const { brokers = DEFAULT_BROKERS } = options
  const replicas = defaultReplicationFactor(brokers, withPolicy({}, options.policy))
  return {
    leaks: 'ignore',
    keepAlive: true,
    ...options,
    brokers,
    properties: {
      'auto.create.topics.enable': true,
      'num.partitions': DEFAULT_PARTITIONS,
      'default.replication.factor': replicas,
      'min.insync.replicas': replicas >= MAX_REPLICAS ? 2 : 1,
      ...options.properties,
    },
  }
}
