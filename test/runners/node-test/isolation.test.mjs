import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { useCluster } from 'kafkette/node-test'

const k = await useCluster({ topics: { orders: {} } })
const values = async (topic) => (await k.read(topic)).map(({ value }) => value)

async function startsEmpty() {
  await k.produce('orders', ['a lamp'])
  assert.deepEqual(await values('orders'), ['a lamp'])
}

test('shares records and faults with its subtests', async (t) => {
  k.fault({ api: 'Heartbeat', delayMs: 1 })
  await t.test('one writes', startsEmpty)
  await t.test('one reads', async () => assert.deepEqual(await values('orders'), ['a lamp']))
  assert.throws(() => k.endFaults(), /Heartbeat/)
})

test('skips itself, so that Node 22 runs no afterEach', async (t) => {
  await startsEmpty()
  t.skip()
})

test('works under mock timers', async (t) => {
  t.mock.timers.enable()
  await startsEmpty()
})

async function writesDuringCleanup() {
  await k.produce('orders', ['from the cleanup'])
  assert.deepEqual(await values('orders'), ['a lamp', 'from the cleanup'])
}

test('keeps its records for its cleanup', async (t) => {
  t.after(writesDuringCleanup)
  await startsEmpty()
})

describe('a suite with a cleanup', () => {
  after(writesDuringCleanup)
  test('starts empty', startsEmpty)
})

describe('a suite', () => {
  before(() => k.produce('orders', ['from the hook']))
  after(async () => assert.deepEqual(await values('orders'), ['a lamp']))
  test('keeps what its hook wrote for the first test', async () => {
    assert.deepEqual(await values('orders'), ['from the hook'])
  })
  describe('with a nested suite', () => {
    test('starts empty', startsEmpty)
  })
})

describe('concurrent tests', { concurrency: 2 }, () => {
  for (const count of [9, 1, 2]) {
    test(`keep their ${count} records`, async () => {
      const topic = await k.topic({ records: Array.from({ length: count }, () => 'a chair') })
      for (let read = 0; read < count; read += 1) assert.equal((await k.read(topic)).length, count)
      await k.produce('orders', ['left behind'])
    })
  }
})

test('starts empty after concurrent tests', startsEmpty)
