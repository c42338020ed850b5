import { programUrl } from '../../src/real/program-url.ts'
import { ChildProgram } from './child-program.ts'
import type { GeneratorRequest, GeneratorResult, Job } from './job.ts'

const PROGRAM = programUrl('generator-process', import.meta.url)

/** Controls the load generator's process. */
export class Generator extends ChildProgram<GeneratorRequest, GeneratorResult | undefined> {
  constructor(signal: AbortSignal) {
    super('the load generator', PROGRAM, signal)
  }

  /** Opens the job's connections. */
  async prepare(job: Job): Promise<void> {
    await this.call({ type: 'prepare', job })
  }

  async run(): Promise<GeneratorResult> {
    return (await this.call({ type: 'run' }))!
  }

  /** Ends a failover job, whose run then waits for the outstanding acknowledgements. */
  stop(): void {
    this.notify({ type: 'stop' })
  }

  /** Closes the job's connections. */
  async close(): Promise<void> {
    await this.call({ type: 'close' })
  }
}
