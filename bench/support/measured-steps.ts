import type { LocalCluster } from '../../fixture/launch/index.ts'
import { rounded } from './figures.ts'
import { untilServed, type MeasuredTopic } from './measured-server.ts'
import { cpuMs } from './process-figures.ts'
import { showProgress } from './progress.ts'
import type { StallProbe } from './stall-probe.ts'

/**
 * Records, for each step of a benchmark, the elapsed time, the longest stall and the broker's CPU
 * time, which is more reliable on a busy machine.
 */
export class MeasuredSteps {
  readonly figures: Record<string, number> = {}
  readonly #label: string
  readonly #server: LocalCluster
  readonly #probe: StallProbe

  constructor(label: string, server: LocalCluster, probe: StallProbe) {
    this.#label = label
    this.#server = server
    this.#probe = probe
  }

  /** Measures a step on a running node. Returns the elapsed seconds. */
  run(name: string, action: () => Promise<unknown>): Promise<number> {
    const { bootstrapServers, controllers } = this.#server
    return this.#measure(name, [bootstrapServers, controllers], action)
  }

  /** Only the controller listener is probed, because a starting broker holds client requests. */
  async start(name: string, topics: readonly MeasuredTopic[]): Promise<void> {
    await this.#measure(name, [this.#server.controllers], () => {
      this.#server.launch()
      return untilServed(this.#server, topics)
    })
  }

  async #measure(
    name: string,
    listeners: readonly string[],
    action: () => Promise<unknown>,
  ): Promise<number> {
    showProgress(`${this.#label}: ${name}`)
    const fromCpuMs = cpuMs(this.#server.process().pid)
    let seconds = 0
    const stallMs = await this.#probe.during(listeners, async () => {
      const fromMs = performance.now()
      await action()
      seconds = (performance.now() - fromMs) / 1000
    })
    const usedMs = cpuMs(this.#server.process().pid) - (Number.isNaN(fromCpuMs) ? 0 : fromCpuMs)
    this.figures[`${name}, s`] = rounded(seconds)
    if (!Number.isNaN(usedMs)) this.figures[`${name}, CPU s`] = rounded(usedMs / 1000)
    if (!Number.isNaN(stallMs)) this.figures[`${name}, longest stall ms`] = stallMs
    return seconds
  }
}
