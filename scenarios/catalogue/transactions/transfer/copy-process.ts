import { fileURLToPath } from 'node:url'
import { LaunchedProcess } from '../../../../fixture/launch/process/launched-process.ts'
import { programUrl } from '../../../../src/real/program-url.ts'

const MAIN = fileURLToPath(programUrl('copy-main', import.meta.url))

export interface CopyTask {
  readonly bootstrapServers: string
  /** Also used as the ID of the group that stores the offsets. */
  readonly transactionalId: string
  readonly partitions: readonly number[]
  readonly from: string
  readonly into: string
}

/** A copier process that is restarted whenever it exits, until it is stopped. */
export class CopyProcess {
  readonly task: CopyTask
  readonly #onExit: (stderr: string) => void
  #child: LaunchedProcess
  #isStopped = false

  /** `onExit` is called when the copier exits without being killed. */
  constructor(task: CopyTask, onExit: (stderr: string) => void) {
    this.task = task
    this.#onExit = onExit
    this.#child = this.#start()
  }

  get pid(): number {
    return this.#child.pid
  }

  /** Sends SIGKILL. A replacement starts immediately. */
  kill(): void {
    this.#child.kill()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#child.stop('SIGKILL')
  }

  #start(): LaunchedProcess {
    const child = new LaunchedProcess([process.execPath, MAIN, JSON.stringify(this.task)])
    void child.exited.then(({ code, stderr }) => {
      if (this.#isStopped) return
      if (code !== null) this.#onExit(stderr.trim())
      this.#child = this.#start()
    })
    return child
  }
}
