// Kafkette's MirrorMaker copies in both directions between a Kafkette cluster and an Apache Kafka
// broker that requires SASL_SSL and ACLs. Skipped without Java and Maven.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, onTestFailed, onTestFinished } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import type { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import { launchMirrorMaker, SINGLE_REPLICA } from '../../../fixture/launch/mirror-maker-process.ts'
import { HOST, type Properties } from '../../../fixture/launch/process/properties.ts'
import { startCluster, type Acl } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { toBindings } from '../../../fixture/security/acl-notation.ts'
import { generateCertificates } from '../../../fixture/security/certificates.ts'
import { addScramUsers } from '../../../fixture/security/scram-users.ts'
import { aclKey } from '../../../src/base/acl.ts'
import type { IsolationLevel } from '../../../src/client/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { jaasLine } from '../../support/client/sasl-properties.ts'
import { eventually, PATIENCE_MS } from '../../support/eventually.ts'
import { findKafka } from '../find-kafka.ts'
import { ClusterProbe } from './cluster-probe.ts'
import { numberedRecords, unusualRecords } from './records.ts'

const MECHANISM = 'SCRAM-SHA-512'
/** A killed worker's replacement has to wait until the old session has expired. */
const SESSION_MS = 3000
const BROKER_PROPERTIES = {
  'group.min.session.timeout.ms': `${SESSION_MS}`,
  'auto.create.topics.enable': 'false',
}

const kafka = await findKafka()
let directory: string
let securePort: number
let apache: ClusterProbe

/** One test's Kafkette cluster. Its alias is also the prefix of the test's names on Apache Kafka. */
interface Link {
  readonly alias: string
  readonly local: ClusterProbe
  readonly topic: string
  readonly launch: (more?: Properties) => LaunchedProcess
}

/** The user is not a super user, and has no access to the topics of another test. */
function mirrorAcls(alias: string): readonly Acl[] {
  const user = alias
  const own = ['CREATE', 'READ', 'WRITE', 'DESCRIBE_CONFIGS'] as const
  const workerTopics = ['configs', 'offsets', 'status', 'offset-syncs']
  return [
    { user, allow: ['READ', 'DESCRIBE_CONFIGS'], topic: `${alias}-orders` },
    { user, allow: [...own, 'ALTER', 'ALTER_CONFIGS'], topic: `${alias}.`, prefixed: true },
    ...workerTopics.map((kind) => ({ user, allow: own, topic: `mm2-${kind}.${alias}.internal` })),
    { user, allow: own, topic: 'heartbeats' },
    { user, allow: 'READ', group: `${alias}-`, prefixed: true },
    { user, allow: 'WRITE', transactionalId: `${alias}-mm2`, prefixed: true },
    { user, allow: 'WRITE', transactionalId: `connect-cluster-${alias}-mm2` },
    // These read and create ACLs.
    { user, allow: ['DESCRIBE', 'ALTER'], cluster: true },
  ]
}

function mm2Properties(alias: string, local: ClusterProbe): Properties {
  const workers = ['apache', alias].flatMap((name) => [
    [`${name}.offset.flush.interval.ms`, '300'],
    [`${name}.session.timeout.ms`, `${SESSION_MS}`],
    [`${name}.heartbeat.interval.ms`, '300'],
    [`${name}.scheduled.rebalance.max.delay.ms`, '0'],
  ])
  return {
    clusters: `apache, ${alias}`,
    'apache.bootstrap.servers': `${HOST}:${securePort}`,
    'apache.security.protocol': 'SASL_SSL',
    'apache.sasl.mechanism': MECHANISM,
    'apache.sasl.jaas.config': jaasLine(MECHANISM, `username="${alias}" password="secret"`),
    'apache.ssl.truststore.type': 'PEM',
    'apache.ssl.truststore.location': join(directory, 'ca.pem'),
    [`${alias}.bootstrap.servers`]: local.bootstrapServers,
    [`apache->${alias}.enabled`]: 'true',
    [`${alias}->apache.enabled`]: 'true',
    ...(Object.fromEntries(workers) as Properties),
    ...SINGLE_REPLICA,
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    groups: `${alias}-.*`,
    'sync.group.offsets.enabled': 'true',
    'sync.group.offsets.interval.seconds': '1',
    'emit.checkpoints.interval.seconds': '1',
  }
}

/** Gives both clusters a topic with records, a group that has consumed them, and a reader's ACL. */
async function createLink(alias: string): Promise<Link> {
  const security = { superUsers: ['ANONYMOUS'] }
  const cluster = await startCluster({ security, properties: BROKER_PROPERTIES, leaks: 'ignore' })
  const local = new ClusterProbe(cluster)
  onTestFinished(() => local.client.close().then(() => cluster.stop()))
  const topic = `${alias}-orders`
  await addScramUsers(apache.admin, { [alias]: 'secret' })
  await apache.admin.acls.create(toBindings(mirrorAcls(alias)))
  for (const side of [apache, local]) {
    await side.admin.createTopics([
      { name: topic, partitions: 2, configs: { 'retention.ms': '-1' } },
    ])
    await side.admin.acls.create(toBindings({ user: 'reader', allow: 'ALL', topic }))
    await side.produce([...numberedRecords(topic, 2, 20), ...unusualRecords(topic, 1)])
    await side.consumeAll(`${alias}-${side === apache ? 'apache' : 'local'}`, topic)
  }
  const launch = (more: Properties = {}): LaunchedProcess => {
    const properties = { ...mm2Properties(alias, local), ...more }
    const mirrorMaker = launchMirrorMaker(
      kafketteDistribution(currentMain()),
      directory,
      properties,
    )
    onTestFinished(() => mirrorMaker.stop('SIGKILL'))
    onTestFailed(() => console.error(mirrorMaker.output))
    return mirrorMaker
  }
  return { alias, local, topic, launch }
}

