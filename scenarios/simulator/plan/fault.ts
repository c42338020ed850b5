import * as v from 'valibot'
import {
  APPLICATION_FAULTS,
  FAULT_TABLE,
  type FaultDefinition,
  type FaultRow,
} from './fault-table.ts'
import {
  byKind,
  integer,
  ms,
  nonEmptyString,
  object,
  plainObject,
  string,
} from '../../../src/base/value-schema.ts'
import type { Infer } from '../../../src/base/value-schema.ts'

type Table = typeof FAULT_TABLE

/** The spelling of a fault in saved schedules, JSON output and traces. */
export type FaultKind = keyof Table

/** The spelling of a fault in scenarios and printed text. */
export type FaultName<K extends FaultKind = FaultKind> = {
  [P in K]: Table[P] extends { name: infer Name } ? Name : P
}[K]

export type KindOfName<Name extends FaultName> = {
  [K in FaultKind]: Name extends FaultName<K> ? K : never
}[FaultKind]

export type FaultParams<K extends FaultKind> = Table[K] extends {
  params: infer Entries extends v.ObjectEntries
}
  ? Infer<v.StrictObjectSchema<Entries, undefined>>
  : Readonly<Record<string, never>>

/** `params` is required if any parameter is. */
export type WithParams<K extends FaultKind> =
  Record<string, never> extends FaultParams<K>
    ? { readonly params?: FaultParams<K> }
    : { readonly params: FaultParams<K> }

const common = {
  /** Relative to the start of the chaos phase. */
  atMs: ms,
  /** A node or client name, or a selector that is resolved when the fault fires. */
  target: string,
  /** When the fault is undone. By default it lasts until the heal phase. */
  untilMs: v.optional(ms),
  /** Describes the fault in the dashboard. It has no effect on the run. */
  label: v.optional(nonEmptyString),
  /** Delays the fault until the n-th hit of a probe after `atMs`. Its duration is unchanged. */
  atProbe: v.optional(object({ name: nonEmptyString, hit: integer(1) })),
}

/**
 * One entry of a schedule. A fault that does not apply when it fires, such as killing a node that
 * is already down, does nothing. Every subset of a schedule is therefore a valid schedule.
 */
export type Fault<K extends FaultKind = FaultKind> = {
  [P in K]: Infer<v.StrictObjectSchema<typeof common, undefined>> & {
    readonly kind: P
  } & WithParams<P>
}[K]

export const FAULTS: Readonly<Record<FaultKind, FaultDefinition>> = FAULT_TABLE
export const FAULT_KINDS = Object.keys(FAULTS) as readonly FaultKind[]

export function faultName(kind: FaultKind): string {
  return FAULTS[kind].name ?? kind
}

/** The faults of all runners. */
export const FAULTS_BY_NAME: ReadonlyMap<string, FaultRow> = new Map([
  ...FAULT_KINDS.map((kind) => [faultName(kind), FAULTS[kind]] as const),
  ...Object.entries(APPLICATION_FAULTS),
])

export function kindOfName(name: unknown): FaultKind | undefined {
  return FAULT_KINDS.find((kind) => faultName(kind) === name)
}

/** Returns the topic that an admin fault acts on. */
export function faultTopic({ params, target }: Fault): string {
  return (params !== undefined && 'topic' in params ? params.topic : undefined) ?? target
}

// The compiler cannot see that each variant has the parameters of its own kind.
export const faultSchema = byKind(
  FAULT_KINDS.map((kind) => {
    const params = v.optional(v.pipe(plainObject, object(FAULTS[kind].params ?? {})), {})
    return object({ kind: v.literal(kind), ...common, params })
  }),
  [...new Set([...FAULT_KINDS.map(faultName), ...FAULT_KINDS])],
) as unknown as v.GenericSchema<Fault>
