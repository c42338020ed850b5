// Builds the violations of a report.
import {
  definiteViolation,
  describePosition,
  findReordered,
  type Delivered,
  type Delivery,
} from './delivery.ts'
import {
  diagnoseAborted,
  diagnoseConnectorLoss,
  diagnoseDuplicate,
  diagnoseLoss,
  diagnoseReordering,
  isAcknowledged,
  type Diagnosis,
  type LossContext,
  type RecordHistory,
} from './diagnose.ts'
import { fetchesOf, isSamePartition, type Evidence, type Shutdown } from '../history/evidence.ts'
import { reportOf } from '../history/fault-record.ts'
import type { ExtraRecord, History } from '../history/history.ts'
import { listShutdowns } from '../history/processes.ts'
import type { ScheduledFault } from '../scenario.ts'
import type { Rules } from './rules.ts'
import { blameLibrary } from '../history/clients.ts'
import { routeKey } from './compare-contents.ts'
import { showsKafkajsDefect } from './kafkajs-defect.ts'
import { EvidenceIndex } from './record-history.ts'
import { REMEDIES, SHARE_REMEDIES } from './remedies.ts'
import { FaultHistory, shorten, type TimelineOptions } from './timeline.ts'
import { findWrongStep } from './wrong-step.ts'
import { quote } from '../record-id.ts'
import type { Cause, FaultReport, RecordPosition, Violation, ViolationKind } from '../report.ts'

const FILTER_HINT = 'If the application drops records on purpose, use a baseline.'
const RARE_FILTER_HINT =
  'If the application drops rare records on purpose, the baseline may have missed them; feed it with --records.'
const SAMPLE_RECORDS = 100
/** How far from a lost record to look for others of the same `send` call. */
const SIBLING_DISTANCE = 20
const EXTRA_CAUSES = new Set<Cause>(['read-uncommitted', 'aborted-not-filtered', 'duplicate-input'])
/** With these causes, the application no longer had the record when it committed. */
const DISCARDING_CAUSES = new Set<Cause>([
  'offset-reset',
  'skipped-records',
  'ignored-send-error',
  'kafkajs-dropped-partition',
])

export interface RunEvidence {
  readonly evidence: readonly Evidence[]
  readonly faults: readonly FaultReport[]
  /** False if the evidence lacks requests, because brokers ran in other processes or clusters. */
  readonly hasRequests: boolean
  /** Whether the application consists of connectors, whose bugs have other causes. */
  readonly isConnect?: boolean
  readonly extras?: readonly ExtraRecord[]
  /** When a service accepted each ID of its workload. */
  readonly acceptedMs?: ReadonlyMap<string, number>
  readonly shutdowns?: readonly Shutdown[]
  /** The numbers of the faults that make a dependency or the registry fail. */
  readonly dependencyFaults?: readonly number[]
  /** The numbers of the faults that reassign the partitions of a running instance. */
  readonly rebalanceFaults?: readonly number[]
  /** The whole history, and the targets that its lists of outputs belong to. */
  readonly history?: History
  readonly targets?: Rules['targets']
}

type Lost = Delivery['lost'][number]

export function evidenceOf(history: History, { hasRequests, app, targets }: Rules): RunEvidence {
  const { events, faults, contents } = history
  const numbersOf = (...names: readonly ScheduledFault['fault'][]): readonly number[] =>
    faults.flatMap(({ fault, number }) => (names.includes(fault.fault) ? number : []))

  return {
    history,
    targets,
    evidence: events,
    faults: faults.map(reportOf),
    hasRequests,
    isConnect: app === 'connectors',
    extras: contents.extras,
    acceptedMs: contents.acceptedMs,
    shutdowns: listShutdowns(history),
    dependencyFaults: numbersOf('dependency', 'registry-outage'),
    rebalanceFaults: numbersOf('scale-out', 'scale-in', 'rebalance'),
  }
}

/** Returns null if the delivery meets its guarantee. */
export function explainDelivery(delivery: Delivery, run: RunEvidence): Violation | null {
  const kind = definiteViolation(delivery) ?? (delivery.lost.length > 0 ? 'lost' : null)
  if (kind === null && delivery.wrong.length === 0) return null
  return new Explanation(delivery, run).of(kind ?? 'wrong-value')
}

