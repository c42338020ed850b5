import { existsSync } from 'node:fs'
import type { Cluster } from '../../../fixture/index.ts'
import { findGroupMembers } from '../../../src/real/linux-processes.ts'
import { signalProcess } from '../../../src/real/process-tree.ts'
import { clearTimeout, setImmediate, setTimeout } from '../../../src/real/system-timers.ts'
import { within } from '../../../src/real/until.ts'
import { AppProcess, directoryOf } from '../app/app-process.ts'
import { formatMs } from '../format-ms.ts'
import type { RunContext } from '../scenario.ts'
import type { HookCommand } from './external-types.ts'
import { hookError, type LineParser } from './hook-output.ts'

/** How long a command's background processes may keep its output open after it has exited. */
const LINGER_MS = 1000
const SHOWN_CHARS = 2000
const SHOWN_LINES = 30

export interface HookContext extends CommandContext {
  readonly cluster: () => Cluster
  readonly run: () => RunContext
}

export interface CommandContext {
  /** Commands get these variables in addition to `process.env` and their own. */
  readonly env: Readonly<Record<string, string>>
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

/** Rejects unless the command exits with 0 in time. */
export async function runSetupCommand(
  command: HookCommand,
  context: CommandContext,
): Promise<void> {
  await new HookProcess('the setup command', command, context).finish()
}

/** A hook's command, whose standard output goes to `parser` if there is one. */
export class HookProcess extends AppProcess {
  /** Rejects for invalid output, for which the command is killed, or an exit code other than 0. */
  readonly completed: Promise<void>
  readonly #name: string
  readonly #context: CommandContext
  readonly #parser: LineParser | undefined
  #failure: unknown = null

  constructor(name: string, command: HookCommand, context: CommandContext, parser?: LineParser) {
    context.signal.throwIfAborted()
    const directory = directoryOf(command.cwd) ?? '.'
    // Node would report that the program is missing.
    if (!existsSync(directory)) throw hookError(`the cwd of ${name} does not exist: ${directory}`)
    super(command, context.env, name)
    this.#name = name
    this.#context = context
    this.#parser = parser
    if (parser !== undefined) {
      this.child.stdout.setEncoding('latin1').on('data', (chunk: string) => {
        try {
          if (this.#failure === null) parser.push(chunk)
        } catch (error) {
          this.#fail(error)
        }
      })
    }
    this.child.once('exit', () => {
      // The immediate lets the event loop read pending output first.
      const timer = setTimeout(() => setImmediate(() => this.#killLingering()), LINGER_MS)
      void this.exited.then(() => clearTimeout(timer))
    })
    this.completed = this.#complete()
    this.completed.catch(() => undefined)
  }

  /** Closes the input and waits for the exit. The command has ended when this settles. */
  async finish(): Promise<void> {
    const { timeoutMs } = this.#context
    this.child.stdin.end()
    try {
      if ((await within(this.#context, this.exited)) === undefined) {
        this.#fail(this.error(`did not exit within ${formatMs(timeoutMs)}`))
      }
    } finally {
      await this.stop('SIGKILL')
    }
    await this.completed
  }

  /** Also kills descendants that have left the group, as a child of `timeout` does. */
  override kill(signal?: NodeJS.Signals): void {
    const { pid } = this.child
    const members = pid === undefined || this.isClosed ? [] : findGroupMembers([pid])
    super.kill(signal)
    for (const member of members) signalProcess(member.pid, signal ?? 'SIGKILL')
  }

  /** Adds the end of the command's diagnostic output. */
  error(problem: string): Error {
    const lines = (this.#parser === undefined ? this.output : this.stderr).trim().split('\n')
    const output = lines.slice(-SHOWN_LINES).join('\n').slice(-SHOWN_CHARS)
    return hookError(`${this.#name} ${problem}${output === '' ? '' : `: ${output}`}`)
  }

  async #complete(): Promise<void> {
    const { code, signal } = await this.exited
    if (this.#failure !== null) throw this.#failure
    if (signal !== null) throw this.error(`was killed by ${signal}`)
    if (code === null) throw this.error('could not be started')
    if (code !== 0) throw this.error(`exited with code ${code}`)
    this.#parser?.end()
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    this.kill()
  }

  /** Output that has not ended may be incomplete, and the missing IDs would be reported as lost. */
  #killLingering(): void {
    const { stdout, exitCode } = this.child
    if (this.#parser === undefined || stdout.readableEnded || exitCode !== 0) this.kill()
    else this.#fail(this.error('exited, but a background process kept its standard output open'))
  }
}
