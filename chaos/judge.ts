import type { Cluster } from '../fixture/index.ts'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { definiteViolation, type Delivery } from './delivery.ts'
import { explainDelivery, plainViolation, type RunEvidence } from './explain.ts'
import type { OutputWatch } from './output-watch.ts'
import { quote } from './record-id.ts'
import type { CheckReport, NegativeControlReport, Violation, ViolationKind } from './report.ts'
import type { CustomExpectation, RunContext, ScheduledFault } from './scenario.ts'

/** Collects the results of a run's expectations. The first violation is the one that is reported. */
export class Judge {
  readonly checks: CheckReport[] = []
  violation: Violation | null = null
  readonly #evidence: () => RunEvidence

  constructor(evidence: () => RunEvidence) {
    this.#evidence = evidence
  }

  fail(kind: ViolationKind, summary: string): void {
    this.violation ??= plainViolation(kind, summary, this.#evidence())
  }

  /**
   * Looks for a violation between two faults, and returns whether it found one. A missing record may
   * still be waiting for a retry in the application, so it is certainly lost only if the application
   * has been killed since, or if a broker had acknowledged it.
   */
  async checkSoFar(watch: OutputWatch, previous: ScheduledFault): Promise<boolean> {
    const isKill = previous.fault === 'kill'
    const deliveries = await watch.compareSoFar(isKill)
    const isCertain = deliveries.some((delivery) => {
      if (definiteViolation(delivery) !== null) return true
      if (!isKill || delivery.lost.length === 0) return false
      if (previous.target === 'app') return true
      return explainDelivery(delivery, this.#evidence())?.cause === 'weak-acks'
    })
    if (isCertain) this.checkDeliveries(deliveries)
    return isCertain
  }

  checkDeliveries(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      const violation = explainDelivery(delivery, this.#evidence())
      const { guarantee, output, cluster } = delivery.expectation
      const place = cluster === undefined ? '' : ` on ${cluster}`
      const name = `${guarantee} delivery to ${quote(output)}${place}`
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
    this.checks.push(report)
    if (!report.passed) this.fail('check', `Check ${quote(name)} failed: ${report.detail}`)
  }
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
  const { expectation, inputs, outputs, lost, duplicated, reordered, unexpected } = delivery
  const counts = [
    `${inputs} input records`,
    `${outputs} output records`,
    `${lost.length} missing`,
    `${duplicated.length} duplicated`,
    expectation.guarantee === 'ordered' && `${reordered.length} out of order`,
    unexpected.length > 0 && `${unexpected.length} without an input`,
  ]
  return counts.filter((count) => count !== false).join(', ')
}
