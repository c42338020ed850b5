import { setTimeout as sleep } from 'node:timers/promises'
import type { LoadClient, ConsumerConnection, FetchListener } from './client.ts'
import type { FetchJob, Load } from './job.ts'
import { LatencyHistogram } from './latency-histogram.ts'

/** Rereads a topic for the job's duration, and counts the records of complete batches. */
export async function openFetchLoad(job: FetchJob, client: LoadClient): Promise<Load> {
  const latency = new LatencyHistogram()
  const failed = Promise.withResolvers<never>()
  failed.promise.catch(() => undefined)
  let records = 0
  let isRunning = false
  const listener: FetchListener = {
    onRecords: (_partition, _baseOffset, count) => {
      records += count
    },
    onResponse: (latencyMs) => {
      if (isRunning) latency.record(latencyMs)
    },
    onError: failed.reject,
  }
  const consumers: ConsumerConnection[] = []
  for (const route of job.routes) consumers.push(await client.consumer(job, route, listener))
  return {
    run: async () => {
      const startMs = performance.now()
      isRunning = true
      for (const consumer of consumers) consumer.start()
      await Promise.race([sleep(job.durationMs), failed.promise])
      return { records, elapsedMs: performance.now() - startMs, latency: latency.percentiles() }
    },
    close: async () => {
      await Promise.all(consumers.map((consumer) => consumer.close()))
    },
  }
}
