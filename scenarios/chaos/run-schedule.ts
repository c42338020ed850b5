// Runs the faults of one seed. A violation ends its run, so the remaining faults get a new cluster.
import { reportResults, type RunOutcome, type RunResult } from './app-outcome.ts'
import { FAULT_KINDS } from './faults/fault-kinds.ts'
import { CHECKS, type CheckName } from './faults/first-checks.ts'
import { hasFired, reportOf, type NumberedFault } from './history/fault-record.ts'
import { formatCheck, formatGroup } from './report-text.ts'
import type { ScenarioStep, Violation, ViolationGroup } from './report.ts'
import { mergeFaults } from './run-parts.ts'
import { dependencyNames } from './scenario-fields.ts'
import type { Scenario } from './scenario.ts'
import { listFaults } from './shrink-schedule.ts'
import { isAccepted, withViolations } from './verdict/accepted.ts'
import { categoryOf, hasSameCause, isSameMistake, listMistakes } from './verdict/mistakes.ts'

/** The time for further runs once the verdict is `fail`, and once the service's code has a mistake. */
const LIMITS_MS = { any: 180_000, code: 30_000 } as const

export interface ScheduleOptions {
  readonly scenario: Scenario
  readonly seed: number
  /** The violations of the data hazards, which ran before. */
  readonly earlier?: readonly ViolationGroup[] | undefined
  /** Runs these faults on new clusters, and returns the result of each cluster. */
  readonly run: (faults: readonly NumberedFault[]) => Promise<readonly RunResult[]>
  readonly endsAtViolation?: boolean
  readonly rerun: (numbers: readonly number[]) => string
  readonly onProgress: (text: string, step: ScenarioStep) => void
  /** Called right after a run whose violation has become the first of the report. */
  readonly onFirstViolation: () => void
}

export interface ScheduleResult {
  readonly outcome: RunOutcome
  /** The run that had `outcome.violation`. */
  readonly failing: RunOutcome | undefined
}

interface Finding extends ViolationGroup {
  runs: number
  readonly result: RunResult
}

export class ScheduleRunner {
  readonly #options: ScheduleOptions
  readonly #faults: readonly NumberedFault[]
  /** The faults that have yet to run, and those that will not, with the reason. */
  readonly #queue: Set<NumberedFault>
  readonly #skipped = new Map<NumberedFault, string>()
  readonly #results: RunResult[] = []
  readonly #findings: Finding[] = []
  /** The runs that an accepted violation has ended, with the number of the fault that caused it. */
  readonly #accepted = new Map<RunResult, number>()
  readonly #leftMs: Record<keyof typeof LIMITS_MS, number> = { ...LIMITS_MS }
  #tookMs = 0

  constructor(faults: readonly NumberedFault[], options: ScheduleOptions) {
    this.#options = options
    this.#faults = faults
    this.#queue = new Set(faults)
  }

