// Background jobs. Each runs at once, until it ends or would block forever, and then the script goes on.
import { UnsupportedCall } from '../model/program.ts'
import { FAILURE, SUCCESS, type CommandCall, type Output, type ShellCommands } from './command.ts'
import { runOperands } from './process-commands.ts'
import { ResultUse } from './result-use.ts'
import { JOB_VARIABLE } from './rewriter.ts'

/** `$$` */
const OWN_PID = '1'
const FIRST_PID = 100
const TIMED_OUT = 124
const TERMINATED = 143

export class Jobs {
  /** By process ID. Null for a job that never ends, such as a server. */
  readonly #exitCodes = new Map<string, number | null>()
  #depth = 0
  /** The depth of the job whose remaining programs are skipped. */
  #suspendedDepth: number | null = null

  readonly commands: ShellCommands = {
    __job_start: () => this.#start(),
    __job_end: (call) => this.#end(call),
    wait: (call) => this.#wait(call),
    timeout: (call) => this.#timeout(call),
    kill: (call) => this.#kill(call),
    jobs: (call) => this.#list(call),
  }

  get isInJob(): boolean {
    return this.#depth > 0
  }

  get isSuspended(): boolean {
    return this.#suspendedDepth !== null
  }

  /** Skips the rest of the running job. Returns false in the foreground. */
  suspend(): boolean {
    if (this.#depth > 0) this.#suspendedDepth ??= this.#depth
    return this.isSuspended
  }

  #start(): Output {
    this.#depth += 1
    return SUCCESS
  }

  #end({ context }: CommandCall): Output {
    const pid = String(FIRST_PID + this.#exitCodes.size)
    this.#exitCodes.set(pid, this.isSuspended ? null : Number(context.env.get('?')))
    context.env.set(JOB_VARIABLE, pid)

    this.#leave()
    return SUCCESS
  }

  #leave(): void {
    if (this.#suspendedDepth === this.#depth) this.#suspendedDepth = null
    this.#depth -= 1
  }

  /** Only a command that would never end times out. The script's own limits apply to the others. */
  async #timeout(call: CommandCall): Promise<Output> {
    if (call.args[0] === '--preserve-status')
      throw new UnsupportedCall('timeout --preserve-status is not supported')

    const { use } = call.shell.at
    this.#start()
    try {
      const output = await call.shell.coverage.stack.isolate(() => runOperands(call, 1))
      if (!this.isSuspended) return output
      if (use !== ResultUse.OUTPUT) return { exitCode: TIMED_OUT }
      throw new UnsupportedCall('the output of a command that times out is unknown')
    } finally {
      this.#leave()
    }
  }

  #wait({ args, shell }: CommandCall): Output {
    // Jobs run one after another, so their order of exit is unknown. A script with a server only blocks.
    if (args.includes('-n') && ![...this.#exitCodes.values()].includes(null))
      throw new UnsupportedCall('wait -n is not supported')

    const pids = args.filter((arg) => this.#exitCodes.has(arg))
    const exitCodes = pids.map((pid) => this.#exitCodes.get(pid))
    // Without an ID, it may be a child shell that waits only for its own jobs.
    return exitCodes.includes(null) ? shell.idle() : { exitCode: exitCodes.at(-1) ?? 0 }
  }

  /** Traps use `kill $(jobs -p)`. */
  #list({ args }: CommandCall): Output {
    const running = [...this.#exitCodes.keys()].filter((pid) => this.#exitCodes.get(pid) === null)
    if (running.length > 0 && !args.join().includes('p'))
      throw new UnsupportedCall('jobs is supported only with -p')
    return { exitCode: 0, stdout: running.map((pid) => `${pid}\n`).join('') }
  }

  #kill({ args }: CommandCall): Output {
    const running = args.filter((arg) => this.#exitCodes.get(arg) === null)
    if (args[0] === '-0') return running.length > 0 || args.includes(OWN_PID) ? SUCCESS : FAILURE

    if (args.at(-1) === OWN_PID) throw new UnsupportedCall('a script cannot send itself a signal')

    for (const pid of running) this.#exitCodes.set(pid, TERMINATED)
    return SUCCESS
  }
}
