// Runs scripts as simulated processes and prints the outcomes as JSON. It is a program of its own
// because `installSandbox` changes the process for good.
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { FileSystem } from '../../../scenarios/sandbox/files/file-system.ts'
import { installSandbox } from '../../../scenarios/sandbox/host.ts'
import { parseNodeCommand } from '../../../scenarios/sandbox/modules/node-command.ts'
import { CompiledService } from '../../../scenarios/sandbox/modules/program.ts'
import { ServiceProcess, type ProcessExit } from '../../../scenarios/sandbox/service-process.ts'
import { SimWorld } from '../../../src/sim/sim-world.ts'

export interface Job {
  readonly file: string
  readonly flags?: readonly string[]
  readonly instances?: number
  /** What the runner does when the service prints. */
  readonly onOutput?: 'kill' | 'terminate' | 'throw' | 'reject'
}

export interface Outcome {
  output: string
  exit?: ProcessExit
  escape?: { need: string; line: number | undefined }
}

const started: WeakRef<ServiceProcess>[] = []

async function run(job: Job, program: CompiledService): Promise<Outcome[]> {
  const world = new SimWorld({ seed: 1 })
  const files = new FileSystem()
  const outcomes = Array.from({ length: job.instances ?? 1 }, (): Outcome => ({ output: '' }))

  const services = outcomes.map((outcome, index) => {
    const service: ServiceProcess = new ServiceProcess({
      program,
      ports: world.node(`service-${index}`).ports,
      env: {},
      pid: 100 + index,
      hostname: 'service',
      files,
      callSites: null,
      canReach: () => true,
      beforeEffect: () => 'proceed',
      onExit: (exit) => (outcome.exit = exit),
      onEscape: (need, site) => (outcome.escape = { need, line: site?.line }),
      onOutput: (output) => {
        outcome.output += output
        if (job.onOutput === 'kill') service.kill()
        if (job.onOutput === 'terminate') service.signal('SIGTERM')
        if (job.onOutput === 'throw') throw new Error('a bug in the runner')
        if (job.onOutput === 'reject') void Promise.reject(new Error('a bug in the runner'))
      },
    })
    started.push(new WeakRef(service))
    service.start()
    return service
  })

  await world.runUntilAsync(() => false, 120_000)
  for (const service of services) service.kill()
  files.dispose()
  return outcomes
}

installSandbox()
const results: Outcome[][][] = []
for (const job of JSON.parse(await text(process.stdin)) as Job[]) {
  const program = new CompiledService(
    parseNodeCommand(['node', ...(job.flags ?? []), job.file], process.cwd(), {}),
  )
  results.push([await run(job, program), await run(job, program)])
}

await setImmediate()
globalThis.gc?.()
const retained = started.filter((service) => service.deref() !== undefined).length
console.log(JSON.stringify({ results, retained }))
