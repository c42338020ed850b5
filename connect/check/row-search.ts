// Without a sample, the user's fields are not known. This searches for a row that the pipeline
// accepts, and finds the problems that no change to the row affects.
import {
  BARE_ROW,
  editedRows,
  fieldNamesOf,
  otherForms,
  retypedRows,
  toSample,
  withFields,
  type Row,
  type Variant,
} from './generated-rows.ts'
import type { Entry, Pipeline } from './pipeline.ts'
import type { Problem, Trace } from './trace-types.ts'

const MAX_ATTEMPTS = 60

export interface Attempt extends Variant {
  readonly traces: readonly Trace[]
}

export interface SearchResult {
  /** The row that got furthest. */
  readonly best: Attempt
  /** The attempts with similar rows. Null if the search ended at its limit. */
  readonly others: readonly Attempt[] | null
  /** Whether `best` has every field that the settings name, at its top level. */
  readonly hasAllFields: boolean
}

export async function searchRows(pipeline: Pipeline, entry: Entry): Promise<SearchResult> {
  const tried = new Map<string, readonly Trace[]>()
  const attempt = async (variant: Variant): Promise<Attempt> => {
    const scope = scopeOf(variant.row)
    // A sink's converter may be unable to write the row, as Protobuf is for some names.
    const traces =
      tried.get(scope) ??
      (await pipeline.run(entry, toSample(variant.row), { scope }).catch(() => []))
    tried.set(scope, traces)
    return { ...variant, traces }
  }

  const seen = new Set(BARE_ROW.fields.map(([name]) => name))
  let best = await attempt({ row: BARE_ROW, isRetyped: false })
  while (tried.size < MAX_ATTEMPTS) {
    // A row reaches further connectors as it improves, and needs their fields too.
    const reached = new Set(best.traces.map(({ connector }) => connector))
    const names = [...new Set([...reached].flatMap(fieldNamesOf))].filter((name) => !seen.has(name))
    if (names.length > 0) {
      for (const name of names) seen.add(name)
      best = await attempt({ row: withFields(best.row, names), isRetyped: false })
      continue
    }

    const others: Attempt[] = []
    const start = best
    for (const variant of variantsOf(start, entry)) {
      const other = await attempt(variant)
      others.push(other)
      if (progressOf(other) <= progressOf(start)) continue

      best = other
      break
    }
    if (best === start)
      return {
        best,
        others,
        hasAllFields: best.row.form === 'row' && best.row.fields.length === seen.size,
      }
  }
  return { best, others: null, hasAllFields: false }
}

/** Rows have different schemas, which a registry or a table would not accept one after another. */
export function scopeOf(row: Row): string {
  return JSON.stringify(row)
}

/** Later problems of a trace follow from this one. */
export function firstError({ problems }: Trace): Problem | undefined {
  return problems.find(({ harm }) => harm !== 'doubtful' && harm !== 'exposes')
}

/** What another run of the same entry did at the step of a problem. */
export function compareAt(
  trace: Trace,
  problem: Problem,
  run: readonly Trace[],
): 'not reached' | 'same' | 'differs' | 'passes' {
  const other = run.find(
    (each) => each.connector === trace.connector && roleOf(each) === roleOf(trace),
  )
  const step = other?.steps[problem.step]
  if (other === undefined || step === undefined) return 'not reached'

  const found = other.problems.filter((each) => each.step === problem.step)
  if (found.some(({ message }) => message === problem.message)) return 'same'
  const hasProblem = step.outcome === 'failed' || found.some(({ harm }) => harm === problem.harm)
  return hasProblem ? 'differs' : 'passes'
}

/** A sink's own sample stands for the same data as a source's insert. */
function roleOf({ isMain, kind }: Trace): string {
  return isMain && kind !== 'tombstone' ? 'data' : kind
}

function variantsOf({ row, traces }: Attempt, { connector }: Entry): readonly Variant[] {
  const isBlocked = traces.length === 0 || traces.some((trace) => trace.isMain && firstError(trace))
  if (!isBlocked && traces.every(({ problems }) => problems.length === 0)) return []

  return [
    ...(connector.plugin.kind === 'sink' ? otherForms(row) : []),
    ...retypedRows(row),
    ...(isBlocked ? editedRows(row) : []),
  ]
}

function progressOf({ traces }: Attempt): number {
  return traces.reduce((sum, trace) => sum + (firstError(trace)?.step ?? trace.steps.length), 0)
}
