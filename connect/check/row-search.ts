// Without a sample, the user's fields are not known. This file searches for a row that the pipeline
// accepts, so that the remaining problems are those that do not depend on the row.
import type { CheckedConnector } from './checked-connector.ts'
import { concernsFormats } from './converter-problems.ts'
import {
  BARE_ROW,
  editedRows,
  fieldNamesOf,
  otherForms,
  retypedRows,
  toSample,
  withFields,
  type GeneratedRow,
  type Variant,
} from './generated-rows.ts'
import type { SampleEntry, Pipeline, PipelineOptions } from './pipeline.ts'
import {
  firstError,
  problemsOf,
  type Problem,
  type RecordKind,
  type RecordTrace,
} from './trace-types.ts'

const MAX_ATTEMPTS = 60
const TOPIC_SETTING = /^(?:topic\.override\.|topic\.\w+\.ignore$|message\.key\.columns$)/

export interface Attempt extends Variant {
  readonly traces: readonly RecordTrace[]
}

export interface SearchResult {
  /** The attempt whose row passed the most steps. */
  readonly best: Attempt
  /** The attempts with similar rows. Null if the search ended at its limit. */
  readonly others: readonly Attempt[] | null
  /** Whether `best` has every field that the settings name, at its top level. */
  readonly hasAllFields: boolean
}

export function firstRowOf(connector: CheckedConnector): GeneratedRow {
  return withFields(BARE_ROW, fieldNamesOf(connector))
}

/** `earlier` is the result of another table or topic of the same connector. */
export async function searchRows(
  pipeline: Pipeline,
  entry: SampleEntry,
  earlier?: SearchResult,
): Promise<SearchResult> {
  const search = new RowSearch(pipeline, entry)
  return (earlier && (await search.reuse(earlier))) ?? (await search.find())
}

class RowSearch {
  readonly #pipeline: Pipeline
  readonly #entry: SampleEntry
  #runs = 0

  constructor(pipeline: Pipeline, entry: SampleEntry) {
    this.#pipeline = pipeline
    this.#entry = entry
  }

  /** Reuses another table's result if its row takes the same path here, which saves a full search. */
  async reuse(earlier: SearchResult): Promise<SearchResult | null> {
    if (earlier.best.traces.some(hasTopicSettings)) return null

    const traces = await this.#run(earlier.best.row, { isMainOnly: true })
    const known = earlier.best.traces.filter(({ isMain }) => isMain)
    const isSame =
      traces.length === known.length && traces.every((trace, at) => isSamePath(trace, known[at]))
    return isSame ? { ...earlier, best: { ...earlier.best, traces } } : null
  }

  async find(): Promise<SearchResult> {
    let best = await this.#attempt(firstRowOf(this.#entry.connector))
    const seen = new Set(best.row.fields.map(([name]) => name))

    while (this.#runs < MAX_ATTEMPTS) {
      // A row reaches further connectors as it improves, and needs their fields too.
      const reached = new Set(best.traces.map(({ connector }) => connector))
      const names = [...new Set([...reached].flatMap(fieldNamesOf))].filter(
        (name) => !seen.has(name),
      )
      if (names.length > 0) {
        for (const name of names) seen.add(name)
        best = await this.#attempt(withFields(best.row, names))
        continue
      }

      const { better, others } = await this.#vary(best)
      const hasAllFields = best.row.form === 'row' && best.row.fields.length === seen.size
      if (better === null) return { best, others, hasAllFields }
      best = better
    }
    return { best, others: null, hasAllFields: false }
  }

