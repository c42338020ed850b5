// The state machine of a container.
//
//   created     It has never started.
//   launching   Its command is running, and may still launch a server.
//   starting    Its server is not ready yet.
//   running     Its server is ready, or its command blocks without one.
//   paused      Its servers are suspended.
//   stopping    Its servers are shutting down.
//   restarting  It has exited, and will start again.
//   exited      It starts again only if a client asks.
import { assert } from '../../src/base/assert.ts'

const TRANSITIONS = {
  created: ['launching'],
  // A start that fails returns to the earlier state.
  launching: ['starting', 'running', 'paused', 'stopping', 'created', 'exited'],
  starting: ['running', 'stopping'],
  // A ZooKeeper container starts its controller when the first broker joins.
  running: ['starting', 'paused', 'stopping'],
  paused: ['launching', 'running', 'stopping'],
  stopping: ['restarting', 'exited'],
  restarting: ['launching', 'exited'],
  exited: ['launching'],
} as const

export type ContainerState = keyof typeof TRANSITIONS

/** The states that the Docker API knows. */
export type ContainerStatus = Exclude<ContainerState, 'launching' | 'starting' | 'stopping'>

export class ContainerLifecycle {
  #state: ContainerState = 'created'
  #change = Promise.withResolvers<void>()

  get state(): ContainerState {
    return this.#state
  }

  get status(): ContainerStatus {
    const state = this.#state
    return state === 'launching' || state === 'starting' || state === 'stopping' ? 'running' : state
  }

  enter(next: ContainerState): void {
    const allowed: readonly ContainerState[] = TRANSITIONS[this.#state]
    assert(allowed.includes(next), `A container cannot go from ${this.#state} to ${next}`)

    this.#state = next
    this.#change.resolve()
    this.#change = Promise.withResolvers()
  }

  /** Resolves once the state is none of these. */
  async leaves(...states: readonly ContainerState[]): Promise<void> {
    await this.until(() => !states.includes(this.#state))
  }

  /** Tests the condition now and after each transition. */
  async until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await this.#change.promise
  }
}
