// The findings of the upgrade check, compared with what the default release does.
import { expect, it } from 'vitest'
import { RELEASE_SETTING } from '../../../broker/index.ts'
import { EventLog } from '../../../fixture/watch/event-log.ts'
import { UpgradeLog } from '../../../fixture/watch/upgrade-log.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import { describeGroupsApi } from '../../../src/wire/messages/15-describe-groups.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import { alterConfigsApi } from '../../../src/wire/messages/33-alter-configs.ts'
import { alterUserScramCredentialsApi } from '../../../src/wire/messages/51-alter-user-scram-credentials.ts'
import {
  alter,
  BROKER,
  create,
  HOUR_MS,
  MIN_ISR,
  produce,
  replaceDefaults,
  send,
  TOPIC,
  type Action,
} from '../../support/releases/upgrade-requests.ts'
import { createTopics, startRawCluster } from '../../support/sim/raw-cluster.ts'

const CLIENT = { clientId: 'test', software: 'lib 1.2' }
const TOPICS = {
  t: {},
  lenient: { configs: { 'message.timestamp.after.max.ms': String(3 * HOUR_MS) } },
  stamped: { configs: { 'message.timestamp.type': 'LogAppendTime' } },
}

const createV0 = create('retention.ms', '1000', 0)

async function start(release: string, properties = {}, brokers = 1) {
  const { cluster, client } = startRawCluster(
    { ...properties, [RELEASE_SETTING]: release },
    brokers,
  )
  await client.ask(apiVersionsApi, 3, { clientSoftwareName: 'lib', clientSoftwareVersion: '1.2' })

  const report = () => {
    const events = new EventLog()
    const log = new UpgradeLog(release, events)
    for (const event of cluster.events) events.add(event)
    return log.report(null)
  }
  return { cluster, client, report }
}

it.each<[string, Action, string | null]>([
  ['a removed version', createV0, 'CreateTopics v0'],
  ['the oldest remaining version', create('retention.ms', '1000', 2), null],
  ['a small segment', create('segment.bytes', '1024'), 'topic config segment.bytes'],
  [
    'a removed config',
    alter(TOPIC, 't', 'message.format.version', '3.0'),
    'topic config message.format.version',
  ],
  [
    'a small default segment',
    alter(BROKER, '', 'log.segment.bytes', '1024'),
    'dynamic broker config log.segment.bytes',
  ],
  [
    'a per-broker minimum ISR',
    alter(BROKER, '1', MIN_ISR, '1'),
    `dynamic broker config ${MIN_ISR}`,
  ],
  ['a deleted topic config', alter(TOPIC, 't', 'segment.bytes', null), null],
  [
    "replacing one broker's configs",
    send(alterConfigsApi, 1, { resources: [{ resourceType: BROKER, resourceName: '1' }] }),
    null,
  ],
  ['a cluster-wide minimum ISR', replaceDefaults(MIN_ISR, '1'), null],
  ['its deletion', alter(BROKER, '', MIN_ISR, null), `dynamic broker config ${MIN_ISR}`],
  ['its omission', replaceDefaults('log.retention.ms', '1000'), `dynamic broker config ${MIN_ISR}`],
  ['a record two hours ahead', produce('t', 2 * HOUR_MS), 'record timestamp'],
  ['a record half an hour ahead', produce('t', HOUR_MS / 2), null],
  ['a topic that allows future records', produce('lenient', 2 * HOUR_MS), null],
  ['a topic with LogAppendTime', produce('stamped', 2 * HOUR_MS), null],
])('predicts the result on Kafka 4 of %s', async (_, action, subject) => {
  const older = await start('3.9')
  const latest = startRawCluster()
  for (const { client } of [older, latest]) await createTopics(client, TOPICS)

  expect(await action(older.client)).toBe(true)
  expect(await action(latest.client)).toBe(subject === null)
  expect(older.report()).toMatchObject({
    verdict: subject === null ? 'pass' : 'fail',
    findings: subject === null ? [] : [{ severity: 'breaks', subject, clients: [CLIENT] }],
  })
})

it.each([
  ['0.10.2', 'inconclusive', 'unknown'],
  ['0.11.0', 'fail', 'breaks'],
])(
  'blames the client only if %s offers a version that Kafka 4 has',
  async (release, verdict, severity) => {
    const { client, report } = await start(release)
    await create('retention.ms', '1000', 1)(client)
    expect(report()).toMatchObject({ verdict, findings: [{ severity }] })
  },
)

