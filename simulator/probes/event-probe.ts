import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { NodeEvent } from '../../src/ports/events.ts'
import type { Profile } from '../plan/plan.ts'
import type { Probe } from './probe.ts'

type Fields = NodeEvent['fields']
type Condition = (fields: Fields) => boolean

/** A probe of one kind of event. */
export interface EventProbe extends Probe {
  readonly kind: string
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

/** Returns a factory for probes whose names start with `area`. */
export function probesOf(area: string, profiles: readonly Profile[]): ProbeMaker {
  return (name, kind, says, when = always, more = profiles) => ({
    name: `${area}.${name}`,
    says,
    kind,
    profiles: more,
    isHit: (event) => event.kind === kind && when(event.fields),
  })
}

export type ProbeMaker = (
  name: string,
  kind: string,
  says: string,
  when?: Condition,
  profiles?: readonly Profile[],
) => EventProbe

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

export function both(a: Condition, b: Condition): Condition {
  return (fields) => a(fields) && b(fields)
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

function always(): boolean {
  return true
}
