import { expect, it, vi } from 'vitest'
import type { LoadClient, ProduceListener } from '../../../../bench/load/client.ts'
import { EndToEndLatency } from '../../../../bench/load/end-to-end-latency.ts'
import type { ProduceJob } from '../../../../bench/load/job.ts'
import { ProduceLoad } from '../../../../bench/load/produce-load.ts'

const JOB: ProduceJob = {
  kind: 'produce',
  client: 'raw',
  bootstrapServers: '',
  topic: 'orders',
  payload: { recordBytes: 10, batchBytes: 0, compression: 'none' },
  routes: [{ host: '', port: 0, partitions: [0] }],
  partitions: 1,
  acks: 'all',
  inFlight: 1,
  durationMs: 100,
  partitionsPerRequest: 1,
  maxRequests: Infinity,
  rate: 1000,
  consumers: [],
  measuresEndToEnd: false,
}

it('counts a stall in the latency of every record that was due during it', async ({
  onTestFinished,
}) => {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  let offset = 0
  // The first response arrives at 1000 ms, and the others take no time.
  const producer = (listener: ProduceListener) => {
    const connection = {
      capacity: 1,
      send: (_count: number, startMs: number) => {
        connection.capacity = 0
        setImmediate(() => {
          nowMs = 1000
          offset += 1
          connection.capacity = 1
          listener.onAck(0, offset, startMs, nowMs)
          listener.onCapacity(connection, nowMs)
        })
      },
      flush: () => Promise.resolve(),
      close: () => Promise.resolve(),
    }
    return connection
  }
  const client: LoadClient = {
    producer: (_job, _route, listener) => Promise.resolve(producer(listener)),
    consumer: () => Promise.reject(new Error('unexpected consumer')),
  }
  const load = await ProduceLoad.open(JOB, client)
  onTestFinished(() => load.close())
  const running = load.run(new AbortController().signal)
  nowMs = 1
  const { records, latency } = await running
  expect(records).toBe(100)
  expect(latency?.p50).toBeCloseTo(949, -0.5)
  expect(latency?.max).toBeCloseTo(999, -0.5)
})

it('matches a consumed record with its acknowledgement in either order', () => {
  const latency = new EndToEndLatency(2)
  latency.acknowledged(0, 7, 10)
  latency.consumed(1, 7, 22)
  expect(latency.histogram.percentiles()).toBeNull()
  latency.consumed(0, 7, 11)
  latency.acknowledged(1, 7, 20)
  expect(latency.histogram.percentiles()).toMatchObject({ p50: 1, max: 2 })
})