  /** With `listsAllChecks`, a check that has no fault prints the reason. */
  async run(listsAllChecks: boolean): Promise<ScheduleResult> {
    for (const name of CHECKS) await this.#runCheck(name, listsAllChecks)
    if (this.#queue.size > 0 || this.#results.length === 0) await this.#runFaults([...this.#queue])

    for (let next = selectNext(this.#queue); next.length > 0; next = selectNext(this.#queue)) {
      const { any, code } = this.#leftMs
      if (Math.min(any, code) <= 0 || this.#options.endsAtViolation === true) {
        this.#skip(() => true, 'the time for further runs after a violation had ended')
        break
      }

      const text = `Continuing on a new cluster with ${listFaults(numbersOf(next))}`
      this.#options.onProgress(text, { kind: 'log' })
      const failures = this.#findings.filter((each) => !each.isAccepted)
      const startedMs = this.#tookMs
      await this.#runFaults(next)

      if (failures.length > 0) this.#leftMs.any -= this.#tookMs - startedMs
      if (failures.some(({ violation }) => categoryOf(violation) === 'code'))
        this.#leftMs.code -= this.#tookMs - startedMs
    }

    return this.#conclude()
  }

  async #runCheck(name: CheckName, listsAll: boolean): Promise<void> {
    const { scenario, onProgress } = this.#options
    const faults = [...this.#queue].filter(({ fault }) => fault.check === name)
    if (faults.length === 0 && !listsAll) return

    const lacksProxy = name === 'database error' && dependencyNames(scenario).length === 0
    const known = this.#findings.length
    let result: RunOutcome | string = lacksProxy
      ? 'no database is behind the proxy'
      : 'it was not selected'
    if (faults.length > 0) result = this.#report(faults, await this.#runFaults(faults))
    else if (this.#faults.some(({ fault }) => fault.check === name)) return

    const [group] = this.#findings.slice(known).map(toGroup)
    onProgress(formatCheck(name, result, scenario.accept), { kind: 'check', name, group })
  }

  async #runFaults(faults: readonly NumberedFault[]): Promise<readonly RunResult[]> {
    const first = this.#findFirst()
    const results = await this.#options.run(faults)
    this.#results.push(...results)
    this.#tookMs += Math.max(...results.map(({ tookMs }) => tookMs))

    for (const each of faults) if (!isWatch(each)) this.#queue.delete(each)
    for (const result of results) this.#review(result)
    if (this.#findFirst() !== first) this.#options.onFirstViolation()

    if (results.some(({ judgement }) => judgement.conclusion.verdict === 'error')) {
      const ended = mergeFaults(faults, results).filter((it) => it.outcome.state === 'pending')
      this.#requeue(numbersOf(ended))
      this.#skip(() => true, 'an error ended the run')
    }
    return results
  }

  /** Records the violation of a run, and queues the faults that it has kept from being tested. */
  #review(result: RunResult): void {
    const { faults } = result
    const { violation } = this.#report(faults, [result])
    if (violation === null) return

    const fired = faults.filter(hasFired)
    const suspects = violation.suspects.length > 0 ? violation.suspects : numbersOf(fired)
    const isRepeat = this.#findings.some((each) => isSameMistake(each.violation, violation))
    const finding = this.#record(violation, result, suspects)

    const culprit = fired.find(({ number }) => number === suspects.at(-1))
    const firedMs = (culprit && reportOf(culprit).firedMs) ?? -Infinity
    const untested = faults.filter((each) => {
      const { outcome, fault, number, step } = each
      if (each === culprit || isWatch(each)) return false
      if (outcome.state !== 'fired')
        return outcome.state === 'pending' || step > (culprit?.step ?? 0)
      // The schedule checks the application only after a fault with a kind, and a pass must be certain.
      const isUnchecked = fault.kind === undefined || suspects.includes(number)
      return outcome.firedMs > firedMs || (finding.isAccepted && isUnchecked)
    })
    this.#requeue(numbersOf(untested))
    if (culprit === undefined) return this.#skip(() => true, 'a violation occurs without any fault')

    for (const each of this.#queue) if (each.number === culprit.number) this.#queue.delete(each)
    if (finding.isAccepted) {
      this.#accepted.set(result, culprit.number)
      // A pass needs a run that reaches its end.
      if (this.#accepted.size === this.#results.length && selectNext(this.#queue).length === 0)
        this.#requeue(numbersOf(fired.filter((each) => each !== culprit)))
      return
    }

    // A stall takes long to prove. The faults that show a setting may also show a mistake in the code.
    const isCostly = isRepeat || violation.kind === 'stalled' || violation.kind === 'crashed'
    if (isCostly && categoryOf(violation) !== 'setting') {
      const isAlike = ({ fault }: NumberedFault): boolean =>
        fault.check === undefined && fault.kind === culprit.fault.kind
      this.#skip(isAlike, `a violation would probably recur, as with fault ${culprit.number}`)
    }
  }

  #record(violation: Violation, result: RunResult, suspects: readonly number[]): Finding {
    const { scenario, rerun, onProgress } = this.#options
    const known = this.#findings.find((each) => hasSameCause(each.violation, violation))
    if (known !== undefined) {
      known.runs += 1
      return known
    }

    const accepted = isAccepted(violation, scenario.accept)
    const group = { violation, runs: 1, isAccepted: accepted, rerun: rerun(suspects) }
    const finding = { ...group, result }
    this.#findings.push(finding)
    // A check prints a line of its own.
    if (result.faults.every(({ fault }) => fault.check === undefined))
      onProgress(formatGroup(group), { kind: 'violation', group })
    return finding
  }

  #requeue(numbers: readonly number[]): void {
    for (const each of this.#faults) {
      if (numbers.includes(each.number) && each.fault.check === undefined) this.#queue.add(each)
    }
  }

  #skip(test: (fault: NumberedFault) => boolean, reason: string): void {
    for (const each of [...this.#queue].filter(test)) {
      this.#queue.delete(each)
      if (!isWatch(each)) this.#skipped.set(each, reason)
    }
  }

  /** The violation that the report describes first, unless all are accepted. */
  #findFirst(): Finding | undefined {
    return listMistakes(this.#findings.filter((each) => !each.isAccepted))[0]?.[0]
  }

  #conclude(): ScheduleResult {
    const { scenario, seed, earlier = [] } = this.#options
    const first = this.#findFirst()
    const judged = this.#results.filter((each) => !this.#accepted.has(each))
    const results = (judged.length > 0 ? judged : this.#results).toSorted(
      (a, b) => Number(b === first?.result) - Number(a === first?.result),
    )

    const faults = mergeFaults(this.#faults, this.#results)
    const outcome = reportResults(scenario, seed, faults, results)
    const untested = [...this.#listUntested(outcome), ...(outcome.untested ?? [])]
    const undecided = first && results.find(({ judgement }) => 'reason' in judgement.conclusion)
    const reason = undecided && this.#report(undecided.faults, [undecided]).error
    const warnings = [
      ...(outcome.warnings ?? []),
      ...(reason ? [`Another run had no verdict: ${reason}`] : []),
    ]

    const total = {
      ...outcome,
      tookMs: this.#tookMs,
      ...(untested.length > 0 && { untested }),
      ...(warnings.length > 0 && { warnings }),
    }
    const failing = results.find(({ judgement }) => judgement.conclusion.verdict === 'fail')
    return {
      outcome: withViolations(total, [...earlier, ...this.#findings.map(toGroup)], scenario),
      failing: failing && this.#report(failing.faults, [failing]),
    }
  }

  #listUntested({ verdict }: RunOutcome): readonly string[] {
    const byReason = Map.groupBy(this.#skipped, ([, reason]) => reason)
    const skipped = [...byReason].map(([reason, entries]) => {
      const faults = entries.map(([fault]) => fault).sort((a, b) => a.number - b.number)
      const kinds = [...new Set(faults.flatMap(({ fault }) => fault.kind ?? []))].join(', ')
      return `${listFaults(numbersOf(faults))}${kinds === '' ? '' : ` (${kinds})`}, because ${reason}`
    })

    const culprits = listFaults([...this.#accepted.values()])
    const hidden = `other violations after ${culprits}, because an accepted one ended the run`
    return [...(verdict === 'error' ? [] : skipped), ...(this.#accepted.size > 0 ? [hidden] : [])]
  }

  #report(faults: readonly NumberedFault[], results: readonly RunResult[]): RunOutcome {
    const { scenario, seed } = this.#options
    return reportResults(scenario, seed, mergeFaults(faults, results), results)
  }
}

/**
 * The faults of the next run after a violation. Runs are short, so that the time limit can take effect,
 * and those of the dependencies come first, because they find the most mistakes.
 */
function selectNext(queue: ReadonlySet<NumberedFault>): readonly NumberedFault[] {
  const all = [...queue].sort((a, b) => a.number - b.number)
  const pending = all.filter((each) => !isWatch(each))
  const steps = pending
    .filter(({ fault }) => FAULT_KINDS[fault.kind ?? '']?.class === 'dependency')
    .map(({ step }) => step)
  const part = pending.find(({ fault }) => fault.part !== undefined)?.fault.part

  const next = pending.filter(({ step, fault }) =>
    steps.length > 0 ? steps.includes(step) : (fault.part ?? part) === part,
  )
  return next.length === 0 ? [] : all.filter((each) => isWatch(each) || next.includes(each))
}

function toGroup({ violation, runs, isAccepted: accepted, rerun }: Finding): ViolationGroup {
  return { violation, runs, isAccepted: accepted, rerun }
}

/** This fault stays armed beside the others, so it joins every run until it has caused a violation. */
function isWatch({ fault }: NumberedFault): boolean {
  return fault.fault === 'kill-if-ahead'
}

function numbersOf(faults: readonly NumberedFault[]): readonly number[] {
  return faults.map(({ number }) => number)
}
