import type { SandboxAction, SandboxState } from '../../../teaching/model/sandbox.ts'
import type { Activity } from '../../../teaching/playground/activity.ts'
import type { SimWorld } from '../../../src/sim/sim-world.ts'
import type { TimedActions } from './challenge-solutions.ts'

/** Runs a sandbox or a challenge without building frames. */
export class SandboxDriver<Driven extends Activity = Activity> {
  readonly activity: Driven
  readonly world: SimWorld

  private constructor(activity: Driven) {
    this.activity = activity
    this.world = activity.stage.backend.world
  }

  static async start<Driven extends Activity>(activity: Driven): Promise<SandboxDriver<Driven>> {
    const driver = new SandboxDriver(activity)
    const isReady = driver.world.runUntil(() => activity.phase === 'running', 30_000)
    if (!isReady) throw new Error('The sandbox did not become ready')
    return driver
  }

  get state(): SandboxState {
    return this.activity.state().sandbox!
  }

  act(...actions: readonly SandboxAction[]): void {
    for (const action of actions) this.activity.apply(action)
  }

  async run(ms: number): Promise<void> {
    await this.world.runUntilAsync(() => false, ms, { settles: 'marked' })
  }

  async play(actions: TimedActions): Promise<void> {
    for (const [afterMs, action] of actions) {
      await this.run(afterMs)
      this.act(action)
    }
  }

  /** Throws, with the state, unless the condition holds within the limit. */
  async until(condition: (state: SandboxState) => boolean, limitMs = 30_000): Promise<void> {
    for (let waitedMs = 0; !condition(this.state); waitedMs += 100) {
      if (waitedMs >= limitMs) {
        throw new Error(`Timed out on ${String(condition)}: ${JSON.stringify(this.state)}`)
      }
      await this.run(100)
    }
  }
}
