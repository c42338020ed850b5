import { expect, jest, test } from 'bun:test'
import { startCluster } from 'kafkette'

test('a cluster elects a new leader while the timers are fake', async () => {
  const k = await startCluster({ brokers: 3, topics: { orders: {} } })
  jest.useFakeTimers({ now: new Date('2020-01-01') })

  await k.broker(await k.until.leader('orders', 0)).kill()
  await k.produce('orders', ['two books'])
  jest.advanceTimersByTime(3_600_000)
  jest.useRealTimers()

  expect(await k.read('orders')).toMatchObject([{ value: 'two books' }])
  expect((await k.diagnose()).text).toContain('was killed')
  await k.stop()
}, 120_000)
