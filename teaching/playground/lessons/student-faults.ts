import type { FaultState } from '../../../dashboard/model/index.ts'
import { LESSON_FAULTS, type SandboxAction } from '../../model/sandbox.ts'
import {
  explainFault,
  type FiredFault,
  type SimBackend,
} from '../../../scenarios/simulator/index.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { SandboxFaults } from '../sandbox/sandbox-faults.ts'

type LessonFaultAction = SandboxAction & { readonly kind: (typeof LESSON_FAULTS)[number] }

/** A lesson operates its machines directly, so every fault of its backend is the student's. */
export class StudentFaults {
  readonly #backend: SimBackend
  readonly #faults: SandboxFaults

  constructor(backend: SimBackend) {
    this.#backend = backend
    this.#faults = new SandboxFaults(backend)

    backend.world.afterStep(() => {
      if (backend.fired.length > 0) this.#endSuperseded()
    })
  }

  /** Throws `ConfigError`, and changes nothing, if the action is not possible now. */
  apply(action: SandboxAction): void {
    if (!isLessonFault(action)) {
      throw new ConfigError(`A lesson does not allow the action "${action.kind}"`)
    }

    if (action.kind === 'cut') return this.#faults.cut(action.target, action.from)
    if (action.kind === 'heal') return this.#faults.heal(action.target, action.from)

    if (this.#backend.clients.includes(action.target)) {
      throw new ConfigError(`Only the lesson can ${action.kind} ${action.target}`)
    }
    this.#faults.apply(action.kind, action.target)
  }

  active(): readonly FaultState[] {
    return this.#backend.activeFaults.map((fault) => {
      const text = this.#describe(fault)
      return { id: text, text, hits: null, undo: null }
    })
  }

  /** Includes the faults that have ended, because a leader that they moved does not move back. */
  describeAll(): readonly string[] {
    const active = new Set(this.active().map(({ text }) => text))
    const fired = this.#backend.fired.filter(({ isIdle }) => !isIdle)
    const texts = new Set(fired.map((fault) => this.#describe(fault)))

    return [...texts].map((text) => (active.has(text) ? text : `${text} (ended)`))
  }

  /** The lesson may start or resume a node that the student has killed or paused. */
  #endSuperseded(): void {
    for (const { row, node } of this.#backend.activeFaults) {
      const process = this.#faults.processOf(node)
      const isRestarted = row.kind === 'crash' && process !== 'killed'
      const isResumed = row.kind === 'pause' && process !== 'paused'
      if (isRestarted || isResumed) this.#backend.undo(row)
    }
  }

  #describe(fault: FiredFault): string {
    const { cluster } = this.#backend

    return explainFault(fault, (machine) => {
      if (!cluster.has(machine)) return `client ${machine}`
      const { isBroker, nodeId } = cluster.planned(machine)
      return `${isBroker ? 'broker' : 'controller'} ${nodeId}`
    })
  }
}

function isLessonFault(action: SandboxAction): action is LessonFaultAction {
  return LESSON_FAULTS.some((kind) => kind === action.kind)
}
