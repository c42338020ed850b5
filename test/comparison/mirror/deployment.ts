// Two Kafkette clusters, the data on them, and the active/active mm2.properties that links them.
import type { Distribution } from '../../../fixture/launch/process/distribution.ts'
import type { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { launchMirrorMaker, SINGLE_REPLICA } from '../../../fixture/launch/mirror-maker-process.ts'
import type { Properties } from '../../../fixture/launch/process/properties.ts'
import { startCluster, type Acl, type Cluster } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { toBindings } from '../../../fixture/security/acl-notation.ts'
import { ClusterProbe } from './cluster-probe.ts'
import { numberedRecords, unusualRecords } from './records.ts'

export const ALIASES = ['east', 'west'] as const
export type Alias = (typeof ALIASES)[number]

/** The group `slow` has consumed orders-0 up to this offset. */
export const SLOW_OFFSET = 150
/** The log start offset of orders-0, which makes its offsets differ between the clusters. */
export const DELETED_RECORDS = 20

const MM2_PROPERTIES: Properties = {
  clusters: ALIASES.join(', '),
  'east->west.enabled': 'true',
  'east->west.topics': 'orders.*, payments, profiles, stamped, small, empty, eu[.]sales, west[.].*',
  'east->west.topics.exclude': '.*-private',
  'east->west.groups.exclude': 'audit-.*',
  'east->west.tasks.max': '2',
  'west->east.enabled': 'true',
  'west->east.config.properties.exclude': 'retention[.].*',
  ...SINGLE_REPLICA,
  'sync.group.offsets.enabled': 'true',
  'refresh.topics.interval.seconds': '1',
  'refresh.groups.interval.seconds': '1',
  'emit.checkpoints.interval.seconds': '1',
  'sync.group.offsets.interval.seconds': '1',
  'sync.topic.acls.interval.seconds': '1',
  'sync.topic.configs.interval.seconds': '1',
  'offset.storage.partitions': '2',
  'east.offset.flush.interval.ms': '500',
  'west.offset.flush.interval.ms': '500',
  // Scanning the jars would take most of Java's startup time.
  'plugin.discovery': 'service_load',
  'east.plugin.discovery': 'service_load',
  'west.plugin.discovery': 'service_load',
}

const EAST_ACLS: readonly Acl[] = [
  { user: 'reader', allow: ['READ', 'DESCRIBE'], topic: 'orders', host: '10.0.0.1' },
  { user: 'writer', allow: 'WRITE', topic: 'orders' },
  { user: 'owner', allow: 'ALL', topic: 'profiles' },
  { user: 'banned', deny: ['ALL', 'WRITE'], topic: 'payments' },
  { user: 'reader', allow: 'READ', topic: 'orders', prefixed: true },
  { user: 'reader', allow: 'READ', topic: 'orders-private' },
  { user: 'reader', allow: 'READ', topic: 'orders-planned' },
  { user: 'reader', allow: 'READ', group: 'billing' },
]

const WEST_ACLS: readonly Acl[] = [
  { user: 'west-reader', allow: 'READ', topic: 'orders' },
  { user: 'west-auditor', allow: 'DESCRIBE', topic: '*' },
]

export class Deployment implements AsyncDisposable {
  readonly east: ClusterProbe
  readonly west: ClusterProbe
  readonly #clusters: Readonly<Record<Alias, Cluster>>
  readonly #directory = temporaryDirectory()
  #mirrorMaker: LaunchedProcess | null = null

  private constructor(east: Cluster, west: Cluster) {
    this.#clusters = { east, west }
    this.east = new ClusterProbe(east)
    this.west = new ClusterProbe(west)
  }

  static async create(): Promise<Deployment> {
    const options = {
      security: { superUsers: ['ANONYMOUS'] },
      properties: { 'log.segment.bytes': 64 * 2 ** 20 },
      requestLog: false,
      leaks: 'ignore',
    } as const
    const deployment = new Deployment(await startCluster(options), await startCluster(options))
    await Promise.all([fillEast(deployment.east), fillWest(deployment.west)])
    return deployment
  }

  /** The recent output of the last MirrorMaker. */
  get output(): string {
    return this.#mirrorMaker?.output ?? ''
  }

  /** Copies both clusters with their data. */
  async fork(): Promise<Deployment> {
    return new Deployment(await this.#clusters.east.fork(), await this.#clusters.west.fork())
  }

  launch(distribution: Distribution): void {
    this.#mirrorMaker = launchMirrorMaker(distribution, this.#directory, {
      ...MM2_PROPERTIES,
      'east.bootstrap.servers': this.east.bootstrapServers,
      'west.bootstrap.servers': this.west.bootstrapServers,
    })
  }

  async stopMirrorMaker(): Promise<void> {
    await this.#mirrorMaker?.stop('SIGTERM')
  }

  /** Replaces the addresses, which are all that differs between two deployments' properties. */
  withoutAddresses(text: string): string {
    return ALIASES.reduce(
      (rest, alias) => rest.replaceAll(this[alias].bootstrapServers, alias),
      text,
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mirrorMaker?.stop('SIGKILL')
    for (const alias of ALIASES) {
      await this[alias].client.close()
      await this.#clusters[alias].stop()
    }
    removeDirectory(this.#directory)
  }
}

async function fillEast(east: ClusterProbe): Promise<void> {
  const ordersConfigs = {
    'retention.ms': '-1',
    'max.message.bytes': '2000000',
    'min.insync.replicas': '1',
    'unclean.leader.election.enable': 'true',
  }
  await east.admin.createTopics([
    { name: 'orders', partitions: 3, configs: ordersConfigs },
    { name: 'profiles', partitions: 2, configs: { 'cleanup.policy': 'compact' } },
    { name: 'stamped', configs: { 'message.timestamp.type': 'LogAppendTime' } },
    { name: 'small', configs: { 'max.message.bytes': '1000' } },
    { name: 'empty', partitions: 4 },
    ...['payments', 'eu.sales', 'orders-private', 'logs'].map((name) => ({ name })),
  ])
  await east.produce(numberedRecords('orders', 3, 750), 'gzip')
  await east.produce(unusualRecords('orders', 1))
  await east.admin.deleteRecords({ topic: 'orders', partition: 0 }, DELETED_RECORDS)
  await east.produce([
    ...numberedRecords('profiles', 2, 6),
    { topic: 'profiles', partition: 0, key: 'key 0', value: null },
    ...['stamped', 'eu.sales', 'orders-private', 'logs'].flatMap((topic) =>
      numberedRecords(topic, 1, 3),
    ),
  ])
  // MirrorMaker's producer puts these into batches that the remote topic rejects as too large.
  await east.produce(
    numberedRecords('small', 1, 370).map((each) => ({ ...each, maxBatchBytes: 900 })),
  )
  for (const outcome of ['commit', 'abort', 'commit'] as const) {
    await east.transact(numberedRecords('payments', 1, 3), outcome)
  }
  await east.admin.acls.create(toBindings(EAST_ACLS))
  for (const topic of ['orders', 'payments', 'logs']) await east.consumeAll('billing', topic)
  await east.consumeAll('audit-1', 'orders')
  await east.consumeAll('log-reader', 'logs')
  await east.admin.groups.alterOffsets('slow', [
    { topic: 'orders', partition: 0, offset: SLOW_OFFSET },
  ])
}

async function fillWest(west: ClusterProbe): Promise<void> {
  const configs = { 'retention.ms': '-1', 'min.insync.replicas': '1' }
  await west.admin.createTopics([{ name: 'orders', partitions: 2, configs }, { name: 'a.replica' }])
  await west.produce(numberedRecords('orders', 2, 10), 'lz4')
  await west.admin.acls.create(toBindings(WEST_ACLS))
  await west.consumeAll('shipping', 'orders')
  await west.consumeAll('console-consumer-1', 'orders')
}
