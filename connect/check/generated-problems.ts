// Decides whether a problem with a generated row also applies to the user's real records.
import { formatOf } from './converter-formats.ts'
import { concernsFormats, hasUnknownContent, isInSinkConverter } from './converter-problems.ts'
import { fieldNamesOf, toSample, type GeneratedRow } from './generated-rows.ts'
import type { SampleEntry, Pipeline } from './pipeline.ts'
import { mentionedIn, type RecordObservation } from './record-findings.ts'
import { compareAt, scopeOf, type SearchResult } from './row-search.ts'
import { problemsOf, type Problem, type RecordTrace } from './trace-types.ts'

/** These kinds of record contain no field of the row, so their problems do not depend on it. */
const ROWLESS_KINDS = new Set(['heartbeat', 'schema change', 'signal', 'transaction metadata'])

export interface GeneratedRun extends SearchResult {
  readonly entry: SampleEntry
  /** Whether the generated records have the structure of real ones, apart from their fields. */
  readonly isRealistic: boolean
}

/** `sampleRuns` are the user's samples at the same entry. Their results override a generated row's. */
export async function judgeGenerated(
  pipeline: Pipeline,
  run: GeneratedRun,
  sampleRuns: readonly (readonly RecordTrace[])[],
): Promise<readonly RecordObservation[]> {
  const { entry, best, others, isRealistic } = run
  const runs = [...(others ?? []).map(({ traces }) => traces), ...sampleRuns]

  const observations: RecordObservation[] = []
  for (const trace of best.traces) {
    const task = await pipeline.taskOf(trace.connector, scopeOf(best.row))
    const hasEvent = task.sink?.readsEvents === true && trace.kind === 'insert'
    const needsSample = task.sink?.needsSample === true && !hasEvent

    for (const problem of problemsOf(trace)) {
      if ((!isRealistic || isOpaque(trace)) && !concernsFormats(trace, problem)) continue
      if (runs.some((each) => compareAt(trace, problem, each) === 'passes')) continue
      if (sampleRuns.some((each) => compareAt(trace, problem, each) === 'differs')) continue

      const isInSink = trace.steps[problem.step]?.stage === 'connector'
      const evidence = needsSample && isInSink ? 'one row' : evidenceOf(run, trace, problem)
      if (evidence === 'every row' || sampleRuns.length === 0) {
        observations.push({ trace, problem, evidence })
      }
    }
  }

  const [main] = best.traces
  if (entry.connector.plugin.kind === 'sink' || main?.written !== null) return observations
  return [...observations, ...(await compareFormats(pipeline, run))]
}

/** Whether the sink reads a topic that a source wrote as raw bytes, whose format is unknown. */
export function isOpaque({ connector, written }: RecordTrace): boolean {
  if (connector.plugin.kind === 'source' || written === null) return false
  return formatOf(written.source.converters['value.converter']) === 'bytes'
}

function evidenceOf(
  { best, others }: SearchResult,
  trace: RecordTrace,
  problem: Problem,
): RecordObservation['evidence'] {
  const { connector, steps, isMain } = trace
  const retyped = others?.filter(({ isRetyped }) => isRetyped)
  const varies = retyped?.some(({ traces }) => compareAt(trace, problem, traces) === 'differs')
  if (varies !== false && !concernsFormats(trace, problem)) return 'one row'

  // A user's plugin may read fields that no setting names, which generated rows lack.
  const { userPlugins } = connector.worker
  const hasOwnCode = [...connector.transforms, ...Object.values(connector.converters)].some(
    ({ plugin }) => plugin !== null && userPlugins.includes(plugin),
  )
  if (hasOwnCode) return 'one row'

  if (isInSinkConverter(trace, problem)) {
    // Without a source, the check wrote the record with the same converter that now rejects it.
    if (trace.written === null) return 'one row'
    return hasUnknownContent(trace, problem) ? 'most rows' : 'every row'
  }

  if (steps[problem.step]?.outcome !== 'failed') return 'every row'
  if (isMain) return evidenceOfFailure(best.row, trace, problem)
  if (ROWLESS_KINDS.has(trace.kind)) return 'every row'

  // If the main record passed this step, the row has the fields that the step needs.
  const main = best.traces.find((each) => each.connector === connector && each.isMain)
  const outcome = main === undefined ? 'ok' : (main.steps[problem.step]?.outcome ?? 'failed')
  return outcome === 'failed' ? 'one row' : 'every row'
}

/** Estimates how many real rows fail at a step that rejected every similar row with the same error. */
function evidenceOfFailure(
  { fields, form }: GeneratedRow,
  trace: RecordTrace,
  problem: Problem,
): RecordObservation['evidence'] {
  const { connector, steps, written } = trace

  // The search may have passed an earlier step only by using a structure that no real record has.
  const expectsEvents = connector.transforms.some(
    ({ plugin }) => plugin?.kind === 'transform' && plugin.whyIgnored,
  )
  const isUnwrapped = expectsEvents && steps[problem.step]?.stage === 'connector'
  if (fields.some(([, type]) => type === 'struct') || (form !== 'row' && !isUnwrapped))
    return 'one row'

  // The field may be nested more deeply than those of generated rows.
  const usesPaths = connector.transforms.some(({ settings }) => 'field.syntax.version' in settings)
  if (usesPaths) return 'one row'
  if (mentionedIn(problem, fieldNamesOf(connector)) === undefined) return 'every row'
  return connector.plugin.kind === 'sink' && written === null ? 'one row' : 'most rows'
}

/** Reruns a row that failed in a source's transform without that transform, to compare converters. */
async function compareFormats(
  pipeline: Pipeline,
  { entry, best }: GeneratedRun,
): Promise<readonly RecordObservation[]> {
  const options = {
    isMainOnly: true,
    scope: `bypassed ${scopeOf(best.row)}`,
    bypassesFailures: true,
  }
  const traces = await pipeline.run(entry, toSample(best.row), options)

  return traces.flatMap((trace) =>
    problemsOf(trace)
      .filter((problem) => concernsFormats(trace, problem))
      .map((problem): RecordObservation => ({ trace, problem, evidence: 'every row' })),
  )
}
