import type { Duration } from '../../../src/base/duration.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { checkOptionNames } from '../../../src/base/option-checks.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { connectorAppOf, hasKinds } from '../scenario-fields.ts'
import type { Codec, FaultGenerator, Scenario, ScheduledFault } from '../scenario.ts'
import {
  APPLICATION_KINDS,
  DECLARATIONS,
  MAINTENANCE_KINDS,
  MAINTENANCE_SCHEDULE,
  NEWER_KINDS,
  type FaultKind,
  type MaintenanceKind,
} from './fault-kinds.ts'
import { firstChecks } from './first-checks.ts'
import { rehearsalOf } from './maintenance-schedule.ts'
import { kindsNamed } from './random-faults.ts'
import { secondSchedule, shapeOf, type OverlappingEntries } from './schedule-2.ts'
import { thirdSchedule } from './schedule-3.ts'

export interface ProductionFaultOptions {
  /** The version of the schedule. 3 also varies the input, and is that of `kafkette chaos`. Default 2. */
  readonly schedule?: 2 | 3
  /** Injects only these kinds. Default: every kind that the scenario supports, except maintenance. */
  readonly kinds?: readonly (FaultKind | MaintenanceKind)[]
  /** Leaves out these kinds. */
  readonly skip?: readonly (FaultKind | MaintenanceKind)[]
  /** Adds the kind `duplicate-input`, which only an idempotent application survives. Default false. */
  readonly duplicateInput?: boolean
  /** How long an outage lasts unless the application exits. Default 11 s. */
  readonly outage?: Duration
  /**
   * Declares that a producer of the input uses transactions, so that a `read_uncommitted` consumer
   * also gets aborted records. Naming `aborted-input` in `kinds` does the same. Requires schedule 3.
   */
  readonly transactionalInput?: boolean
  /** Declares the codecs that the producers of the input use. Requires schedule 3. */
  readonly inputCompression?: readonly Codec[]
}

/** Outlasts the default retries of kafkajs and sarama, and two default auto-commit intervals. */
export const OUTAGE = '11s'

export const NO_MAINTENANCE =
  'maintenance, such as new broker addresses or an upgrade, because that requires --faults maintenance'

/** The kinds that each generator of schedule 3 was asked for. */
const selections = new WeakMap<object, ReadonlySet<string>>()

/**
 * The schedule of `kafkette chaos`: the faults that a service meets in production. The seed decides
 * their order, their triggers and their error codes. Throws `ConfigError` for an unknown kind, and
 * for an option that the schedule does not have.
 */
export function productionFaults(options: ProductionFaultOptions = {}): FaultGenerator {
  return createSchedule(options, false)
}

/** @internal Schedule 3, after the short checks. Only a check repeats a record by default. */
export function checkedFaults(options: Omit<ProductionFaultOptions, 'schedule'>): FaultGenerator {
  return createSchedule({ ...options, schedule: 3 }, true)
}

function createSchedule(options: ProductionFaultOptions, hasChecks: boolean): FaultGenerator {
  checkOptionNames('of productionFaults', options, [
    'schedule',
    'kinds',
    'skip',
    'duplicateInput',
    'outage',
    'transactionalInput',
    'inputCompression',
  ])
  const resolve = (name: string): readonly string[] => resolveKinds(name, APPLICATION_KINDS)
  const named = new Set(options.kinds?.flatMap(resolve))
  const skipped = new Set(options.skip?.flatMap(resolve))

  const kinds = new Set(options.kinds === undefined ? APPLICATION_KINDS : named)
  if (options.duplicateInput === true) kinds.add('duplicate-input')
  else if (options.kinds === undefined) kinds.delete('duplicate-input')
  for (const kind of skipped) kinds.delete(kind)
  checkVersion(options, named, kinds)

  const hasTransactions = options.transactionalInput === true
  const declared = { named, skipped, hasTransactions, codecs: options.inputCompression }
  const generate: FaultGenerator = (seed, scenario) => {
    const shape = shapeOf(scenario, SimRandom.ofSeed(seed), options.outage ?? OUTAGE)
    const steps =
      options.schedule === 3
        ? thirdSchedule(shape, scenario, declared)
        : secondSchedule(shape, scenario)
    const checks = (hasChecks ? firstChecks(shape, scenario) : [])
      .filter(({ kind }) => kinds.has(kind) || (options.kinds === undefined && !skipped.has(kind)))
      .map((fault) => ({ ...fault, optional: true }))
    return [...checks, ...selectFaults(steps, kinds), ...rehearsalOf(kinds, seed)]
  }

  if (options.schedule === 3) selections.set(generate, kinds)
  return generate
}

