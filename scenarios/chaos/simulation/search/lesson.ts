// Derives from the baseline how many inputs a search needs.
import type { ServiceTimer } from '../../../sandbox/diagnostics/timer-watch.ts'
import type { LearnedBaseline } from '../../baseline.ts'
import { isGenerated, periodOf } from '../../input/input-records.ts'
import { inputOf } from '../../scenario-fields.ts'
import type { SimulatedResult } from '../run/simulated-run.ts'
import type { Subject } from '../subject.ts'

const WORKLOAD_RECORDS = 4
const MAX_PARTITIONS = 6
export const MAX_DEFAULT_SAMPLE = 40

export interface LearnedRun {
  readonly summaries: readonly string[]
  readonly firstId: number
  /** The default number of inputs under faults, and the largest number to which it may grow. */
  readonly sample: number
  readonly maxSample: number
  /** The number of inputs that it takes to use every route and template, or all inputs of an aggregate. */
  readonly fullSample: number
  /** The number of inputs if every run has the same ones. Otherwise, a run may begin with any ID. */
  readonly fixedInputs: number | null
  /** The latest output that the baseline could have seen, and the timers that were due even later. */
  readonly longestDelayMs: number
  readonly unfiredTimers: readonly ServiceTimer[]
}

/** `last` is the last run of the baseline. */
export function lessonOf(
  { scenario, kafka }: Subject,
  firstId: number,
  baseline?: LearnedBaseline,
  last?: SimulatedResult,
): LearnedRun {
  const { models = [], replay = null } = baseline ?? {}
  const input = inputOf(scenario)
  const isList = input !== null && !isGenerated(input)
  const fixedInputs = isList ? periodOf(input) : (replay?.count ?? null)

  const routes = (last?.inputs ?? []).map((item) => {
    const ids = last?.rules.targets.map((target) => target.inputId(item)) ?? []
    return JSON.stringify(
      models.map((model, index) => model.expected(ids[index] ?? '')?.map(({ topic }) => topic)),
    )
  })
  const templates = input?.records === undefined || isList ? 1 : periodOf(input)
  const allRoutes = Math.max(
    templates,
    ...[...new Set(routes)].map((route) => routes.indexOf(route) + 1),
  )

  // A later update would repair an aggregate, but any other output needs later inputs as markers.
  const isAggregate = models.some(({ finals }) => finals !== null)
  const available = Math.ceil((fixedInputs ?? Infinity) / (isAggregate ? 1 : 2))
  const fullSample = isAggregate ? available : allRoutes
  const maxSample = Math.min(MAX_DEFAULT_SAMPLE, available)

  const partitions =
    kafka.topics[input?.topic ?? '']?.partitions ?? Number(kafka.properties['num.partitions'])
  const usual = input === null ? WORKLOAD_RECORDS : 2 * Math.min(MAX_PARTITIONS, partitions) + 1
  const sample = Math.min(maxSample, Math.max(usual, fullSample))

  return {
    summaries: models.map(({ summary }) => summary),
    firstId,
    sample,
    maxSample,
    fullSample,
    fixedInputs,
    longestDelayMs: last?.judgement.longestDelayMs ?? 0,
    unfiredTimers: last?.unfiredTimers ?? [],
  }
}
