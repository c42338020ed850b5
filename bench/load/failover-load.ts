import { once } from 'node:events'
import type { RetryingProducer } from './client.ts'
import type { FailoverJob, Load, LoadResult } from './job.ts'
import { LatencyHistogram } from './latency-histogram.ts'
import { Pacer } from './pacer.ts'
import { batchValues, numberedValue } from './payload.ts'

/** Sends numbered records on a fixed schedule, and finds the longest gap in the acknowledgements. */
export async function openFailoverLoad(
  job: FailoverJob,
  producer: RetryingProducer,
): Promise<Load> {
  const value = batchValues(job.payload)[0]!
  const intervalMs = 1000 / job.rate
  const pacer = await Pacer.create()
  // Record 0 connects the producer before the clock starts.
  const offsets = [await producer.send(numberedValue(value, 0))]

  const run = async (stop: AbortSignal): Promise<LoadResult> => {
    const latency = new LatencyHistogram()
    const failed = Promise.withResolvers<never>()
    const startMs = performance.now()
    const sends: Promise<void>[] = []
    let lastAckMs = startMs
    let longestGapMs = 0
    const send = async (number: number): Promise<void> => {
      offsets[number] = await producer.send(numberedValue(value, number))
      const nowMs = performance.now()
      latency.record(nowMs - (startMs + number * intervalMs))
      longestGapMs = Math.max(longestGapMs, nowMs - lastAckMs)
      lastAckMs = nowMs
    }
    pacer.start(intervalMs, () => {
      const due = stop.aborted ? 0 : Math.floor((performance.now() - startMs) / intervalMs)
      while (sends.length < due) sends.push(send(sends.length + 1).catch(failed.reject))
    })
    await Promise.race([once(stop, 'abort').then(() => Promise.all(sends)), failed.promise])
    return {
      records: sends.length,
      elapsedMs: performance.now() - startMs,
      latency: latency.percentiles(),
      ackedOffsets: [Float64Array.from(offsets)],
      longestGapMs,
    }
  }
  const close = async (): Promise<void> => {
    await pacer.close()
    await producer.close()
  }
  return { run, close }
}
