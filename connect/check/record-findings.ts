// Turns the problems of traced records into findings, and chooses their severity.
import { Struct } from '../api/data/struct.ts'
import { CONVERTERS, type CheckedConnector } from './checked-connector.ts'
import { describeConverters } from './converter-formats.ts'
import { concernsFormats, describeWriter } from './converter-problems.ts'
import type { FindingKind } from './findings.ts'
import { hasPlaceholder } from './placeholders.ts'
import type { Problem, RecordTrace } from './trace-types.ts'

/** These settings do not change what a connector does with a record. */
const CONNECTION_SETTING =
  /password|secret|credential|passphrase|private\.key|key\.id|token|user|host|port$|ur[li]\b|servers|connection\.string|ssl|sasl|auth|region|dbname|server\.id|slot\.name|^name$|tasks\.max|\.(?:ms|size)$/

export interface RecordObservation {
  readonly trace: RecordTrace
  readonly problem: Problem
  /** The records that have the problem: the user's, or generated rows. */
  readonly evidence: 'sample' | 'every row' | 'most rows' | 'one row'
}

/** Adds one finding for all the records that have the same problem. */
export function reportObservations(observations: readonly RecordObservation[]): void {
  for (const [connector, own] of Map.groupBy(observations, ({ trace }) => trace.connector)) {
    const groups = Map.groupBy(own, ({ problem }) => `${problem.setting} ${problem.message}`)

    for (const group of groups.values()) {
      const kinds = group.map(kindOf)
      const kind = SEVERITY_ORDER.find((each) => kinds.includes(each))
      const worst = group.filter((_, index) => kinds[index] === kind)
      const [first] = worst
      if (kind === undefined || first === undefined) continue

      connector.findings.add(kind, settingOf(first), describe(first, worst))
    }
  }
}

/** Returns the first of `names` that occurs in the problem's message as a whole word. */
export function mentionedIn({ message }: Problem, names: readonly string[]): string | undefined {
  return names.find((name) => {
    const escaped = name.replaceAll(/\W/g, '\\$&')
    return new RegExp(String.raw`(?<!\w)${escaped}(?!\w)`).test(message)
  })
}

const SEVERITY_ORDER: readonly FindingKind[] = [
  'mismatch',
  'record-fails',
  'exposes',
  'doubtful',
  'note',
]

function kindOf({ trace, problem, evidence }: RecordObservation): FindingKind | null {
  const { harm, message } = problem
  const { isMain, isRare = false, connector, written } = trace
  // The plugin has treated an unresolved placeholder as a name, so the problem may not be real.
  if (hasUnknownSettings(connector) && hasPlaceholder(message)) return 'note'
  if (evidence === 'one row') return isMain && harm !== 'doubtful' ? 'note' : null
  if (isRare && !isMain) return harm === 'doubtful' ? null : 'note'
  if (harm === 'doubtful' || harm === 'exposes') return harm

  // A task that skips a heartbeat or a schema change still delivers the rows.
  const isMinor = isRare || (harm === 'tolerated' && !isMain)
  const isUncertain =
    evidence === 'most rows' ||
    (harm === 'corrupts' && evidence === 'sample') ||
    (!concernsFormats(trace, problem) &&
      [connector, written?.source ?? connector].some(hasUnknownSettings))
  if (isMinor || isUncertain) return 'doubtful'
  return evidence === 'sample' ? 'record-fails' : 'mismatch'
}

function hasUnknownSettings({ properties }: CheckedConnector): boolean {
  return Object.entries(properties).some(
    ([name, text]) => hasPlaceholder(text) && !CONNECTION_SETTING.test(name),
  )
}

/** Attributes a connector's own error to the setting that its message names, if the file has it. */
function settingOf({ trace: { connector, steps }, problem }: RecordObservation): string | null {
  if (problem.setting !== 'connector.class') return problem.setting

  const names = Object.keys(connector.properties).filter((name) => name.includes('.'))
  const value = steps[problem.step - 1]?.record?.value ?? null
  const isStructured = value === null || value instanceof Struct
  return mentionedIn(problem, names) ?? (isStructured ? problem.setting : 'value.converter')
}

function describe(first: RecordObservation, all: readonly RecordObservation[]): string {
  const { trace, problem, evidence } = first
  const { connector, written } = trace
  const step = trace.steps[problem.step]
  const isFailure = step?.outcome === 'failed' && step.message === problem.message
  if (!isFailure) return problem.message
  if (evidence === 'one row') {
    return `no generated row passes ${step.name}, so that step and the later ones were not checked; pass a sample with --record`
  }

  const traces = all.map((each) => each.trace)
  const sentences = [`${subjectOf(first, traces)} in ${step.name}: ${problem.message}`]

  const converter = CONVERTERS.find((name) => name === problem.setting)
  if (converter !== undefined && written !== null) {
    sentences.push(`The source ${describeWriter(written, converter)}`)
  } else if (trace.isMain && connector.plugin.kind === 'sink' && converter === undefined) {
    sentences.push(`The sink reads with ${describeConverters(connector)}`)
  }

  const switches = [...new Set(traces.map(({ disabledBy }) => disabledBy))]
  if (!traces.some(({ isMain }) => isMain) && !switches.includes(undefined)) {
    sentences.push(`The source writes no such records with ${switches.join(' and ')}`)
  }
  if (evidence === 'most rows') sentences.push('Pass a sample with --record to be sure')
  return sentences.join('. ')
}

function subjectOf({ trace, evidence }: RecordObservation, traces: readonly RecordTrace[]): string {
  const source = trace.written?.source.definition
  const origin = source === undefined ? '' : ` from "${source.name || source.path}"`
  if (traces.some(({ isMain }) => isMain)) {
    return `${evidence === 'sample' ? 'the sample record' : 'every generated record'}${origin} fails`
  }

  const kinds = [...new Set(traces.map(({ kind }) => kind))]
  return `${kinds.join(' and ')} records${origin} fail`
}
