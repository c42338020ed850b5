// The load generator's process. It serves one job after another, so its own code stays warm.
import { messageOf } from '../../src/base/errors.ts'
import { openFailoverLoad } from './failover-load.ts'
import { openFetchLoad } from './fetch-load.ts'
import type { GeneratorRequest, GeneratorResponse, GeneratorResult, Job, Load } from './job.ts'
import { ProduceLoad } from './produce-load.ts'

let load: Load | null = null
let stop = new AbortController()

process.on('disconnect', () => process.exit())
process.on('message', (request: GeneratorRequest) => {
  if (request.type === 'stop') return stop.abort()
  const respond = (response: GeneratorResponse): void => void process.send?.(response)
  handle(request).then(
    (result) => respond({ type: 'done', result }),
    (error: unknown) => respond({ type: 'failed', message: messageOf(error) }),
  )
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
