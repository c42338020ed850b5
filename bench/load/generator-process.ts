// The load generator's process. It serves one job after another, so its own code stays warm.
import { serveCalls } from './child-program.ts'
import { openFailoverLoad } from './failover-load.ts'
import { openFetchLoad } from './fetch-load.ts'
import type { GeneratorRequest, GeneratorResult, Job, Load } from './job.ts'
import { ProduceLoad } from './produce-load.ts'

let load: Load | null = null
let stop = new AbortController()

serveCalls((request: GeneratorRequest) => {
  if (request.type !== 'stop') return handle(request)
  stop.abort()
  return null
})

async function handle(request: GeneratorRequest): Promise<GeneratorResult | undefined> {
  if (request.type === 'run') {
    stop = new AbortController()
    const before = process.cpuUsage()
    const result = await load!.run(stop.signal)
    const { user, system } = process.cpuUsage(before)
    return { ...result, cpuMs: (user + system) / 1000 }
  }
  if (request.type === 'prepare') load = await open(request.job)
  else await load?.close()
  return undefined
}

async function open(job: Job): Promise<Load> {
  const { createClient, createRetryingProducer } = await (job.client === 'raw'
    ? import('./raw-client.ts')
    : import('./kafkajs-client.ts'))
  if (job.kind === 'failover') return openFailoverLoad(job, await createRetryingProducer(job))
  const client = createClient(job.payload)
  return job.kind === 'fetch' ? openFetchLoad(job, client) : ProduceLoad.open(job, client)
}
