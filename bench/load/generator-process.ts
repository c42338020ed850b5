// The load generator's process. It serves one job after another, so its own code stays warm.
import { serveCalls } from '../../src/real/child-calls.ts'
import { openFailoverLoad } from './failover-load.ts'
import { openFetchLoad } from './fetch-load.ts'
import type { GeneratorResult, Job, Load } from './job.ts'
import { ProduceLoad } from './produce-load.ts'

let load: Load | null = null
let stop = new AbortController()

export type GeneratorCalls = typeof calls

const calls = {
  /** Opens the job's connections. */
  async prepare(job: Job): Promise<void> {
    load = await open(job)
  },

  async run(): Promise<GeneratorResult> {
    stop = new AbortController()
    const before = process.cpuUsage()
    const result = await load!.run(stop.signal)
    const { user, system } = process.cpuUsage(before)
    return { ...result, cpuMs: (user + system) / 1000 }
  },

  /** Ends a failover job, whose run then waits for the outstanding acknowledgements. */
  stop: () => stop.abort(),
  /** Closes the job's connections. */
  close: () => load?.close(),
}

serveCalls(calls)

async function open(job: Job): Promise<Load> {
  const { createClient, createRetryingProducer } = await (job.client === 'raw'
    ? import('./raw-client.ts')
    : import('./kafkajs-client.ts'))
  if (job.kind === 'failover') return openFailoverLoad(job, await createRetryingProducer(job))
  const client = createClient(job.payload)
  return job.kind === 'fetch' ? openFetchLoad(job, client) : ProduceLoad.open(job, client)
}
