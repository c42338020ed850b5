// Collects what happened around a lost record, from which `diagnoseLoss` infers the cause.
import { fetchesOf, type Evidence, type Shutdown } from '../history/evidence.ts'
import { isSamePartition } from '../../../platform/history/entries.ts'
import type { RecordPosition } from '../report.ts'
import { routeKey } from './compare-contents.ts'
import type { Delivered, Delivery, Missing } from './delivery.ts'
import { isAcknowledged, type LossContext, type RecordHistory } from './diagnose.ts'
import { showsKafkajsDefect } from './kafkajs-defect.ts'
import type { RunEvidence } from './run-evidence.ts'
import type { FaultHistory } from './timeline.ts'

/** How far from a lost record to look for others of the same `send` call. */
const SIBLING_DISTANCE = 20

export class LossCircumstances {
  readonly #delivery: Delivery
  readonly #run: RunEvidence
  readonly #faults: FaultHistory
  readonly #historyOf: (record: Delivered) => RecordHistory

  constructor(
    delivery: Delivery,
    run: RunEvidence,
    faults: FaultHistory,
    historyOf: (record: Delivered) => RecordHistory,
  ) {
    this.#delivery = delivery
    this.#run = run
    this.#faults = faults
    this.#historyOf = historyOf
  }

  contextOf(lost: Missing, history: RecordHistory, others: readonly RecordHistory[]): LossContext {
    const { target, delivered } = this.#delivery
    const { evidence, shutdowns = [] } = this.#run
    const { input, missing } = lost
    const { fetches, produces, commits } = history
    const commit = commits.at(-1)
    const fromMs = fetches[0]?.atMs ?? 0
    const toMs = commit?.atMs ?? Infinity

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
      (this.overtakenMs(lost) > stop.fromMs &&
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
  overtakenMs({ input, missing = [] }: Delivered & Partial<Missing>): number {
    const { evidence, targets = [] } = this.#run
    const target = targets.indexOf(this.#delivery.target)
    const keys = missing.map((place) => routeKey(target, { partition: input.partition, place }))
    const reading = evidence.find(
      (each) =>
        each.kind === 'reading' && keys.some((key) => (each.reached.get(key) ?? -1) > input.offset),
    )
    return reading?.atMs ?? Infinity
  }
}
