// Tests that leave clients behind. Exactly those whose names begin with "fails-" must fail.
const assert = require('node:assert/strict')
const client = require('./clients.cjs')

const OPTIONS = {
  brokers: Number(process.env.BROKERS ?? 1),
  isolation: process.env.ISOLATION ?? 'inline',
  timing: 'fast',
  leaks: 'ignore',
  topics: { orders: { partitions: 3 }, invoices: {}, audit: {} },
}
const PATIENT = { timeoutMs: 30_000 }

/** jest's sandbox has its own `Array`. */
async function values(k, topic, count) {
  const records = await k.read(topic, { count, ...PATIENT })
  return Array.from(records, ({ value }) => value).sort((a, b) => a.localeCompare(b))
}

async function startRelay(groupId, output = 'invoices') {
  const producer = await client.producer()
  const consumer = await client.consumer(groupId, 'orders', (value) => producer.send(output, value))
  return { close: () => consumer.close().then(() => producer.close()) }
}

/** Every partition gets an order, so a member that was left behind would take one. */
async function expectRelayed(k, groupId) {
  await k.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ partition, value: `o${partition}` })),
  )
  await k.until.lag(groupId, 0, PATIENT)
  await values(k, 'invoices', 3)
  assert.deepEqual(await values(k, 'invoices'), ['o0', 'o1', 'o2'])
  assert.equal((await k.until.assigned(groupId)).members.length, 1)
  assert.deepEqual(await values(k, 'audit'), [])
}

async function relaysAlone(k) {
  const relay = await startRelay('relay')
  await expectRelayed(k, 'relay')
  await relay.close()
}

function defineSharedCases({ describe, test, beforeAll, afterAll }) {
  describe('a service for the whole suite', () => {
    let service, shared
    beforeAll(async () => {
      service = await startRelay('billing')
      shared = await client.producer()
    })
    afterAll(() => Promise.all([service.close(), shared.close()]))

    test('fails-beside-the-service', async (k) => {
      await startRelay('auditor', 'audit')
      await shared.send('orders', 'first')
      await values(k, 'audit', 1)
      await values(k, 'invoices', 1)
      assert.fail('a wrong expectation')
    })

    test('passes-with-the-service', (k) => expectRelayed(k, 'billing'))

    test('fails-before-the-service-is-done', async (k) => {
      await k.produce('orders', ['a', 'b', 'c'])
      assert.fail('a wrong expectation')
    })

    test('passes-with-the-shared-producer', async (k) => {
      await shared.send('orders', 'second')
      assert.deepEqual(await values(k, 'invoices', 1), ['second'])
      await k.until.lag('billing', 0, PATIENT)
    })
  })
}

function defineOwnCases({ describe, test, afterAll }) {
  describe('a producer that connects on first use', () => {
    let connected
    const send = async (value) => (await (connected ??= client.producer())).send('audit', value)
    afterAll(async () => (await connected).close())

    test('fails-as-the-first-user', async () => {
      await send('first')
      assert.fail('a wrong expectation')
    })

    test('passes-as-the-second-user', async (k) => {
      await send('second')
      assert.deepEqual(await values(k, 'audit'), ['second'])
    })
  })

  describe('work that outlasts its test', () => {
    const resumed = Promise.withResolvers()
    const sendAgain = Promise.withResolvers()
    let late

    async function continueLate(k) {
      const { admin } = k
      const producer = await client.producer()
      await producer.send('audit', 'in time')
      await sendAgain.promise

      await producer.send('audit', 'late')
      await producer.close()
      await assert.rejects(k.produce('audit', ['late']), { code: 'TEST_ENDED' })
      await assert.rejects(async () => admin.deleteTopics(['audit']), { code: 'TEST_ENDED' })
    }

    test('fails-while-it-sends', async (k) => {
      late = continueLate(k)
      await values(k, 'audit', 1)
      assert.fail('a wrong expectation')
    })

    test('passes-without-the-late-record', async (k) => {
      sendAgain.resolve()
      await late
      assert.deepEqual(await values(k, 'audit'), [])
    })

    const timeOut = (k) => (late = resumed.promise.then(() => k.produce('audit', ['late'])))
    test('fails-by-timeout', timeOut, 100)

    test('passes-after-a-timeout', async (k) => {
      resumed.resolve()
      await assert.rejects(late, { code: 'TEST_ENDED' })
      assert.deepEqual(await values(k, 'audit'), [])
    })
  })

  describe('a service for each test', () => {
    test('fails-before-its-cleanup', async (k) => {
      await startRelay('relay')
      await expectRelayed(k, 'relay')
      assert.fail('a wrong expectation')
    })
    test('passes-after-a-failure', relaysAlone)

    test('fails-before-it-joins', async () => {
      await startRelay('relay')
      assert.fail('a wrong expectation')
    })
    test('passes-after-an-early-failure', relaysAlone)

    test('fails-after-a-broker-restart', async (k) => {
      await startRelay('relay')
      const { coordinator } = await k.until.assigned('relay', 1, PATIENT)
      if (k.brokers.length > 1) await k.broker(coordinator.id).kill()
      assert.fail('a wrong expectation')
    })
    test('passes-after-a-broker-restart', relaysAlone)
  })
}

/** A cleanup hook that fails has not closed what the setup hook started. */
function defineHookCases({ describe, test, beforeEach, afterEach }) {
  describe('a cleanup that fails', () => {
    let relay, canClose
    beforeEach(async () => {
      relay = await startRelay('relay')
    })
    afterEach(() => (canClose ? relay.close() : assert.fail('the cleanup failed')))

    test('fails-in-its-cleanup', (k) => expectRelayed(k, 'relay'))
    test('passes-after-a-failed-cleanup', (k) => {
      canClose = true
      return expectRelayed(k, 'relay')
    })
  })
}

/** The runner's `test` passes `k` to each body. */
function defineCases(runner) {
  defineOwnCases(runner)
  defineHookCases(runner)
  // A native producer that shares its client ID with a running service is not fenced.
  defineSharedCases(runner)
}

module.exports = { OPTIONS, defineCases }
