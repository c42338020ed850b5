// Builds the violations of a report.
import {
  definiteViolation,
  describePosition,
  findReordered,
  type Delivered,
  type Delivery,
} from './delivery.ts'
import {
  diagnoseConnectorLoss,
  diagnoseDuplicate,
  diagnoseLoss,
  isAcknowledged,
  REMEDIES,
  type Diagnosis,
  type LossContext,
  type RecordHistory,
} from './diagnose.ts'
import { fetchesOf, wasReadUncommitted, type Evidence, type Shutdown } from '../history/evidence.ts'
import { reportOf } from '../history/fault-record.ts'
import type { ExtraRecord, History } from '../history/history.ts'
import { listShutdowns } from '../history/processes.ts'
import type { ScheduledFault } from '../scenario.ts'
import type { Rules } from './rules.ts'
import { EvidenceIndex, shorten } from './record-history.ts'
import { quote } from '../record-id.ts'
import type { Cause, FaultReport, RecordPosition, Violation, ViolationKind } from '../report.ts'

const FILTER_HINT = 'If the application drops records on purpose, use a baseline.'
const RARE_FILTER_HINT =
  'If the application drops rare records on purpose, the baseline may have missed them; feed it with --records.'
/** A fault is logged a moment after its first effect. */
const LOG_DELAY_MS = 100
const SAMPLE_RECORDS = 100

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
}

type Lost = Delivery['lost'][number]

