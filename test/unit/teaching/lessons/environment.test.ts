import { expect, it, vi } from 'vitest'
import type { LessonEnvironment } from '../../../../teaching/lessons/index.ts'
import { TimeoutError } from '../../../../src/base/errors.ts'
import { simulateEnvironment } from '../../../support/lessons/play-lesson.ts'

const ORDER = { key: 'alice', value: 'order' }
const GROUP = { 'group.id': 'billing', 'auto.offset.reset': 'earliest' }

async function withOrder() {
  const sim = simulateEnvironment()
  const { env } = sim
  const shop = await sim.run(async () => {
    await env.createTopic('orders')
    const producer = env.client('shop').producer()
    await env.send(producer, 'orders', [ORDER])
    return producer
  })
  return { ...sim, shop, frame: () => sim.host.stage.observer.frame() }
}

it('stops, starts, pauses and resumes a broker', async () => {
  const { env, run, frame } = await withOrder()
  const processes: unknown[] = []
  for (const action of ['stop', 'start', 'pause', 'resume', 'kill', 'kill'] as const) {
    await run(() => env[action](1))
    processes.push(frame().nodes[0]?.process)
  }
  expect(processes).toEqual(['stopped', 'running', 'paused', 'running', 'killed', 'killed'])
  const { leader, logs } = await run(() => env.partition('orders'))
  expect([leader, [...logs.keys()]]).toEqual([2, [2, 3]])
})

it('finds the new active controller after a kill', async () => {
  const { env, run } = simulateEnvironment(1, { controllers: 3 })
  const [first, second] = await run(async () => {
    const old = await env.activeController()
    await env.kill(old.id)
    return [old, await env.activeController()]
  })
  expect(second.id).not.toBe(first.id)
  expect(second.quorum?.epoch).toBeGreaterThan(first.quorum?.epoch ?? Infinity)
  const brokers = (await run(() => env.nodes())).filter(({ isBroker }) => isBroker)
  expect(brokers.map(({ id }) => id)).toEqual([1, 2, 3])
})

it('shows a cut with its label until it is removed, and of its own clients only the reader', async () => {
  const { env, run, shop, frame } = await withOrder()
  const fault = env.cut(1, ['shop'], 'The shop is offline')
  const sent = shop.send({ topic: 'orders', ...ORDER })
  expect(await run(() => env.read('orders'))).toMatchObject([{ offset: 0, ...ORDER }])
  expect(frame().faults.map(({ text }) => text)).toEqual(['The shop is offline'])
  expect(frame().cuts).toHaveLength(2)
  fault.remove()
  expect(await run(() => sent)).toMatchObject({ offset: 1 })
  expect(frame()).toMatchObject({
    faults: [],
    cuts: [],
    clients: [{ id: 'shop' }, { id: 'reader' }],
  })
})

it('tells a stopped process from a killed one, and starts it again by name', async () => {
  const { env, run, frame } = await withOrder()
  const process = () => frame().clients.find(({ id }) => id === 'app')?.process
  await run(() => env.caughtUp(env.client('app').consume('orders', GROUP)))
  await run(() => env.client('app').stop())
  expect(process()).toBe('stopped')
  const again = env.client('app').consume('orders', GROUP)
  await run(() => env.caughtUp(again))
  expect([process(), again.records]).toEqual(['running', []])
  env.client('app').kill()
  expect(process()).toBe('killed')
})

it('is not caught up until a poll has returned the records that it took', async () => {
  const { env, run, host } = await withOrder()
  const client = env.client('audit')

  // On a busy machine, other timers can run before the timer that completes a poll.
  const { clock } = host.stage.backend.world.node('audit').ports
  const after = clock.after.bind(clock)
  vi.spyOn(clock, 'after').mockImplementation((ms, label, callback) =>
    after(label === 'client.later' ? 500 : ms, label, callback),
  )

  const audit = client.consume('orders', { 'auto.offset.reset': 'earliest' })
  await run(() => env.caughtUp(audit))

  expect(audit.records).toMatchObject([ORDER])
})

