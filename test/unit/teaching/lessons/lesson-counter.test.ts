// A teacher's lesson gets incidents without any change, and no false alarms.
import { expect, it } from 'vitest'
import { Producer } from '../../../../src/client/index.ts'
import type { Configs, LessonEnvironment } from '../../../../teaching/lessons/index.ts'
import { describeIncident } from '../../../support/lessons/expected-incidents.ts'
import { simulateEnvironment } from '../../../support/lessons/play-lesson.ts'
import { LONG } from '../../../support/tiers/long-tests.ts'

const SAME = { key: 'k', value: 'same' }
const THREE = [SAME, SAME, SAME]
const FIRST = { topic: 't', partition: 0 }
const GROUP = { 'group.id': 'g', 'auto.offset.reset': 'earliest' }
const NO_COMMIT = { 'enable.auto.commit': 'false' }
const LATEST = { 'auto.offset.reset': 'latest' }

type Work = (env: LessonEnvironment) => Promise<unknown>

async function frameAfter(work: Work) {
  const { env, host, run, idle } = simulateEnvironment()
  await run(() => env.createTopic('t'))
  await run(() => work(env))
  await idle(1000)
  return host.stage.observer.frame()
}

function send(env: LessonEnvironment, configs: Configs = {}, topic = 't') {
  return env.send(env.client('shop').producer(configs), topic, THREE)
}

async function consume(env: LessonEnvironment, configs: Configs = {}) {
  const running = env.client('app').consume('t', { ...GROUP, ...configs })
  await env.caughtUp(running)
  return running
}

async function consumeTwice(
  env: LessonEnvironment,
  configs: Configs,
  between?: () => Promise<unknown>,
) {
  await send(env)
  await consume(env, configs)
  await env.client('app').stop()
  await between?.()
  expect((await consume(env, configs)).records).toHaveLength(3)
}

it.for<[string, Work]>([
  [
    'equal records that are sent at once, to several partitions',
    async (env) => {
      await env.createTopic('wide', { partitions: 3 })
      const records = [2, 0, 1, 0].map((partition) => ({ ...SAME, partition }))
      for (const acks of ['0', '1'])
        await env.send(env.client('shop').producer({ acks }), 'wide', records)
    },
  ],
  [
    "equal records with the broker's timestamps",
    async (env) => {
      await env.createTopic('stamped', { configs: { 'message.timestamp.type': 'LogAppendTime' } })
      for (const acks of ['1', '0', 'all']) await send(env, { acks }, 'stamped')
    },
  ],
  [
    'acks=0 records that wait in a cut link, although their producer has closed',
    async (env) => {
      const producer = env.client('shop').producer({ acks: '0' })
      await env.send(producer, 't', [SAME])
      env.cut(1, ['shop'])
      await env.send(producer, 't', THREE)
      await producer.close()
    },
  ],
  ['a topic that is created again', (env) => send(env).then(() => env.createTopic('t'))],
  [
    'the same record and timestamp in a topic that is created again',
    async (env) => {
      const record = { topic: 't', timestampMs: env.host.clock.wallMs(), ...SAME }
      await env.client('shop').producer().send(record)
      await env.createTopic('t')
      await env.client('shop').producer().send(record)
    },
  ],
  [
    'a seek',
    async (env) => {
      await send(env)
      const { consumer, records } = await consume(env)
      consumer.seek(FIRST, 0)
      await env.until('the replay', () => records.length === 6)
    },
  ],
  [
    'a reset of the offsets',
    (env) =>
      consumeTwice(env, {}, () => env.admin.groups.alterOffsets('g', [{ ...FIRST, offset: 0 }])),
  ],
  ['a deleted group', (env) => consumeTwice(env, {}, () => env.admin.groups.delete('g'))],
  [
    'aborted records that a group does not receive',
    async (env) => {
      await send(env)
      const { records } = await consume(env, { 'isolation.level': 'read_committed' })

      const producer = env.client('checkout').producer({ 'transactional.id': 'x' })
      await producer.initTransactions()
      producer.beginTransaction()
      await env.send(producer, 't', THREE)
      await producer.abortTransaction()

      await send(env)
      await env.until('the later records', () => records.length === 6)
    },
  ],
])('reports no incident for %s', LONG, async ([, work]) => {
  expect((await frameAfter(work)).incidents).toEqual([])
})

it.for<[string, Work]>([
  [
    'duplicated k@3 k@4 k@5',
    async (env) => {
      const producer = env.client('shop').producer({ acks: '1', 'compression.type': 'gzip' })
      env.loseResponse('shop')
      await env.send(producer, 't', THREE)
    },
  ],
  [
    'lost k@3 k@4 k@5',
    async (env) => {
      await send(env)
      const stall = await env.stallFollowers('t')
      await send(env, { acks: '1' })
      await env.kill(1)
      stall.remove()
      await env.partition('t')
    },
  ],
  ['repeated k@0 k@1 k@2', (env) => consumeTwice(env, NO_COMMIT)],
  [
    'skipped k@3 k@4 k@5',
    async (env) => {
      await send(env)
      await consume(env, NO_COMMIT)
      await env.client('app').stop()
      await send(env)
      await consume(env, LATEST)
      await send(env)
    },
  ],
])('finds "%s" among records with equal text', LONG, async ([expected, work]) => {
  expect((await frameAfter(work)).incidents.map(describeIncident)).toEqual([expected])
})

it("counts only a followed connector's equal records outside transactions", LONG, async () => {
  const { incidents } = await frameAfter(async (env) => {
    env.followConnector('source', 't')
    expect(() => env.followConnector('other', 't')).toThrow('already follows connector source')
    expect(() => env.followConnector('source', '')).toThrow('The name of a topic')

    // Like a connector's producers, these do not report their sends.
    const { configs, ports } = env.host.startProcess('task')
    const records = ['a', 'b', 'c', 'b'].map((end) => ({ value: end.padStart(100, '-') }))
    await env.send(new Producer(configs, ports), 't', records)

    const transactional = new Producer({ ...configs, 'transactional.id': 'task' }, ports)
    await transactional.initTransactions()
    transactional.beginTransaction()
    await env.send(transactional, 't', records)
    await transactional.abortTransaction()
  })

  expect(incidents).toMatchObject([
    { kind: 'duplicated', client: 'source', records: [{ offset: 3 }] },
  ])
})

it('shows each client with its role before its first request, and then with its records', async () => {
  const { env, host, run, idle } = simulateEnvironment()
  const clients = () => host.stage.observer.frame().clients
  await run(() => env.createTopic('t'))

  const producer = env.client('shop').producer()
  env.client('reader').consume('t', GROUP)
  expect(clients()).toMatchObject([
    { id: 'shop', waiting: { count: 0 } },
    { id: 'reader', consumes: ['t'], received: { count: 0 } },
  ])

  await run(() => env.send(producer, 't', [SAME]).then(() => env.read('t')))
  env.cut(1, ['shop'])
  for (let index = 0; index < 20; index += 1) void producer.send({ topic: 't', value: `${index}` })
  await idle(3000)

  const received = { count: 1, records: [{ partition: 't-0', offset: 0, ...SAME }] }
  const oldest = Array.from({ length: 12 }, (_, index) => ({ value: `${index}` }))
  expect(clients()).toMatchObject([
    { waiting: { count: 20, records: oldest } },
    { id: 'reader', received },
    { id: 'topic reader', isVirtual: true, received },
  ])

  env.client('shop').kill()
  expect(clients()[0]).toMatchObject({ process: 'killed', waiting: { count: 0 } })
})