export function evidenceOf(history: History, { hasRequests, app }: Rules): RunEvidence {
  const { events, faults, contents } = history
  const numbersOf = (...names: readonly ScheduledFault['fault'][]): readonly number[] =>
    faults.flatMap(({ fault, number }) => (names.includes(fault.fault) ? number : []))

  return {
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
  return { kind, summary, record: null, count: 0, ...actionsOf(run), ...causesOf([cause]) }
}

class Explanation {
  readonly #delivery: Delivery
  readonly #run: RunEvidence
  readonly #index: EvidenceIndex

  constructor(delivery: Delivery, run: RunEvidence) {
    this.#delivery = delivery
    this.#run = run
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
      return this.#explain(kind, [ghost], problem, aborted.length, ['read-uncommitted'])
    }
    if (kind === 'reordered' && late !== undefined) {
      const other = `record ${quote(late.overtakenBy.id)}`
      const [problem, cause] =
        late.isSplit === true
          ? ([
              `is in another partition than ${other}, which has the same key`,
              'key-not-preserved',
            ] as const)
          : ([
              `was written after ${other}, which follows it in the input`,
              'concurrent-sends',
            ] as const)
      return this.#explain(kind, [late, late.overtakenBy], problem, reordered.length, [cause])
    }
    if (kind === 'wrong-value' && bad !== undefined) {
      if (bad.record === null)
        return {
          ...plainViolation(kind, bad.problem, this.#run),
          ...causesOf(this.#whyWrongAggregate()),
          count: wrong.length,
        }
      const problem = `has a wrong output: ${bad.problem}`
      const { fetches, commits } = this.#historyOf(bad.record)
      const hadErrors = this.#wasActive(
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
    const { faults, acceptedMs, hasRequests, shutdowns = [], isConnect = false } = this.#run
    const { id, input, outputs } = record
    const histories = new Map([record, ...others].map((each) => [each.id, this.#historyOf(each)]))
    const isExtra = diagnosis[0] === 'read-uncommitted' || diagnosis[0] === 'duplicate-input'
    const culprit = isExtra ? this.#extraOf(input)?.fault : undefined
    const found = this.#index.timelineOf(histories, faults, culprit, {
      acceptedMs: acceptedMs?.get(id),
      acceptor: isConnect ? 'The source system' : 'The service',
      exitsMs:
        kind === 'lost' && diagnosis[0] !== 'weak-acks'
          ? shutdowns.map(({ fromMs }) => fromMs)
          : [],
    })
    const accepted = isConnect ? 'written to the source system' : 'accepted by the service'
    const origin = input.partition < 0 ? accepted : describePosition(input)
    return {
      kind,
      summary: `Record ${quote(id)} (${origin}) ${problem}`,
      record: { id, input: positionOf(input), outputs: outputs.map(positionOf) },
      count,
      ...(found.timeline.length > 0 ? found : actionsOf(this.#run)),
      ...causesOf(hasRequests && this.#index.isReadable ? diagnosis : ['unknown']),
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

  /** An aggregate has no history per record, so only the application's habits can explain it. */
  #whyWrongAggregate(): Diagnosis {
    const { evidence, extras = [] } = this.#run
    const usesTransactions = (kind: 'produce' | 'commit'): boolean =>
      evidence.some((entry) => entry.kind === kind && entry.isTransactional)
    const causes: Cause[] = []
    if (extras.some(({ isAborted, item }) => isAborted && wasReadUncommitted(evidence, item)))
      causes.push('read-uncommitted')
    if (usesTransactions('produce') && !usesTransactions('commit'))
      causes.push('offsets-outside-transaction')
    return [causes[0] ?? 'unknown', ...causes.slice(1)]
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
    const isConcurrent = findReordered(
      target,
      delivered.filter(({ id }) => this.#index.wasSentOnce(id)),
    ).some(({ isSplit }) => isSplit !== true)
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
      !this.#index.wasSent(record.id) && (target.model === null || lost.length === 1)
    if (violation.remedy === null || !mayBeFiltered || this.#run.isConnect === true)
      return violation
    const hint = target.model === null ? FILTER_HINT : RARE_FILTER_HINT
    return { ...violation, remedy: `${violation.remedy} ${hint}` }
  }

  #contextOf(
    { input, missing }: Lost,
    { fetches, commits }: RecordHistory,
    others: readonly RecordHistory[],
  ): LossContext {
    const { target, delivered } = this.#delivery
    const { evidence, shutdowns = [] } = this.#run
    const commit = commits.at(-1)
    const [fromMs, toMs] = [fetches[0]?.atMs ?? 0, commit?.atMs ?? Infinity]
    const tail = delivered.find(
      (each) =>
        each.input.partition === input.partition && each.input.offset + 1 === commit?.offset,
    )
    const isSink = target.isSink && missing.includes(target.place)
    const wasStored = (record: Delivered): boolean =>
      isSink ||
      this.#historyOf(record).produces.some(
        (send) => isAcknowledged(send) && (send.respondedMs ?? 0) <= toMs,
      )
    return {
      others,
      isSink,
      isAccepted: input.partition < 0,
      wasOvertaken:
        tail !== undefined &&
        tail.input !== input &&
        tail.outputs.some(({ topic }) => missing.includes(topic)) &&
        wasStored(tail),
      isShutdown: shutdowns.some(
        (each) => each.isGraceful && each.fromMs <= toMs && toMs <= each.toMs,
      ),
      hadRebalance: this.#wasActive(this.#run.rebalanceFaults, fromMs, toMs),
      wasRedelivered: fetchesOf(evidence, input).length > 1,
      hadDependencyErrors: this.#wasActive(this.#run.dependencyFaults, fromMs, toMs),
      hadWriteErrors: evidence.some(
        (entry) =>
          entry.kind === 'produce' &&
          (entry.error ?? 'NONE') !== 'NONE' &&
          entry.atMs >= fromMs &&
          entry.atMs <= toMs,
      ),
    }
  }

  #wasActive(numbers: readonly number[] | undefined, fromMs: number, toMs: number): boolean {
    return this.#run.faults.some(
      ({ number, firedMs, endedMs }) =>
        numbers?.includes(number) === true &&
        (firedMs ?? Infinity) <= toMs + LOG_DELAY_MS &&
        (endedMs ?? Infinity) >= fromMs,
    )
  }

  #historyOf(record: Delivered): RecordHistory {
    const extra = this.#extraOf(record.input)
    return this.#index.historyOf(record, extra?.isAborted === true ? extra.item : undefined)
  }

  #extraOf({ partition, offset }: RecordPosition): ExtraRecord | undefined {
    return this.#run.extras?.find(({ original, item }) => {
      const position = original ?? item
      return position.partition === partition && position.offset === offset
    })
  }
}

function causesOf([cause, ...others]: Diagnosis): Pick<
  Violation,
  'cause' | 'otherCauses' | 'remedy'
> {
  return { cause, ...(others.length > 0 && { otherCauses: others }), remedy: REMEDIES[cause] }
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
