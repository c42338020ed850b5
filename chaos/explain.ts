// Builds the violations of a report.
import {
  definiteViolation,
  describePosition,
  outputMatchOf,
  type Delivered,
  type Delivery,
} from './delivery.ts'
import { diagnoseDuplicate, diagnoseLoss, REMEDIES, type RecordHistory } from './diagnose.ts'
import type { Evidence } from './evidence.ts'
import type { AbortedCopy } from './input-feed.ts'
import { EvidenceIndex, shorten } from './record-history.ts'
import { describeMatch, idOf, quote } from './record-id.ts'
import type { Cause, FaultReport, RecordPosition, Violation, ViolationKind } from './report.ts'

const FILTER_HINT =
  'If the application drops records on purpose, feed it only records that it forwards.'
const SAMPLE_RECORDS = 100

export interface RunEvidence {
  readonly evidence: readonly Evidence[]
  readonly faults: readonly FaultReport[]
  /** False if the evidence lacks requests, because brokers ran in other processes or clusters. */
  readonly hasRequests: boolean
  /** Finds the aborted copy of an input record. */
  readonly abortedCopyOf: (input: RecordPosition) => AbortedCopy | undefined
}

/** Returns null if the delivery meets its guarantee. */
export function explainDelivery(delivery: Delivery, run: RunEvidence): Violation | null {
  const { expectation, lost, duplicated, reordered, unexpected } = delivery
  const { output } = expectation
  const match = outputMatchOf(expectation)
  const index = new EvidenceIndex(run.evidence, output, match)
  const historyOf = (each: Delivered): RecordHistory =>
    index.historyOf(each, run.abortedCopyOf(each.input))
  const explain = (
    kind: ViolationKind,
    [record, ...others]: readonly [Delivered, ...Delivered[]],
    problem: string,
    diagnose: (history: RecordHistory) => Cause,
  ): Omit<Violation, 'count'> => {
    const cause = run.hasRequests ? diagnose(historyOf(record)) : 'unknown'
    const histories = new Map([record, ...others].map((each) => [each.id, historyOf(each)]))
    const culprit =
      cause === 'read-uncommitted' ? run.abortedCopyOf(record.input)?.fault : undefined
    const found = index.timelineOf(histories, run.faults, culprit)
    const { id, input, outputs } = record
    return {
      kind,
      summary: `Record ${quote(id)} (${describePosition(input)}) ${problem}`,
      record: { id, input: positionOf(input), outputs: outputs.map(positionOf) },
      ...(found.timeline.length > 0 ? found : actionsOf(run)),
      cause,
      remedy: REMEDIES[cause],
    }
  }
  const kind = definiteViolation(delivery)
  const [[duplicate], [late], [stray]] = [duplicated, reordered, unexpected]
  if (kind === 'duplicated' && duplicate !== undefined) {
    const places = duplicate.outputs.slice(0, 3).map(describePosition).join(' and ')
    const problem = `is in the output ${duplicate.outputs.length} times: ${places}`
    return { ...explain(kind, [duplicate], problem, diagnoseDuplicate), count: duplicated.length }
  }
  if (kind === 'reordered' && late !== undefined) {
    const problem = `was written after record ${quote(late.overtakenBy.id)}, which follows it in the input`
    const violation = explain(kind, [late, late.overtakenBy], problem, () => 'concurrent-sends')
    return { ...violation, count: reordered.length }
  }
  if (kind === 'unexpected' && stray !== undefined) {
    const id = idOf(stray, match)
    const name = describeMatch(match)
    const problem =
      id === null ? `has no ${name}` : `has the ${name} ${quote(id)}, which is not in the input`
    return {
      ...plainViolation(kind, `The output record in ${describePosition(stray)} ${problem}`, run),
      record: id === null ? null : { id, input: null, outputs: [positionOf(stray)] },
      count: unexpected.length,
    }
  }
  const [firstLost] = lost
  if (firstLost === undefined) return null
  // A record that reached a broker says more about the cause than those that were queued behind it.
  // If its cause is unknown, though, it may have been acknowledged after the output was read.
  const others = delivery.delivered.slice(0, SAMPLE_RECORDS).map(historyOf)
  const sent = lost.filter(({ id }) => index.wasSent(id)).slice(0, SAMPLE_RECORDS)
  const record =
    sent.find((each) => diagnoseLoss(historyOf(each), others) !== 'unknown') ??
    lost.find(({ id }) => !index.wasSent(id)) ??
    firstLost
  const problem = `was lost: it is not in ${quote(output)}`
  const violation = explain('lost', [record], problem, (history) => diagnoseLoss(history, others))
  const mayBeFiltered = violation.remedy !== null && !index.wasSent(record.id)
  const remedy = mayBeFiltered ? `${violation.remedy} ${FILTER_HINT}` : violation.remedy
  return { ...violation, remedy, count: lost.length }
}

/** A violation that concerns no single record. Its timeline lists the faults. */
export function plainViolation(kind: ViolationKind, summary: string, run: RunEvidence): Violation {
  return {
    kind,
    summary,
    record: null,
    count: 0,
    ...actionsOf(run),
    cause: 'unknown',
    remedy: null,
  }
}

function actionsOf({ evidence, faults }: RunEvidence): Pick<Violation, 'timeline' | 'suspects'> {
  const actions = evidence.filter((entry) => entry.kind === 'action')
  return {
    timeline: shorten(actions.map(({ atMs, text }) => ({ atMs, text }))),
    suspects: faults.filter(({ firedMs }) => firedMs !== null).map(({ number }) => number),
  }
}

function positionOf({ topic, partition, offset }: RecordPosition): RecordPosition {
  return { topic, partition, offset }
}
