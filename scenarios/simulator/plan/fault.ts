import * as v from 'valibot'
import {
  FAULT_KINDS,
  faultName,
  FAULTS,
  type ClusterFaultKind,
  type FaultParams,
} from '../../../failures/faults/index.ts'
import {
  byKind,
  integer,
  ms,
  nonEmptyString,
  object,
  plainObject,
  string,
  type Infer,
} from '../../../src/base/value-schema.ts'

/** `params` is required if any parameter is. */
export type WithParams<K extends ClusterFaultKind> =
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
export type Fault<K extends ClusterFaultKind = ClusterFaultKind> = {
  [P in K]: Infer<v.StrictObjectSchema<typeof common, undefined>> & {
    readonly kind: P
  } & WithParams<P>
}[K]

// The compiler cannot see that each variant has the parameters of its own kind.
export const faultSchema = byKind(
  FAULT_KINDS.map((kind) => {
    const params = v.optional(v.pipe(plainObject, object(FAULTS[kind].params ?? {})), {})
    return object({ kind: v.literal(kind), ...common, params })
  }),
  [...new Set([...FAULT_KINDS.map(faultName), ...FAULT_KINDS])],
) as unknown as v.GenericSchema<Fault>
