import type { Cluster } from 'kafkette'
import { clusterTest } from 'kafkette/vitest'
import { afterEach, describe, expect, vi } from 'vitest'

const test = clusterTest({ brokers: 3, topics: { orders: {} } })
const otherTest = clusterTest({ topics: { payments: {} } })
const clusterIds = new Set<string>()

afterEach(() => void vi.useRealTimers())

async function startsEmpty({ k }: { k: Cluster }): Promise<void> {
  expect(clusterIds.add(k.clusterId).size).toBe(1)
  await k.produce('orders', ['a lamp'])
  expect(await k.read('orders')).toHaveLength(1)
}

test('works under fake timers without using them', async ({ k }) => {
  vi.useFakeTimers({ now: 0 })
  await startsEmpty({ k })
  expect(vi.getTimerCount()).toBe(0)
})

describe('a suite', () => {
  test('starts empty', startsEmpty)
  describe('with a nested suite', () => {
    test('starts empty', startsEmpty)
  })
})

describe('concurrent tests', () => {
  let finishFast: () => void
  const fastFinished = new Promise<void>((resolve) => (finishFast = resolve))

  test.concurrent('keep their records and faults when another test ends', async ({ k }) => {
    k.fault({ api: 'Heartbeat', delayMs: 1 })
    await startsEmpty({ k })
    await fastFinished
    expect(await k.read('orders')).toHaveLength(1)
    expect(() => k.endFaults()).toThrow('Heartbeat')
  })

  test.concurrent('create their own topics', async ({ k, onTestFinished }) => {
    onTestFinished(finishFast)
    expect(await k.read(await k.topic({ records: ['a chair'] }))).toHaveLength(1)
  })
})

test('starts empty after concurrent tests', startsEmpty)

otherTest('gets a separate cluster from a second clusterTest', async ({ k }) => {
  expect(await k.admin.listTopics()).toMatchObject([{ name: 'payments' }])
})

test('has typed matchers', async ({ k }) => {
  await expect(k).not.toHaveReceived({ api: 'Produce' })
  // @ts-expect-error -- the filter has no such option
  await expect(expect(k).toHaveReceived({ topics: 'orders' })).rejects.toThrow('did you mean')
})
