import { Admin } from '../../../src/client/index.ts'
import type { Life, LifeContext } from '../workload-actor.ts'

const REQUEST_TIMEOUT_MS = 2000

/** What one round is given. */
export interface GroupTool {
  readonly admin: Admin
  readonly context: LifeContext
  /** The client crashed meanwhile: nothing is noted any more. */
  readonly isGone: () => boolean
}

/**
 * A client that does one thing after the other with the admin client, as the command-line tools for groups do. `act` is
 * one round; what fails there goes into the history, nothing is thrown. Told to stop, it makes `lastRounds` more.
 */
export class GroupToolLife implements Life {
  readonly #tool: GroupTool
  readonly #everyMs: number
  readonly #act: (tool: GroupTool) => Promise<void>
  #lastRounds: number
  #isBusy = false
  #isStopped = false
  #isGone = false

  constructor(
    everyMs: number,
    context: LifeContext,
    act: (tool: GroupTool) => Promise<void>,
    lastRounds = 0,
  ) {
    this.#lastRounds = lastRounds
    this.#everyMs = everyMs
    this.#act = act
    const servers = context.bootstrap.map(({ host, port }) =>
      host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
    )
    const properties = {
      'bootstrap.servers': servers.join(','),
      'client.id': context.process,
      'request.timeout.ms': `${REQUEST_TIMEOUT_MS}`,
      'default.api.timeout.ms': `${REQUEST_TIMEOUT_MS}`,
    }
    const admin = new Admin(properties, context.ports)
    this.#tool = { admin, context, isGone: () => this.#isGone }
    this.#wait()
  }

  stop(): void {
    this.#isStopped = true
    if (!this.#isBusy && this.#isOver) void this.#tool.admin.close()
  }

  pending(): string | null {
    const { process } = this.#tool.context
    const isAtWork = this.#isBusy || (this.#isStopped && !this.#isOver)
    return isAtWork && !this.#isGone ? `${process} waits for an answer` : null
  }

  abandon(): void {
    this.#isGone = true
    this.stop()
  }

  get #isOver(): boolean {
    return this.#isGone || (this.#isStopped && this.#lastRounds === 0)
  }

  #wait(): void {
    const { random, ports } = this.#tool.context
    const delayMs = (this.#everyMs * (500 + random.below(1001))) / 1000
    ports.clock.after(delayMs, 'chaos.group-tool.next', () => {
      void this.#round()
    })
  }

  async #round(): Promise<void> {
    if (this.#isOver) return
    if (this.#isStopped) this.#lastRounds -= 1
    this.#isBusy = true
    await this.#act(this.#tool)
    this.#isBusy = false
    if (this.#isOver) await this.#tool.admin.close()
    else this.#wait()
  }
}

/** The value, or the error that came instead. */
export async function valueOrError<T>(answer: Promise<T>): Promise<T | Error> {
  try {
    return await answer
  } catch (error) {
    if (error instanceof Error) return error
    throw error
  }
}