/** A violation that concerns no single record. Its timeline lists the faults. */
export function plainViolation(
  kind: ViolationKind,
  summary: string,
  run: RunEvidence,
  cause: Cause = 'unknown',
): Violation {
  return { kind, summary, record: null, count: 0, ...actionsOf(run), ...causesOf([cause], run) }
}

class Explanation {
  readonly #delivery: Delivery
  readonly #run: RunEvidence
  readonly #index: EvidenceIndex
  readonly #faults: FaultHistory
  readonly #histories = new Map<Delivered, RecordHistory>()

  constructor(delivery: Delivery, run: RunEvidence) {
    this.#delivery = delivery
    this.#run = run
    this.#faults = new FaultHistory(run.evidence, run.faults)
    this.#index = new EvidenceIndex(run.evidence, delivery.target)
  }

  of(kind: ViolationKind): Violation {
    const { duplicated, aborted, reordered, wrong } = this.#delivery
    const [[duplicate], [ghost], [late], [bad]] = [duplicated, aborted, reordered, wrong]
    if (kind === 'duplicated' && duplicate !== undefined) {
      const places = duplicate.outputs.slice(0, 3).map(describePosition).join(' and ')
      const problem = `is in the output ${duplicate.outputs.length} times: ${places}`
      return this.#explain(kind, [duplicate], problem, duplicated.length, [
        this.#whyTwice(duplicate),
      ])
    }
    if (kind === 'aborted' && ghost !== undefined) {
      const problem = 'was written in a transaction that aborted, but it has an output'
      const fetches = fetchesOf(this.#run.evidence, this.#extraOf(ghost.input)?.item ?? ghost.input)
      return this.#explain(kind, [ghost], problem, aborted.length, [diagnoseAborted(fetches)])
    }
    if (kind === 'reordered' && late !== undefined) return this.#explainReordering(late)
    if (kind === 'wrong-value' && bad !== undefined) {
      if (bad.record === null) return { ...this.#explainFinal(bad.problem), count: wrong.length }
      const problem = `has a wrong output: ${bad.problem}`
      const { fetches, commits } = this.#historyOf(bad.record)
      const hadErrors = this.#faults.wasActive(
        this.#run.dependencyFaults,
        fetches[0]?.atMs ?? Infinity,
        commits.at(-1)?.atMs ?? Infinity,
      )
      return this.#explain(kind, [bad.record], problem, wrong.length, [
        hadErrors ? 'ignored-dependency-error' : 'unknown',
      ])
    }
    return kind === 'unexpected' ? this.#explainStray() : this.#explainLoss()
  }

  #explain(
    kind: ViolationKind,
    [record, ...others]: readonly [Delivered, ...Delivered[]],
    problem: string,
    count: number,
    diagnosis: Diagnosis,
  ): Violation {
    const { hasRequests, isConnect = false } = this.#run
    const { id, input, outputs } = record
    const histories = new Map([record, ...others].map((each) => [each.id, this.#historyOf(each)]))
    const acceptedMs = this.#run.acceptedMs?.get(id)
    const text = `${isConnect ? 'The source system' : 'The service'} accepts record ${quote(id)}`
    const found = this.#faults.timelineOf(this.#index.describe(histories), {
      culprit: EXTRA_CAUSES.has(diagnosis[0]) ? this.#extraOf(input)?.fault : undefined,
      accepted: acceptedMs === undefined ? undefined : { atMs: acceptedMs, text },
      ...(kind === 'lost' && {
        heldIn: holderOf(diagnosis),
        overtakenMs: this.#overtakenMs(record),
      }),
    })

    const accepted = isConnect ? 'written to the source system' : 'accepted by the service'
    const origin = input.partition < 0 ? accepted : describePosition(input)
    return {
      kind,
      summary: `Record ${quote(id)} (${origin}) ${problem}`,
      record: { id, input: positionOf(input), outputs: outputs.map(positionOf) },
      count,
      ...(found.timeline.length > 0 ? found : actionsOf(this.#run)),
      ...causesOf(hasRequests && this.#index.isReadable ? diagnosis : ['unknown'], this.#run),
    }
  }

  #whyTwice(record: Delivered): Cause {
    if (this.#extraOf(record.input)?.isAborted === false) return 'duplicate-input'
    const history = this.#historyOf(record)
    const cause = diagnoseDuplicate(history)
    if (this.#run.isConnect === true && cause !== 'non-idempotent-retry') return 'task-replay'
    if (cause !== 'unknown' || !this.#delivery.target.isSink) return cause
    return history.fetches.length > 1 ? 'redelivery' : 'sink-retry'
  }

  #explainReordering(late: Delivery['reordered'][number]): Violation {
    const records = [late, late.overtakenBy] as const
    const other = `record ${quote(late.overtakenBy.id)}`
    const { length } = this.#delivery.reordered
    if (late.isSplit === true) {
      const problem = `is in another partition than ${other}, which has the same key`
      return this.#explain('reordered', records, problem, length, ['key-not-preserved'])
    }

    const sends = this.#run.evidence.filter((entry) => entry.kind === 'produce')
    const diagnosis = diagnoseReordering(
      this.#historyOf(late),
      this.#historyOf(late.overtakenBy),
      sends,
    )
    const problem = `was written after ${other}, which follows it in the input`
    return this.#explain('reordered', records, problem, length, diagnosis)
  }

  #explainFinal(problem: string): Violation {
    const { history, targets = [], hasRequests } = this.#run
    const { target } = this.#delivery
    const evidence = this.#run.evidence.filter(
      (each) => each.kind === 'action' && each.fault !== null,
    )
    const plain = plainViolation('wrong-value', problem, { ...this.#run, evidence })
    if (history === undefined || !hasRequests) return plain

    const found = findWrongStep(
      history,
      target,
      history.contents.outputs[targets.indexOf(target)] ?? [],
    )
    if (found === null) return plain

    const { step, suspects, timeline } = found
    const [cause = 'unknown', ...others] = found.causes
    const faults = this.#run.faults
      .filter(({ number }) => suspects.includes(number))
      .map(({ number, description }) => `fault ${number}: ${description}`)
    const lead = step.isCertain
      ? 'The values went wrong'
      : 'The requests suggest that the values went wrong'
    const summary = `${problem}\n${lead} at step ${step.number} (${faults.join('; ')})`
    return {
      ...plain,
      summary,
      step,
      suspects,
      timeline,
      ...causesOf([cause, ...others], this.#run, step.isCertain),
    }
  }

  #explainStray(): Violation {
    const { target, unexpected } = this.#delivery
    const stray = unexpected[0] as (typeof unexpected)[number]
    const [id] = target.outputIds(stray)
    const name = target.describeOutputId()
    const problem =
      id === undefined
        ? `has no ${name}`
        : `has the ${name} ${quote(id)}, which is not in the input`
    const summary = `The output record in ${describePosition(stray)} ${problem}`
    return {
      ...plainViolation('unexpected', summary, this.#run),
      record: id === undefined ? null : { id, input: null, outputs: [positionOf(stray)] },
      count: unexpected.length,
    }
  }

  #explainLoss(): Violation {
    const { lost, delivered, target } = this.#delivery
    const isLost = new Set(lost.map(({ id }) => id))
    const sample = (topic: string | undefined): readonly RecordHistory[] =>
      delivered
        .filter(
          ({ id, outputs }) => !isLost.has(id) && outputs.some((each) => each.topic === topic),
        )
        .slice(0, SAMPLE_RECORDS)
        .map((each) => this.#historyOf(each))
    // Without their keys, the inputs also show workers that keep the order of each key.
    const unkeyed = delivered
      .filter(({ id }) => this.#index.wasSentOnce(id))
      .map((each) => ({
        ...each,
        input: { ...positionOf(each.input), keyBytes: null, bytes: null, headers: {} },
      }))
    const isConcurrent = findReordered(target, unkeyed).length > 0
    const samples = new Map<string | undefined, readonly RecordHistory[]>()
    const diagnose = (record: Lost): Diagnosis => {
      const [topic] = record.missing
      samples.set(topic, samples.get(topic) ?? sample(topic))
      const history = this.#historyOf(record)
      const context = this.#contextOf(record, history, samples.get(topic) ?? [])
      const diagnoser = this.#run.isConnect === true ? diagnoseConnectorLoss : diagnoseLoss
      return diagnoser(history, { ...context, isConcurrent })
    }
    // A record that reached a broker says more about the cause than those that were queued behind it.
    // If its cause is unknown, though, it may have been acknowledged after the output was read.
    const sent = lost.filter(({ id }) => this.#index.wasSent(id)).slice(0, SAMPLE_RECORDS)
    const record = (sent.find((each) => diagnose(each)[0] !== 'unknown') ??
      lost.find(({ id }) => !this.#index.wasSent(id)) ??
      lost[0]) as Lost
    const [topic = ''] = record.missing
    const place = topic === target.place ? target.name : quote(topic)
    const problem =
      record.outputs.length === 0
        ? `was lost: it is not in ${place}`
        : `lost ${record.missing.length} of the outputs that it had in the baseline, in ${place}`
    const violation = this.#explain('lost', [record], problem, lost.length, diagnose(record))
    const mayBeFiltered =
      violation.cause !== 'offset-reset' &&
      !this.#index.wasSent(record.id) &&
      (target.model === null || lost.length === 1)
    if (violation.remedy === null || !mayBeFiltered || this.#run.isConnect === true)
      return violation
    const hint = target.model === null ? FILTER_HINT : RARE_FILTER_HINT
    return { ...violation, remedy: `${violation.remedy} ${hint}` }
  }

  #contextOf(lost: Lost, history: RecordHistory, others: readonly RecordHistory[]): LossContext {
    const { target, delivered } = this.#delivery
    const { evidence, shutdowns = [] } = this.#run
    const { input, missing } = lost
    const { fetches, produces, commits } = history
    const commit = commits.at(-1)
    const [fromMs, toMs] = [fetches[0]?.atMs ?? 0, commit?.atMs ?? Infinity]
    // Transaction markers and compaction leave gaps, so the last input may be further below the commit.
    const isCovered = (each: Delivered): boolean =>
      each.input.partition === input.partition && each.input.offset < (commit?.offset ?? 0)
    const lastLost = this.#delivery.lost.findLast(isCovered) ?? lost
    const tail = delivered.findLast(
      (each) => isCovered(each) && each.input.offset > lastLost.input.offset,
    )
    const isSink = target.isSink && missing.includes(target.place)
    const wasStored = (record: Delivered): boolean =>
      isSink ||
      this.#historyOf(record).produces.some(
        (send) => isAcknowledged(send) && (send.respondedMs ?? 0) <= toMs,
      )

    // A record that had already failed or been overtaken was not lost by the runner's own restart.
    const isCulprit = (stop: Shutdown): boolean =>
      this.#faults.hasFaultAt(stop.fromMs) ||
      (this.#overtakenMs(lost) > stop.fromMs &&
        !produces.some(({ respondedMs = Infinity }) => respondedMs < stop.fromMs))
    const siblings = delivered
      .filter(
        (each) => isCovered(each) && Math.abs(each.input.offset - input.offset) <= SIBLING_DISTANCE,
      )
      .map((each) => this.#historyOf(each))
      .filter((each) => each.commits[0] === commits[0])

    return {
      others,
      fitsKafkajsDefect: showsKafkajsDefect(evidence, history, siblings),
      wasCurrent: this.#wasCurrent(input, history),
      hadValidOffset: this.#hadValidOffset(input, history),
      hadElection: evidence.some(
        (entry) =>
          entry.kind === 'log' &&
          missing.includes(entry.topic) &&
          entry.atMs >= fromMs &&
          entry.atMs <= toMs,
      ),
      isSink,
      isAccepted: input.partition < 0,
      wasOvertaken:
        tail !== undefined &&
        tail.outputs.some(({ topic }) => missing.includes(topic)) &&
        wasStored(tail),
      isShutdown: shutdowns.some(
        (each) => each.isGraceful && each.fromMs <= toMs && toMs <= each.toMs && isCulprit(each),
      ),
      hadRebalance: this.#faults.wasActive(this.#run.rebalanceFaults, fromMs, toMs),
      wasRedelivered: fetchesOf(evidence, input).length > 1,
      hadDependencyErrors: this.#faults.wasActive(this.#run.dependencyFaults, fromMs, toMs),
      hadWriteErrors: evidence.some(
        (entry) =>
          entry.kind === 'produce' &&
          (entry.error ?? 'NONE') !== 'NONE' &&
          entry.atMs >= fromMs &&
          entry.atMs <= toMs,
      ),
    }
  }

  #wasCurrent(input: RecordPosition, { commits, produces }: RecordHistory): boolean {
    const { evidence } = this.#run
    const commit = commits.at(-1)
    const followsLoss = this.#delivery.lost.some(
      (each) => isSamePartition(each.input, input) && each.input.offset === input.offset - 1,
    )
    if (commit?.offset !== input.offset + 1 || commit.from !== undefined || followsLoss)
      return false

    const later = evidence.slice(evidence.indexOf(commit))
    const exit = later.findIndex((each) => each.kind === 'process' && each.change === 'exited')
    const isProgress = (each: Evidence): boolean =>
      (each.kind === 'commit' && isSamePartition(each, input) && each.offset > commit.offset) ||
      (each.kind === 'produce' && each.isDelivered && !produces.includes(each))
    return exit >= 0 && !later.slice(0, exit).some(isProgress)
  }

  #hadValidOffset(input: RecordPosition, { commits }: RecordHistory): boolean {
    const { evidence, history } = this.#run
    if (history?.contents.deleted.some((each) => isSamePartition(each, input)) === true)
      return false

    return evidence
      .filter((entry) => entry.kind === 'commit')
      .filter((entry) => isSamePartition(entry, input) && entry.group === commits[0]?.group)
      .some(({ error, offset }) => error === 'NONE' && offset >= 0 && offset <= input.offset)
  }

  /** When a reading first had the output of a later input in place of a missing one. */
  #overtakenMs({ input, missing = [] }: Delivered & Partial<Lost>): number {
    const { evidence, targets = [] } = this.#run
    const target = targets.indexOf(this.#delivery.target)
    const keys = missing.map((place) => routeKey(target, { partition: input.partition, place }))
    const reading = evidence.find(
      (each) =>
        each.kind === 'reading' && keys.some((key) => (each.reached.get(key) ?? -1) > input.offset),
    )
    return reading?.atMs ?? Infinity
  }

  #historyOf(record: Delivered): RecordHistory {
    const extra = this.#extraOf(record.input)
    const history =
      this.#histories.get(record) ??
      this.#index.historyOf(record, extra?.isAborted === true ? extra.item : undefined)
    this.#histories.set(record, history)
    return history
  }

  #extraOf({ partition, offset }: RecordPosition): ExtraRecord | undefined {
    return this.#run.extras?.find(({ original, item }) => {
      const position = original ?? item
      return position.partition === partition && position.offset === offset
    })
  }
}

function holderOf(diagnosis: Diagnosis): TimelineOptions['heldIn'] {
  if (diagnosis[0] === 'weak-acks') return 'leader'
  return diagnosis.every((cause) => DISCARDING_CAUSES.has(cause)) ? undefined : 'process'
}

function causesOf(
  [cause, ...others]: Diagnosis,
  { evidence }: RunEvidence,
  isCertain = true,
): Pick<Violation, 'cause' | 'otherCauses' | 'remedy' | 'pointsAtLibrary'> {
  const isShare = evidence.some((entry) => entry.kind === 'fetch' && entry.isShare === true)
  const remedy = (isShare ? SHARE_REMEDIES[cause] : undefined) ?? REMEDIES[cause]
  const causes = { cause, ...(others.length > 0 && { otherCauses: others }), remedy }

  if (cause === 'kafkajs-dropped-partition') return { ...causes, pointsAtLibrary: true }
  return isCertain && cause === 'aborted-not-filtered'
    ? { ...causes, remedy: `${remedy} ${blameLibrary(evidence)}`, pointsAtLibrary: true }
    : causes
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