function flowsOf({ alias, local, topic }: Link) {
  return [
    { source: apache, target: local, remote: `apache.${topic}`, group: `${alias}-apache` },
    { source: local, target: apache, remote: `${alias}.${topic}`, group: `${alias}-local` },
  ]
}

async function expectCopied(link: Link, isolation?: IsolationLevel): Promise<void> {
  for (const { source, target, remote } of flowsOf(link)) {
    const records = await source.contents(link.topic, isolation)
    await eventually(async () => expect(await target.contents(remote, isolation)).toEqual(records))
  }
}

/** Checks the topic's config and ACL, and that the group has no records left on the target. */
async function expectSynced(link: Link): Promise<void> {
  for (const { target, remote, group } of flowsOf(link)) {
    const [acl] = toBindings({ user: 'reader', allow: 'READ', topic: remote }).map(aclKey)
    await eventually(async () => {
      const records = await target.read(remote, 'read_committed')
      const next = (partition: number): number =>
        records.findLast((record) => record.partition === partition)!.offset + 1
      expect(await target.committed(group)).toEqual({
        [`${remote}-0`]: next(0),
        [`${remote}-1`]: next(1),
      })
      expect(await target.acls()).toContain(acl)
    })
    expect((await target.topics())[remote]?.configs).toEqual({ 'retention.ms': '-1' })
  }
}

async function startSecuredKafka(): Promise<LocalCluster> {
  const { ca, broker } = await generateCertificates([], [])
  writeFileSync(join(directory, 'ca.pem'), ca)
  writeFileSync(join(directory, 'broker.pem'), `${broker.key}\n${broker.cert}`)
  return await LocalCluster.start(kafka!, {
    listener: { name: 'SECURE', port: securePort, protocol: 'SASL_SSL' },
    properties: {
      ...BROKER_PROPERTIES,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      // Only the test and the broker itself use the plaintext listener.
      'super.users': 'User:ANONYMOUS',
      'sasl.enabled.mechanisms': MECHANISM,
      'listener.name.secure.scram-sha-512.sasl.jaas.config': jaasLine(MECHANISM),
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': join(directory, 'broker.pem'),
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.min.isr': '1',
    },
  })
}

describe.skipIf(kafka === null)("Kafkette's MirrorMaker with a secured Apache Kafka", () => {
  beforeAll(async () => {
    await using stack = new AsyncDisposableStack()
    directory = stack.adopt(temporaryDirectory(), removeDirectory)
    securePort = await findFreePort(HOST)
    apache = stack.use(new ClusterProbe(stack.use(await startSecuredKafka())))
    const owned = stack.move()
    return () => owned.disposeAsync()
  })

  it('mirrors records, configs, ACLs and group offsets from it and to it', async () => {
    const link = await createLink('plain')
    link.launch()
    await expectCopied(link)
    await expectSynced(link)
  })

  it('mirrors exactly once from it and to it, although the process is killed', async () => {
    const link = await createLink('exact')
    const settings = {
      'dedicated.mode.enable.internal.rest': 'true',
      listeners: `http://${HOST}:${await findFreePort(HOST)}`,
      'apache.exactly.once.source.support': 'enabled',
      'apache.consumer.isolation.level': 'read_committed',
      'exact.exactly.once.source.support': 'enabled',
      'exact.consumer.isolation.level': 'read_committed',
    }
    const killed = link.launch(settings)
    await expectCopied(link, 'read_committed')
    await expectSynced(link)
    const sources = [apache, link.local]
    for (const side of sources) await side.transact(numberedRecords(link.topic, 2, 4), 'abort')
    const stops = sources.map((side) => side.keepProducing(link.topic, 2))
    try {
      for (const { target, remote } of flowsOf(link)) {
        await eventually(async () => {
          expect((await target.contents(remote, 'read_committed')).length).toBeGreaterThan(100)
        })
      }
      await killed.stop('SIGKILL')
    } finally {
      await Promise.all(stops.map((stop) => stop()))
    }
    link.launch(settings)
    await expectCopied(link, 'read_committed')
    for (const { target } of flowsOf(link)) {
      const ids = (await target.admin.transactions.list()).map((each) => each.transactionalId)
      expect(ids).toContain(`${target === apache ? 'exact' : 'apache'}-mm2-MirrorSourceConnector-0`)
    }
  })

  it('names the cluster that rejects its password', async () => {
    const link = await createLink('wrong')
    const login = jaasLine(MECHANISM, 'username="wrong" password="not-the-secret"')
    const mirrorMaker = link.launch({ 'apache.sasl.jaas.config': login })
    const { code, stderr } = await mirrorMaker.wait(PATIENCE_MS)
    expect(code).toBe(2)
    expect(stderr).toMatch(/apache.*authentication failed/i)
    expect(mirrorMaker.output).not.toContain('not-the-secret')
  })
})