/** Like `kindsNamed`, for a schedule that can also rehearse maintenance. */
export function resolveKinds(name: string, own: readonly string[]): readonly string[] {
  if (name === 'maintenance') return MAINTENANCE_SCHEDULE
  return kindsNamed(name, [...own, 'maintenance', ...MAINTENANCE_KINDS])
}

/** Names the maintenance faults that a run of `kafkette chaos` lacks. */
export function listOmittedMaintenance(
  scenario: Scenario,
  faults: readonly { readonly fault: ScheduledFault }[],
): readonly string[] {
  const isChaos = selections.has(scenario.faults) || connectorAppOf(scenario) !== null
  if (!isChaos || !hasKinds(faults)) return []

  const omitted = MAINTENANCE_KINDS.filter(
    (kind) => !faults.some(({ fault }) => fault.fault === kind),
  )
  if (omitted.length === MAINTENANCE_KINDS.length) return [NO_MAINTENANCE]
  return omitted.length === 0 ? [] : [`${omitted.sort().join(', ')}, because that was not selected`]
}

/** Names the kinds of schedule 3 that a run with these faults lacks, in one sentence for each reason. */
export function listOmittedKinds(
  scenario: Scenario,
  seed: number,
  faults: readonly { readonly fault: ScheduledFault }[],
): readonly string[] {
  const selected = selections.get(scenario.faults)
  if (selected === undefined || typeof scenario.faults !== 'function' || faults.length === 0)
    return []

  const scheduled = new Set(scenario.faults(seed, scenario).map(({ kind }) => kind))
  const omitted = APPLICATION_KINDS.filter(
    (kind) => !faults.some(({ fault }) => fault.kind === kind),
  )
  const byReason = Map.groupBy(omitted.sort(), (kind) =>
    selected.has(kind) && !scheduled.has(kind)
      ? 'the scenario has no target for that'
      : 'that was not selected',
  )
  return [...byReason].map(([reason, kinds]) => `${kinds.join(', ')}, because ${reason}`)
}

export function selectFaults(
  steps: readonly OverlappingEntries[],
  kinds: ReadonlySet<string>,
): readonly ScheduledFault[] {
  return steps.flatMap((step) =>
    step
      .flatMap(([kind, fault]) => (fault !== false && kinds.has(kind) ? { ...fault, kind } : []))
      .map((fault, index, { length }) => ({
        ...fault,
        optional: true,
        ...(index < length - 1 && { overlaps: true }),
      })),
  )
}

function checkVersion(
  options: ProductionFaultOptions,
  named: ReadonlySet<string>,
  kinds: ReadonlySet<string>,
): void {
  const { schedule = 2 } = options
  if (![2, 3].includes(schedule)) {
    throw new ConfigError(
      `"schedule" of productionFaults must be 2 or 3, not ${JSON.stringify(schedule)}`,
    )
  }

  const newer = [...NEWER_KINDS, ...MAINTENANCE_KINDS].find((kind) => named.has(kind))
  if (schedule === 2 && newer !== undefined)
    throw new ConfigError(`the kind of fault "${newer}" requires schedule 3`)

  for (const [name, kind] of DECLARATIONS) {
    if (options[name] === undefined || (schedule === 3 && kinds.has(kind))) continue
    throw new ConfigError(`"${name}" requires schedule 3 with the kind of fault "${kind}"`)
  }
}
