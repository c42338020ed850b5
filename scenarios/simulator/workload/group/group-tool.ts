import { Admin } from '../../../../src/client/index.ts'
import { bootstrapServers } from '../client-link.ts'
import { jitter, type Incarnation, type IncarnationContext } from '../workload-actor.ts'

const REQUEST_TIMEOUT_MS = 2000

export interface GroupTool {
  readonly admin: Admin
  readonly context: IncarnationContext
  /** True once the client has crashed. Nothing may be recorded after that. */
  readonly isGone: () => boolean
}

/**
 * Calls `act` periodically with an admin client, like Kafka's consumer group tools. `act` must
 * record failures in the history instead of throwing. It runs `lastRounds` more times after `stop`.
 */
export class GroupToolIncarnation implements Incarnation {
  readonly #tool: GroupTool
  readonly #everyMs: number
  readonly #act: (tool: GroupTool) => Promise<void>
  #lastRounds: number
  #isBusy = false
  #isStopped = false
  #isGone = false

  constructor(
    everyMs: number,
    context: IncarnationContext,
    act: (tool: GroupTool) => Promise<void>,
    lastRounds = 0,
  ) {
    this.#lastRounds = lastRounds
    this.#everyMs = everyMs
    this.#act = act
    const properties = {
      'bootstrap.servers': bootstrapServers(context.bootstrap),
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
    const isWorking = this.#isBusy || (this.#isStopped && !this.#isOver)
    return isWorking && !this.#isGone ? `${process} waits for a response` : null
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
    const delayMs = jitter(random, this.#everyMs)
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

export async function valueOrError<T>(promise: Promise<T>): Promise<T | Error> {
  try {
    return await promise
  } catch (error) {
    if (error instanceof Error) return error
    throw error
  }
}