  /** Tries similar rows until one passes more steps, running only the traces that have a problem. */
  async #vary(start: Attempt): Promise<{ better: Attempt | null; others: readonly Attempt[] }> {
    const open = findOpenTraces(start.traces)
    const isMainOnly = open.every(({ isMain }) => isMain)
    const selects: PipelineOptions['selects'] = (connector, kind) =>
      open.some(
        (trace) =>
          roleOf(trace) === roleOf(kind) &&
          (connector === this.#entry.connector || connector === trace.connector),
      )
    const progress = progressOf(start.traces.filter((each) => selects(each.connector, each)))

    const others: Attempt[] = []
    for (const variant of variantsOf(start, open, this.#entry)) {
      const traces = await this.#run(variant.row, { selects, isMainOnly })
      others.push({ ...variant, traces })
      if (progressOf(traces) <= progress) continue

      const whole = await this.#attempt(variant.row)
      if (progressOf(whole.traces) > progressOf(start.traces)) return { better: whole, others }
    }
    return { better: null, others }
  }

  async #attempt(row: GeneratedRow): Promise<Attempt> {
    return { row, isRetyped: false, traces: await this.#run(row) }
  }

  #run(row: GeneratedRow, limits: Partial<PipelineOptions> = {}): Promise<readonly RecordTrace[]> {
    this.#runs += 1

    const run = this.#pipeline.run(this.#entry, toSample(row), { ...limits, scope: scopeOf(row) })
    // A sink's converter may be unable to write the row. Protobuf, for example, rejects some names.
    return this.#entry.connector.plugin.kind === 'sink' ? run.catch(() => []) : run
  }
}

/** Gives each row its own scope, because one table would not accept rows with different schemas. */
export function scopeOf(row: GeneratedRow): string {
  return JSON.stringify(row)
}

/** Compares a problem with the outcome of the same step in another run of the same entry. */
export function compareAt(
  trace: RecordTrace,
  problem: Problem,
  run: readonly RecordTrace[],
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

/** Makes a sample given directly to a sink comparable with a source's insert. */
function roleOf({ isMain, kind }: RecordKind): string {
  return isMain && kind !== 'tombstone' ? 'data' : kind
}

function hasTopicSettings({ connector }: RecordTrace): boolean {
  return Object.keys(connector.properties).some((name) => TOPIC_SETTING.test(name))
}

function isSamePath(trace: RecordTrace, other: RecordTrace | undefined): boolean {
  const pathOf = ({ steps, problems }: RecordTrace): string =>
    JSON.stringify([steps.map(({ outcome }) => outcome), problems])
  return trace.connector === other?.connector && pathOf(trace) === pathOf(other)
}

/** The traces whose problems another row might avoid. */
function findOpenTraces(traces: readonly RecordTrace[]): readonly RecordTrace[] {
  const blocked = traces.filter((trace) => trace.isMain && firstError(trace))
  return traces
    .filter(mayDependOnRow)
    .filter((trace) => !blocked.some((main) => followsFrom(trace, main)))
}

/** Whether a derived record, such as a tombstone, fails at the same step as the main record. */
function followsFrom(trace: RecordTrace, main: RecordTrace): boolean {
  return (
    !trace.isMain &&
    trace.connector === main.connector &&
    firstError(trace)?.step === firstError(main)?.step
  )
}

function mayDependOnRow(trace: RecordTrace): boolean {
  if (trace.isRare === true && !trace.isMain) return false
  return problemsOf(trace).some((problem) => !concernsFormats(trace, problem))
}

function variantsOf(
  { row, traces }: Attempt,
  open: readonly RecordTrace[],
  { connector }: SampleEntry,
): readonly Variant[] {
  const forms = connector.plugin.kind === 'sink' ? otherForms(row) : []
  const isBlocked = traces.length === 0 || open.some((trace) => trace.isMain && firstError(trace))
  if (isBlocked) return [...forms, ...retypedRows(row), ...editedRows(row)]

  return open.length === 0
    ? []
    : [...forms, ...retypedRows(row).filter(({ isRetyped }) => isRetyped)]
}

function progressOf(traces: readonly RecordTrace[]): number {
  return traces.reduce((sum, trace) => sum + (firstError(trace)?.step ?? trace.steps.length), 0)
}
