// The upgrade check of a running cluster. test/sim/broker/upgrade-check.test.ts covers each finding.
import { Kafka } from 'kafkajs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startCluster, type Cluster, type StartClusterOptions } from '../../../fixture/index.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { apiVersionsApi } from '../../../src/wire/messages/18-api-versions.ts'
import { CLOSED, SaslClient, scramProof } from '../../support/client/sasl-client.ts'
import {
  alter,
  BROKER,
  create,
  HOUR_MS,
  MIN_ISR,
  produce,
  send,
} from '../../support/releases/upgrade-requests.ts'

const CLIENT = { clientId: 'test', software: 'lib 1.2' }
const TOPICS = { t: {} }

async function start(options: StartClusterOptions): Promise<Cluster> {
  const k = await startCluster({ leaks: 'ignore', ...options })
  onTestFinished(() => k.stop())
  return k
}

async function connect(k: Cluster, broker = 1): Promise<SaslClient> {
  const client = new SaslClient(k.broker(broker).port)
  onTestFinished(() => client.close())
  await client.ask(apiVersionsApi, 3, { clientSoftwareName: 'lib', clientSoftwareVersion: '1.2' })
  return client
}

const metadata = send(metadataApi, 1, { topics: [] })
const createV0 = create('retention.ms', '1000', 0)

describe('the verdict', () => {
  it("is inconclusive with only probes and the cluster's own traffic", async () => {
    const k = await start({ protocol: '3.9', brokers: 2, connect: { workers: 1 }, registry: true })
    await k.produce(await k.topic({ replicationFactor: 2 }), ['a'])
    await k.reset()
    const client = await connect(k)
    expect(await k.upgradeCheck()).toMatchObject({
      verdict: 'inconclusive',
      findings: [],
      clients: [],
    })

    await metadata(client)
    expect((await k.upgradeCheck()).verdict).toBe('inconclusive')

    await create('retention.ms', '1000')(client)
    expect(await k.upgradeCheck()).toMatchObject({
      verdict: 'pass',
      clients: [{ ...CLIENT, requests: ['CreateTopics v5', 'Metadata v1'] }],
    })
  })

  it.each([
    ['inconclusive', {}],
    ['fail', { 'log.message.timestamp.type': 'CreateTime' }],
    ['pass', { 'log.message.timestamp.type': 'LogAppendTime' }],
  ])('is %s for a future record with a virtual clock and %o', async (verdict, properties) => {
    const k = await start({ protocol: '3.9', clock: 'virtual', topics: TOPICS, properties })
    await produce('t', 2 * HOUR_MS)(await connect(k))

    expect((await k.upgradeCheck()).verdict).toBe(verdict)
  })

  it("covers the clients of a cluster's forks", async () => {
    const k = await start({ protocol: '3.9', topics: TOPICS })
    await using fork = await k.fork()
    await produce('t', 0)(await connect(fork))
    expect((await k.upgradeCheck()).verdict).toBe('pass')

    await using nested = await fork.fork()
    await using sibling = await k.fork()
    await createV0(await connect(nested))
    expect((await k.upgradeCheck()).verdict).toBe('fail')
    expect((await sibling.upgradeCheck()).findings).toEqual([])
  })

  it('ignores what the older release rejects too, and what a reset deletes', async () => {
    const k = await start({ protocol: '3.9' })
    const client = await connect(k)
    expect(await create('no.such.config', '1')(client)).toBe(false)
    expect(await alter(BROKER, '', MIN_ISR, '2')(client)).toBe(true)
    await k.reset()

    expect(await k.upgradeCheck()).toMatchObject({ verdict: 'pass', findings: [] })
  })

  it('needs an older release', async () => {
    const k = await start({})
    await expect(k.upgradeCheck()).rejects.toMatchObject({ code: 'NO_OLDER_RELEASE' })
  })
})

it("checks the fixture's options, and the configs that a fork inherits", async () => {
  const k = await start({
    protocol: '2.8',
    properties: { 'log.segment.bytes': 4096 },
    topics: { small: { configs: { 'segment.bytes': '1024' } } },
  })
  await using fork = await k.fork()

  for (const cluster of [k, fork]) {
    expect((await cluster.upgradeCheck()).findings).toMatchObject([
      { severity: 'breaks', subject: 'broker config log.segment.bytes' },
      { severity: 'breaks', subject: 'topic config segment.bytes', topics: ['small'], clients: [] },
    ])
  }
})

it.each(['inline', 'process'] as const)(
  'keeps findings across a kill and a reset (%s)',
  async (isolation) => {
    const k = await start({ protocol: '3.9', isolation, requestLog: false })
    await createV0(await connect(k))
    await k.broker(1).kill()
    await k.reset()

    expect((await k.upgradeCheck()).findings).toMatchObject([{ subject: 'CreateTopics v0' }])
  },
)

it("keeps the findings of a client whose ID looks like a Connect worker's", async () => {
  const properties = { 'auto.create.topics.enable': true }
  const k = await start({ protocol: '2.8', connect: {}, properties })
  const kafka = new Kafka({ ...k.clientConfig('kafkajs'), clientId: 'connect-shop', logLevel: 0 })
  const consumer = kafka.consumer({ groupId: 'shop' })

  await consumer.connect()
  await consumer.subscribe({ topic: 'new' }).finally(() => consumer.disconnect())

  expect((await k.upgradeCheck()).findings).toMatchObject([
    { severity: 'unknown', clients: [{ clientId: 'connect-shop' }] },
  ])
})

it('also watches the upgraded brokers of a mixed cluster', async () => {
  const k = await start({ brokers: 2, protocol: { 1: '3.9' } })
  await createV0(await connect(k, 2))

  expect(await k.upgradeCheck()).toMatchObject({ verdict: 'fail', release: '3.9' })
})

describe('a SCRAM nonce that repeats the client nonce', () => {
  const security = { users: { alice: 'secret' } }

  async function logIn(k: Cluster, password: string, prefix: string): Promise<boolean> {
    const client = await connect(k)
    const bare = 'n=alice,r=abc'
    await client.shakeHands('SCRAM-SHA-256')

    const challenge = await client.authenticate(`n,,${bare}`)
    const first = challenge === CLOSED ? '' : challenge.authBytes.toString()
    const nonce = prefix + first.slice('r='.length, first.indexOf(','))
    await client.authenticate(scramProof('SCRAM-SHA-256', password, bare, first, { nonce }).last)
    return metadata(client)
  }

  it('is accepted and reported before 4.0', async () => {
    const k = await start({ protocol: '3.9', security })
    expect([await logIn(k, 'secret', ''), await logIn(k, 'wrong', 'abc')]).toEqual([true, false])
    expect((await k.upgradeCheck()).findings).toEqual([])

    expect(await logIn(k, 'secret', 'abc')).toBe(true)
    expect((await k.upgradeCheck()).findings).toMatchObject([
      { subject: 'SCRAM nonce', clients: [CLIENT] },
    ])
  })

  it('is named as the cause of a failed login from 4.0 on', async () => {
    const k = await start({ security })
    expect([await logIn(k, 'secret', 'abc'), await logIn(k, 'wrong', 'abc')]).toEqual([
      false,
      false,
    ])

    expect(k.events({ kind: 'authentication.failed' }).map(({ fields }) => fields.reason)).toEqual([
      expect.stringContaining('librdkafka'),
      expect.stringContaining('invalid credentials'),
    ])
  })
})