it('counts neither a follower nor an unsupported request as a client', async () => {
  const { client, report } = await start('2.8', {}, 2)
  await createTopics(client, { t: { replicas: [1, 2] } })
  await client.ask(metadataApi, 12, { topics: [] })

  expect(report().clients).toEqual([{ ...CLIENT, requests: ['CreateTopics v2'] }])
})

it('ignores what the older release rejects too', async () => {
  const { client, report } = await start('3.9')
  expect(await create('no.such.config', '1')(client)).toBe(false)
  expect(await alter(TOPIC, 'absent', 'segment.bytes', '1024')(client)).toBe(false)
  expect(report()).toMatchObject({ verdict: 'pass', findings: [] })
})

it('reports a static config with which Kafka 4 does not start', async () => {
  const { report } = await start('3.9', { 'log.segment.bytes': '4096' })
  expect(report().findings).toMatchObject([
    { severity: 'breaks', subject: 'broker config log.segment.bytes' },
  ])
})

it('passes if Kafka 4 only behaves differently', async () => {
  const name = 'log.message.downconversion.enable'
  const { client, report } = await start('3.9', { [name]: 'true' })
  const resource = {
    resourceType: BROKER,
    resourceName: '1',
    configurationKeys: [name, MIN_ISR, 'unknown'],
  }

  await client.ask(describeConfigsApi, 2, { resources: [resource] })
  await client.ask(findCoordinatorApi, 1, { key: 'absent' })
  await client.ask(describeGroupsApi, 4, { groups: ['absent'] })
  expect(report().findings).toHaveLength(2)

  await client.ask(describeGroupsApi, 5, { groups: ['absent'] })
  expect(report().verdict).toBe('pass')
  expect(report().findings.map(({ subject }) => subject)).toEqual([
    `broker config ${name}`,
    `DescribeConfigs for ${name}`,
    'DescribeGroups for an unknown group',
  ])
})

it('reports the changed rules for min.insync.replicas', async () => {
  const { cluster, client, report } = await start('2.8', {}, 2)
  const configs = { [MIN_ISR]: '2' }
  await createTopics(client, { single: { configs }, pair: { configs, replicas: [1, 2] } })

  expect(await produce('single', 0)(client)).toBe(true)
  expect(await produce('pair', 0)(client)).toBe(true)
  cluster.crash(2)
  cluster.world.runFor(5000)
  expect(await produce('pair', 0, -1)(client)).toBe(false)
  expect(report().findings).toEqual([])

  expect(await produce('single', 0, -1)(client)).toBe(false)
  expect(await produce('pair', 0)(client)).toBe(true)
  expect(report().findings).toMatchObject([
    { severity: 'differs', subject: `${MIN_ISR} above the replication factor`, topics: ['single'] },
    { severity: 'differs', subject: `Produce while the ISR is below ${MIN_ISR}`, topics: ['pair'] },
  ])
})

it('reports requests that depend on ZooKeeper', async () => {
  const { client, report } = await start('2.8', { 'auto.create.topics.enable': 'true' })
  await createTopics(client, { a: {}, b: {}, once: {} })
  await client.ask(deleteTopicsApi, 3, { topicNames: ['absent', 'absent'], timeoutMs: 10_000 })
  await client.ask(deleteTopicsApi, 3, { topicNames: ['once'], timeoutMs: 10_000 })
  expect(report().findings).toEqual([])

  const credential = {
    name: 'u',
    iterations: 4096,
    salt: Buffer.of(1),
    saltedPassword: Buffer.of(1),
  }
  const upsertions = [1, 2].map((mechanism) => ({ ...credential, mechanism }))

  await client.ask(deleteTopicsApi, 3, { topicNames: ['a'], timeoutMs: 0 })
  await client.ask(deleteTopicsApi, 6, {
    topics: [{ name: 'b' }, { name: 'b' }],
    timeoutMs: 10_000,
  })
  await client.ask(alterUserScramCredentialsApi, 0, { upsertions })
  await client.ask(metadataApi, 1, { topics: [{ name: 'c' }] })

  expect(report().findings).toMatchObject([
    { severity: 'breaks', subject: 'DeleteTopics without a positive timeout' },
    { severity: 'breaks', subject: 'DeleteTopics that lists a topic twice' },
    { severity: 'breaks', subject: 'AlterUserScramCredentials that lists a user twice' },
    { severity: 'unknown', subject: 'automatic topic creation', topics: ['c'] },
  ])
})
