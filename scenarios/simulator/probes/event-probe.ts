import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Profile } from '../plan/plan.ts'

type Fields = NodeEvent['fields']
type Condition = (fields: Fields) => boolean

/**
 * A situation that some runs should reach, like an Antithesis "sometimes" assertion. Probes are
 * declared up front so that one that is never hit can be reported.
 */
export interface EventProbe {
  /** `area.what-happened`, e.g. `replica.truncated-more-than-one-batch`. */
  readonly name: string
  /** The description that scenario reports show. */
  readonly says: string
  /** The profiles in which the probe is expected to be hit. */
  readonly profiles: readonly Profile[]
  /** The only event kind that can hit the probe. */
  readonly kind: string
  isHit(event: NodeEvent): boolean
}

/** By default, every event whose kind is the probe's name is a hit. */
class ProbeBuilder implements EventProbe {
  readonly name: string
  readonly says: string
  profiles: readonly Profile[]
  kind: string
  #conditions: readonly Condition[] = []

  constructor(name: string, says: string, profiles: readonly Profile[]) {
    this.name = name
    this.says = says
    this.profiles = profiles
    this.kind = name
  }

  on(kind: string): this {
    this.kind = kind
    return this
  }

  when(...conditions: readonly Condition[]): this {
    this.#conditions = conditions
    return this
  }

  expectedIn(profiles: readonly Profile[]): this {
    this.profiles = profiles
    return this
  }

  isHit({ kind, fields }: NodeEvent): boolean {
    return kind === this.kind && this.#conditions.every((holds) => holds(fields))
  }
}

/** The profiles with replicated partitions. */
export const REPLICATED: readonly Profile[] = ['data', 'groups']
export const DATA: readonly Profile[] = ['data']
export const GROUPS: readonly Profile[] = ['groups']
/** Every cluster has a quorum of controllers, brokers that come and go, and a network. */
export const ALL: readonly Profile[] = ['data', 'groups', 'quorum']
export const QUORUM: readonly Profile[] = ['quorum']
/** For probes that are too rare to require. Their hits are still counted. */
export const NOWHERE: readonly Profile[] = []

/** Returns a factory for probes whose names start with `area`, expected in `profiles` by default. */
export function probesOf(
  area: string,
  profiles: readonly Profile[],
): (name: string, says: string) => ProbeBuilder {
  return (name, says) => new ProbeBuilder(`${area}.${name}`, says, profiles)
}

/** The event carries this error. */
export function failedWith(name: keyof typeof ErrorCode): Condition {
  return ({ errorCode }) => errorCode === ErrorCode[name]
}

export function isField(field: string, value: Fields[string]): Condition {
  return (fields) => fields[field] === value
}

export function contains(field: string, text: string): Condition {
  return (fields) => String(fields[field] ?? '').includes(text)
}

export function atLeast(field: string, limit: number): Condition {
  return (fields) => numberOf(fields, field) >= limit
}

export function exceeds(field: string, limit: number): Condition {
  return (fields) => numberOf(fields, field) > limit
}

/** The length of an array field, or -1 if it is not an array. */
export function sizeOf(fields: Fields, field: string): number {
  const list = fields[field]
  return Array.isArray(list) ? list.length : -1
}

/** The value of a numeric field, or NaN so that every comparison is false. */
export function numberOf(fields: Fields, field: string): number {
  const value = fields[field]
  return typeof value === 'number' ? value : NaN
}
