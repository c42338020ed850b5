import type { SimNode } from '../../../../src/sim/sim-node.ts'
import type { ApiName } from '../../../../src/wire/request.ts'
import type { ServiceProcess } from '../../../sandbox/service-process.ts'
import { OUTPUT_CHARS } from '../../app/fold-output.ts'

/** One copy of the service, on a machine of its own. */
export interface SimulatedInstance {
  readonly number: number
  readonly port: number
  readonly machine: SimNode
  /** Whether a fault has added it. */
  readonly isExtra: boolean
  current: ProcessIncarnation | null
  startedMs: number
  crashesInARow: number
}

/** One process of an instance. */
export class ProcessIncarnation {
  readonly instance: SimulatedInstance
  readonly process: ServiceProcess
  readonly listening = new Set<number>()
  /** Whether the runner has sent it a signal. */
  isEnding = false
  /** When it last sent a request of each API. */
  readonly sentMs = new Map<ApiName, number>()
  #output = ''

  constructor(
    instance: SimulatedInstance,
    createProcess: (owner: ProcessIncarnation) => ServiceProcess,
  ) {
    this.instance = instance
    this.process = createProcess(this)
  }

  get isRunning(): boolean {
    return this.process.isAlive && !this.isEnding
  }

  hasSentSince(sinceMs: number, ...apis: readonly ApiName[]): boolean {
    return apis.some((api) => (this.sentMs.get(api) ?? -Infinity) >= sinceMs)
  }

  addOutput(text: string): void {
    this.#output += text
    if (this.#output.length > 8 * OUTPUT_CHARS) this.#output = this.#output.slice(-OUTPUT_CHARS)
  }

  /** The end of its output. */
  get output(): string {
    return this.#output.slice(-OUTPUT_CHARS).trim()
  }
}
