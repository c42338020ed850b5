import { KafketteError } from '../../../../src/base/errors.ts'
import type { SimNode } from '../../../../src/sim/sim-node.ts'
import type { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import type { FileSystem } from '../../../sandbox/files/file-system.ts'
import type { Program } from '../../../sandbox/modules/program.ts'
import { ServiceProcess } from '../../../sandbox/service-process.ts'
import type { Driver } from './driver.ts'
import { formatSite, type EffectLog } from './effect-log.ts'
import type { ServiceNetwork } from './service-network.ts'
import type { ApiName } from '../../../../src/wire/request.ts'

const OUTPUT_CHARS = 2000

/** One copy of the service, on a machine of its own. */
export interface SimulatedInstance {
  readonly number: number
  readonly port: number
  readonly machine: SimNode
  /** Whether a fault has added it. */
  readonly isExtra: boolean
  current: Incarnation | null
  startedMs: number
  crashesInARow: number
}

/** What the processes of a run share. */
export interface Surroundings {
  readonly driver: Driver
  readonly program: Program
  readonly files: FileSystem
  readonly network: ServiceNetwork
  readonly effects: EffectLog
  readonly callSites: CallSites | null
  readonly onOutput: ((text: string) => void) | undefined
}

export interface Launch {
  readonly instance: SimulatedInstance
  readonly pid: number
  readonly env: Record<string, string>
  /** `how` is such as "exited with code 1". */
  readonly onExit: (how: string) => void
}

/** One process of an instance. */
export class Incarnation {
  readonly instance: SimulatedInstance
  readonly process: ServiceProcess
  readonly listening = new Set<number>()
  /** Whether the runner has sent it a signal. */
  isEnding = false
  /** When it last sent a request of each API. */
  readonly sentMs = new Map<ApiName, number>()
  #output = ''

  constructor(surroundings: Surroundings, { instance, pid, env, onExit }: Launch) {
    const { driver, program, files, network, effects, callSites, onOutput } = surroundings
    const { ports, name } = instance.machine
    this.instance = instance

    this.process = new ServiceProcess({
      program,
      files,
      callSites,
      env,
      pid,
      hostname: name,
      ports: {
        ...ports,
        network: network.mount(this, ports),
      },
      canReach: (address) => network.canReach(this, address),
      beforeEffect: ({ data, ...effect }) =>
        effects.add(this, { effect, data }).fate.kind === 'fail' ? 'error' : 'proceed',
      onOutput: (text) => {
        this.#output += text
        if (this.#output.length > 8 * OUTPUT_CHARS) this.#output = this.#output.slice(-OUTPUT_CHARS)
        onOutput?.(text)
      },
      onExit: ({ code, signal }) =>
        onExit(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
      onEscape: (need, site) => {
        const subject = site === null ? 'the service' : formatSite(site, program.command.cwd)
        const text = `${subject} needs ${need}. The simulator cannot provide that; run the service in real time, without --simulate`
        driver.clock.abort(new KafketteError('APPLICATION', text))
      },
    })
  }

  get isRunning(): boolean {
    return this.process.isAlive && !this.isEnding
  }

  hasSentSince(sinceMs: number, ...apis: readonly ApiName[]): boolean {
    return apis.some((api) => (this.sentMs.get(api) ?? -Infinity) >= sinceMs)
  }

  /** The end of its output. */
  get output(): string {
    return this.#output.slice(-OUTPUT_CHARS).trim()
  }
}
