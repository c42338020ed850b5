import { createRequire } from 'node:module'
import { clusterTest } from 'kafkette/vitest'
import { beforeAll, expect } from 'vitest'

const { version } = createRequire(import.meta.url)('vitest/package.json')
const hasFileScope = !version.startsWith('3.0')

const events = []
const onEvent = ({ kind }) => events.push(kind)
const unusedEvents = []
clusterTest({ onEvent: ({ kind }) => unusedEvents.push(kind) })

let starts = 0
const test = clusterTest({ onEvent, topics: { orders: {} } }).extend({
  service: [
    async ({ cluster }, use) => {
      starts += 1
      await use({ order: (value) => cluster.produce('orders', [value]) })
    },
    { scope: 'file', auto: false },
  ],
})

let beforeTests
beforeAll(() => {
  beforeTests = { hasStarted: events.length > 0, address: process.env.KAFKA_BOOTSTRAP_SERVERS }
})

test('has started the cluster, and set its address', ({ k }) => {
  expect(beforeTests).toEqual({ hasStarted: true, address: k.bootstrapServers })
})

test('keeps a variable that the user has set', () => {
  expect(process.env.KAFKA_BROKERS).toBe('own')
})

test('starts no cluster that has no tests', () => {
  expect(unusedEvents).toEqual([])
})

for (const value of ['a', 'b']) {
  test.runIf(hasFileScope)(`resets for a test without k (${value})`, async ({ service }) => {
    expect(await service.order(value)).toMatchObject([{ offset: 0 }])
    expect(starts).toBe(1)
  })
}
