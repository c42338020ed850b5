import { Generations } from '../../../failures/history/journal/index.ts'
import { assert, present } from '../../../src/base/assert.ts'
import type { FaultReport } from '../report.ts'
import type { EvidenceEntry } from './evidence.ts'
import {
  reportOf,
  type FaultOutcome,
  type FaultRecord,
  type NumberedFault,
} from './fault-record.ts'
import { NO_CONTENTS, type Contents, type History } from './history.ts'
import { NEXT_STATES, type RunState } from './run-state.ts'

type Untimed<Entry> = Entry extends unknown ? Omit<Entry, 'atMs'> : never

export class Recorder implements History {
  readonly events: EvidenceEntry[] = []
  readonly faults: readonly (NumberedFault & { outcome: FaultOutcome })[]
  /** The faults as `RunContext` has them. A hook may keep these objects, so they change in place. */
  readonly reports: readonly FaultReport[]
  readonly generations = new Generations()
  contents: Contents = NO_CONTENTS
  readonly #clock: { nowMs(): number }
  #state: RunState = 'starting'

  constructor(clock: { nowMs(): number }, faults: readonly NumberedFault[]) {
    const numbers = new Set(faults.map(({ number }) => number))
    assert(numbers.size === faults.length, 'Each fault has its own number')

    this.#clock = clock
    this.faults = faults.map((each) => ({ ...each, outcome: { state: 'pending' } }))
    this.reports = this.faults.map(reportOf)
  }

  add(entry: Untimed<EvidenceEntry>): void {
    const timed = { ...entry, atMs: this.#clock.nowMs() }
    assert(
      timed.kind !== 'reading' || timed.inputs === this.contents.inputs.length,
      'A reading summarizes the current contents',
    )

    this.events.push(timed)
    if (timed.kind === 'destruction') this.generations.add(timed)
  }

  enter(state: RunState): void {
    assert(NEXT_STATES[this.#state].includes(state), `a run went from ${this.#state} to ${state}`)
    this.#state = state
    this.add({ kind: 'state', state })
  }

  /** Returns a copy that later events do not change. */
  end(): History {
    this.enter('ended')
    const faults = this.faults.map((each) => ({ ...each }))
    return { events: [...this.events], faults, contents: this.contents }
  }

  setOutcome(record: FaultRecord, outcome: FaultOutcome): void {
    const before = record.outcome
    assert(outcome.state !== 'pending', 'A fault never becomes pending again')
    assert(
      before.state !== 'fired' || outcome.state !== 'fired' || outcome.firedMs === before.firedMs,
      'A fault that fires again keeps the time at which it first fired',
    )

    const index = this.faults.indexOf(record)
    present(this.faults[index], 'the fault').outcome = outcome
    Object.assign(present(this.reports[index], 'the fault'), reportOf(record))
  }
}
