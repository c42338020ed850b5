// Tests that fail on purpose, for test/package/support/diagnosed-tests.ts. In a test named
// "fails-X", the broker rejects a record for the topic "topic-X", which the diagnosis must name.
const assert = require('node:assert/strict')
const { Kafka, logLevel, Partitioners } = require('kafkajs')

async function sendTooLarge({ bootstrapServers }, name) {
  const kafka = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING })
  const topic = `topic-${name}`
  const admin = kafka.admin()
  const configEntries = [{ name: 'max.message.bytes', value: '100' }]
  await admin.createTopics({ topics: [{ topic, configEntries }] })

  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  await assert.rejects(producer.send({ topic, messages: [{ value: 'x'.repeat(500) }] }))
  await producer.disconnect()

  assert.equal((await admin.fetchTopicOffsets(topic))[0].high, '0')
  await admin.disconnect()
}

async function fail(k, name) {
  await sendTooLarge(k, name)
  assert.deepEqual(['actual'], ['expected'])
}

async function failOnOwnCluster(startCluster, name) {
  const k = await startCluster()
  await fail(k, name).finally(() => k.stop())
}

/** The cases that are the same in every runner. They use no adapter. */
function defineCases(runner, startCluster) {
  const { describe, test, beforeAll, afterAll, beforeEach, afterEach } = runner

  test('fails-first', () => failOnOwnCluster(startCluster, 'first'))
  test('silent-after-stop', () => assert.fail('unrelated'))

  describe('a cluster for a suite', () => {
    let k
    beforeAll(async () => {
      k = await startCluster()
    })
    afterAll(() => k.stop())

    test('passes-despite-rejection', () => sendTooLarge(k, 'passing'))
    test('fails-read', async () => {
      await sendTooLarge(k, 'read')
      await k.read('topic-read', { count: 1, timeoutMs: 100 })
    })
    test('fails-assertion', () => fail(k, 'assertion'))
    test('fails-second-cluster', () => failOnOwnCluster(startCluster, 'second-cluster'))
    runner.failing('passes-as-expected', () => fail(k, 'expected'))
    test.skip('passes-skipped', () => fail(k, 'skipped'))

    describe('timeout', () => {
      beforeEach(() => sendTooLarge(k, 'timeout'))
      runner.withTimeout('fails-timeout', () => k.until.assigned('nobody').catch(() => {}), 20)
    })

    describe('fake timers', () => {
      afterEach(() => void runner.useRealTimers())
      test('fails-fake-timers', () => fail(k, 'fake-timers').finally(runner.useFakeTimers))
    })

    describe('reset', () => {
      afterEach(() => k.reset())
      test('fails-before-reset', () => fail(k, 'before-reset'))
    })

    for (const [name, hook] of [
      ['before-each', beforeEach],
      ['after-each', afterEach],
    ]) {
      describe('hook', () => {
        hook(() => fail(k, name))
        test(`fails-${name}`, () => {})
      })
    }

    describe('fails-before-all', () => {
      beforeAll(() => fail(k, 'before-all'))
      test('fails-before-all', () => {})
    })
  })

  describe('a cluster that an earlier test started', () => {
    let k
    afterAll(() => k.stop())

    test('passes-starting', async () => {
      k = await startCluster()
    })
    test('silent-while-running', () => assert.fail('unrelated'))
    test('fails-inherited', () => fail(k, 'inherited'))
  })
}

/** `test` passes the adapter's cluster to its function. */
function defineAdapterCases(test) {
  test('fails-adapter', (k) => fail(k, 'adapter'))
  test('fails-unfired', async (k) => {
    await sendTooLarge(k, 'unfired')
    k.fault({ api: 'Fetch', error: 'NOT_LEADER_OR_FOLLOWER' })
  })
  test('passes-adapter', (k) => sendTooLarge(k, 'passing'))
}

/** `test` retries once. */
function defineRetryCases(test, startCluster) {
  const failing = ['earlier-attempt', 'retried']
  test('fails-retried', () => failOnOwnCluster(startCluster, failing.shift()))

  const flaky = ['flaky']
  test('passes-retried', async () => {
    if (flaky.length > 0) await failOnOwnCluster(startCluster, flaky.shift())
  })
}

module.exports = {
  defineAdapterCases,
  defineCases,
  defineRetryCases,
  fail,
  failOnOwnCluster,
  sendTooLarge,
}