it('shows a producer before it sends, and a consumer without a group', async () => {
  const { env, run, frame } = await withOrder()
  await run(() => env.client('till').producer({ acks: '1' }).partitionsFor('orders'))
  const audit = env.client('audit').consume('orders', { 'auto.offset.reset': 'earliest' })
  await run(() => env.caughtUp(audit))
  expect(audit.records).toMatchObject([ORDER])
  expect(frame().groups).toEqual([])
  expect(frame().clients.slice(1)).toEqual([
    {
      id: 'till',
      process: 'running',
      produces: ['orders'],
      consumes: [],
      acks: 1,
      waiting: { records: [], count: 0 },
    },
    {
      id: 'audit',
      process: 'running',
      produces: [],
      consumes: ['orders'],
      received: { records: [{ partition: 'orders-0', offset: 0, ...ORDER }], count: 1 },
    },
  ])
})

it('fails the action if a record handler throws, even with a retriable error', async () => {
  const { env, run } = await withOrder()
  const onRecord = () => Promise.reject(new TimeoutError('The handler failed'))
  env.client('app').consume('orders', GROUP, { onRecord })
  await expect(run(() => env.sleep(20_000))).rejects.toThrow('The handler failed')
})

it('times out on the simulated clock, even beside a loop that never waits', async () => {
  const { env, run } = simulateEnvironment()
  env.client('app').loop(async () => undefined)
  const wait = run(() => env.until('nothing', () => false, 500))
  await expect(wait).rejects.toThrow('Timed out after 0.5 s')
  await expect(run(() => env.sleep(5000), 1000)).rejects.toThrow('Timed out after 1 s')
})

it('kills the processes and ends the faults when it is closed', async () => {
  const { env, run, frame } = await withOrder()
  await run(() => env.stallFollowers('orders'))
  env.close()
  expect(frame()).toMatchObject({ faults: [], cuts: [], clients: [{ process: 'killed' }] })
  expect(() => env.client('shop')).toThrow('The lesson has ended')
})

it('rejects invalid calls with one message', async () => {
  const { run, env: shared, shop } = await withOrder()
  const cases: [(env: LessonEnvironment) => unknown, string][] = [
    [(env) => env.client('my shop'), "A client's name must be a letter and up to 31"],
    [(env) => env.client('b1'), 'The client name "b1" is reserved'],
    [(env) => env.client('a').producer({ ack: '1' }), '"ack" (did you mean "acks"?)'],
    [(env) => env.client('a').producer({ acks: 1 as never }), 'acks must be a string, not 1'],
    [(env) => env.client('a').admin({ 'client.id': 'b' }), 'A lesson cannot set client.id of a'],
    [(env) => env.createTopic('t', { replicas: 4 }), 'replicas must be an integer from 1 to 3'],
    [(env) => env.createTopic('t', { configs: { retention: '1' } }), 'Unknown topic config'],
    [(env) => env.send(shop, 'order', [ORDER]), 'Topic order does not exist'],
    [(env) => env.send(shop, 'orders', ['a' as never]), 'A record for orders must be an object'],
    [(env) => env.trySend(shop, 'orders', { value: 1 as never }), 'a string or null, not 1'],
    [(env) => env.send(shop, 'orders', [{ ...ORDER, partition: 5 }]), 'from 0 to 0, not 5'],
    [(env) => env.kill(4), 'The node to kill must be one of 1, 2, 3, 101, not 4'],
    [(env) => env.cut(1, [7]), 'There is no node 7'],
    [(env) => env.cut(1, ['shoq']), 'one that the lesson has started (shop, a), not "shoq"'],
    [(env) => env.loseResponse('shop', 'produce' as never), 'The API must be a name such as'],
    [(env) => env.connect, 'a lesson needs cluster: { connectWorkers: 2 }'],
  ]
  for (const [call, message] of cases) {
    await expect(run(async () => call(shared))).rejects.toThrow(message)
  }
})
