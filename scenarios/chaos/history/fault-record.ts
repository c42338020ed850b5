import type { FaultReport, Witness } from '../report.ts'
import type { ScheduledFault } from '../scenario.ts'

/** A fault with its position in the seed's full schedule. */
export interface NumberedFault {
  readonly number: number
  /** Faults that overlap have the same step. */
  readonly step: number
  readonly fault: ScheduledFault
  readonly description: string
  /** Whether its purpose is to signal or start the application's processes. */
  readonly actsOnApp: boolean
}

export interface Fired {
  readonly state: 'fired'
  readonly firedMs: number
  readonly undoneMs?: number
  /** Null while the fault is active. */
  readonly endedMs: number | null
  readonly broker: number | null
  /** Null if the runner cannot see the affected records, as with a custom fault. */
  readonly witness: Witness | null
  /** Replaces the description of the fault, if its target is known only once it has fired. */
  readonly description?: string
}

export type FaultOutcome =
  | { readonly state: 'pending' }
  | { readonly state: 'missed'; readonly reason: string }
  /** The platform cannot inject it. */
  | { readonly state: 'unsupported'; readonly reason: string }
  | Fired

export interface FaultRecord extends NumberedFault {
  readonly outcome: FaultOutcome
}

export function hasFired({ outcome }: FaultRecord): boolean {
  return outcome.state === 'fired'
}

export function isActive({ outcome }: FaultRecord): boolean {
  return outcome.state === 'fired' && outcome.endedMs === null
}

export function reportOf({ number, description, outcome }: FaultRecord): FaultReport {
  if (outcome.state !== 'fired') {
    const missed = outcome.state === 'pending' ? 'the run ended first' : outcome.reason
    return { number, description, firedMs: null, endedMs: null, broker: null, missed }
  }

  const { firedMs, undoneMs, endedMs, broker, witness } = outcome
  return {
    number,
    description: outcome.description ?? description,
    firedMs,
    endedMs,
    broker,
    missed: null,
    ...(undoneMs !== undefined && { undoneMs }),
    ...(witness !== null && { witness, inFlight: witness.records }),
  }
}
