import type { Cluster } from '../../../fixture/index.ts'
import { inspect } from 'node:util'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { AGGREGATE_HINT } from './baseline-model.ts'
import { definiteViolation, type Delivery } from './delivery.ts'
import { explainDelivery, plainViolation, type RunEvidence } from './explain.ts'
import type { OutputWatch } from '../watch/output-watch.ts'
import { quote } from '../record-id.ts'
import type {
  Cause,
  CheckReport,
  NegativeControlReport,
  Violation,
  ViolationKind,
} from '../report.ts'
import type { CustomExpectation, DeliveryExpectation, RunContext } from '../scenario.ts'

/** Collects the results of a run's expectations. The first violation is the one that is reported. */
export class Judge {
  readonly checks: CheckReport[] = []
  readonly warnings: string[] = []
  violation: Violation | null = null
  /** Why the run is inconclusive if it has no violation. */
  doubt: string | null = null
  readonly #evidence: () => RunEvidence

  constructor(evidence: () => RunEvidence) {
    this.#evidence = evidence
  }

  fail(kind: ViolationKind, summary: string, cause?: Cause, suspects?: readonly number[]): void {
    const run = this.#evidence()
    const isSuspect = (fault: number | null): boolean => suspects?.includes(fault ?? 0) ?? true
    const faults = run.faults.filter(({ number }) => isSuspect(number))
    const sinceMs =
      suspects === undefined ? 0 : Math.min(...faults.map(({ firedMs }) => firedMs ?? Infinity))
    const evidence = run.evidence.filter(({ atMs }) => atMs >= sinceMs)
    this.violation ??= plainViolation(kind, summary, { ...run, faults, evidence }, cause)
  }

  /**
   * Looks for a violation between two faults, and returns whether it found one. A missing record may
   * still be waiting for a retry in the application, so it is certainly lost only if the application
   * has exited since, or if a broker had acknowledged it.
   */
  async checkSoFar(
    watch: OutputWatch,
    since: { hasExited: boolean; hasLostBroker: boolean; isStillUp: () => Promise<boolean> },
  ): Promise<boolean> {
    const deliveries = await watch.compareSoFar(since.hasExited || since.hasLostBroker)
    // An application with an outbox needs time to send it, which a restart in the meantime takes away.
    const hadTime = await since.isStillUp()
    const isCertain = deliveries.some((delivery) => {
      if (definiteViolation(delivery) !== null) return true
      if (delivery.lost.length === 0 || !hadTime) return false
      return since.hasExited || explainDelivery(delivery, this.#evidence())?.cause === 'weak-acks'
    })
    if (isCertain) this.checkDeliveries(deliveries)
    return isCertain
  }

  checkDeliveries(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      const violation = explainDelivery(delivery, this.#evidence())
      const { target, unlearned } = delivery
      const { guarantee, cluster } = target.comparison as DeliveryExpectation
      const place = `${target.name}${cluster === undefined ? '' : ` on ${cluster}`}`
      const name = target.isFinal ? `final values in ${place}` : `${guarantee} delivery to ${place}`
      if (unlearned[0] !== undefined) {
        this.doubt ??= `the baseline is not repeatable: record ${quote(unlearned[0].id)} has an output, but the baseline predicted none`
      }
      const minOutputs = target.model?.minOutputs ?? 0
      if (delivery.outputs < minOutputs) {
        this.doubt ??= `${place} has ${delivery.outputs} records, but it had ${minOutputs} in the baseline. ${AGGREGATE_HINT}`
      }
      this.checks.push({ name, passed: violation === null, detail: describeCounts(delivery) })
      this.violation ??= violation
    }
  }

  async checkCustom(
    { name, check }: CustomExpectation,
    cluster: Cluster,
    run: RunContext,
  ): Promise<void> {
    let report: CheckReport
    let result: unknown
    try {
      result = await check(cluster, run)
      report =
        result === false
          ? { name, passed: false, detail: 'it returned false' }
          : { name, passed: true, detail: typeof result === 'string' ? result : '' }
    } catch (error) {
      report = { name, passed: false, detail: messageOf(error) }
    }
    const mistake = describeMistake(result)
    if (mistake !== null) {
      throw new ConfigError(
        `check ${quote(name)} returned ${mistake}; to fail, throw or return false`,
      )
    }
    if (isAmbiguous(result)) {
      const value = inspect(result, { maxArrayLength: 5, depth: 1, breakLength: Infinity })
      this.doubt ??= `check ${quote(name)} returned ${value}, which could mean a pass or a failure; return a boolean, or throw to fail`
      return
    }
    this.checks.push(report)
    if (!report.passed) this.fail('check', `Check ${quote(name)} failed: ${report.detail}`)
  }
}

/** A list may be the missing IDs or the stored ones, and the same goes for a count. */
function isAmbiguous(result: unknown): boolean {
  if (result === null || typeof result === 'number' || typeof result === 'bigint') return true
  // This is what `Promise.all` makes of several checks that have passed.
  const hasPassed = (each: unknown): boolean => each === undefined || each === true
  if (Array.isArray(result) && result.length > 0 && result.every(hasPassed)) return false
  return typeof result === 'object' && Symbol.iterator in result
}

/** Recognizes the results of checks that would pass whatever has happened. */
function describeMistake(result: unknown): string | null {
  if (typeof result === 'function') return 'a function without calling it'
  if (result instanceof Error) return `an error (${result.message})`
  const isComparison = ['missing', 'duplicated', 'reordered'].every((key) => key in Object(result))
  return isComparison ? 'the result of compareRecords' : null
}

/** Judges a negative control by the names of what failed in its run. */
export function judgeFailures(
  mustFail: readonly string[],
  failed: readonly string[],
  label: (name: string) => string,
  error: string | null = null,
): Pick<NegativeControlReport, 'isDetected' | 'detail'> {
  const found = mustFail.filter((name) => failed.includes(name)).map(label)
  if (found.length > 0)
    return { isDetected: true, detail: `Failed as expected: ${found.join(', ')}.` }
  const result = failed.length === 0 ? 'it passed' : `it failed ${failed.map(label).join(', ')}`
  const instead = error === null ? result : `it ended with an error: ${error}`
  const expected = mustFail.map(label).join(' or ')
  return { isDetected: false, detail: `Expected a failure of ${expected}, but ${instead}.` }
}

function describeCounts(delivery: Delivery): string {
  const { target, inputs, outputs, lost, duplicated, reordered, unexpected } = delivery
  const { wrong, deadLettered } = delivery
  if (target.isFinal) {
    return `${inputs} input records, ${target.model?.finals?.size} keys, ${wrong.length} wrong`
  }
  const counts = [
    `${inputs} input records`,
    `${outputs} output records`,
    `${lost.length} missing`,
    `${duplicated.length} duplicated`,
    target.comparison.guarantee === 'ordered' && `${reordered.length} out of order`,
    target.comparison.values !== undefined && `${wrong.length} with a wrong value`,
    deadLettered > 0 && `${deadLettered} in a dead letter topic instead`,
    unexpected.length > 0 && `${unexpected.length} without an input`,
  ]
  return counts.filter((count) => count !== false).join(', ')
}
