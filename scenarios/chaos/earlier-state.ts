// Keeps the state that an earlier run left in a file or a database from being reported as a loss.
import type { RunResult } from './app-outcome.ts'
import { isGenerated } from './input/input-records.ts'
import { commandOf, inputOf } from './scenario-fields.ts'
import type { Scenario } from './scenario.ts'
import { RESET_STATE } from './setup/command-change.ts'
import { findSuspectPlaces, skipsDelivered } from './verdict/skipped-inputs.ts'

const EVIDENCE = {
  repeat: 'A repeat without faults skipped input that had been processed before',
  seek: 'Before any fault, it fetched from an offset that the new topic did not have',
  files: 'It skipped its first inputs without any fault, and its files were not reset',
}

/** Reviews the runs of one scenario. At most one of them is repeated. */
export class EarlierState {
  readonly #scenario: Scenario
  #isRemembered: boolean | undefined

  constructor(scenario: Scenario) {
    this.#scenario = scenario
  }

  /**
   * `repeat` runs the same input without faults, on the state that this run has left. If the
   * application `hasWorked` in an earlier run, a run without any output is suspect too.
   */
  async review<Result extends RunResult>(
    result: Result,
    repeat: () => Promise<RunResult>,
    hasWorked = false,
  ): Promise<Result> {
    const places = this.#findSuspects(result, hasWorked)
    if (places.length === 0) return this.#hintIfSilent(result)
    if (result.skips.hasFetchedBeyondLog) return this.#makeInconclusive(result, 'seek')

    if (this.#isRemembered === undefined) {
      const { skips } = await repeat()
      this.#isRemembered = places.some((place) => skipsDelivered(result.skips, skips, place))
    }
    return this.#isRemembered ? this.#makeInconclusive(result, 'repeat') : result
  }

  /** Like `review`, for a run on a copy of the files, where a repeat would prove nothing. */
  reviewCopy<Result extends RunResult>(result: Result, writesFiles: boolean): Result {
    const isSuspect =
      writesFiles &&
      this.#scenario.setup === undefined &&
      result.faults.length === 0 &&
      this.#findSuspects(result).length > 0 &&
      result.skips.routes.every(({ later }) => later === 0)
    return isSuspect ? this.#makeInconclusive(result, 'files') : this.#hintIfSilent(result)
  }

  #findSuspects(result: RunResult, hasWorked = false): readonly string[] {
    const { judgement, skips, plan, rules } = result
    const { conclusion } = judgement
    const scenario = this.#scenario
    const input = inputOf(scenario)
    const lacksOutputs =
      conclusion.verdict === 'fail'
        ? ['lost', 'stalled'].includes(conclusion.violation.kind)
        : hasWorked && conclusion.verdict === 'error' && skips.isSilent
    if (input === null || !lacksOutputs) return []

    const repeatsIds = plan.firstId === null || rules.input === 'finite' || !isGenerated(input)
    const keepsIds = scenario.setup === undefined && commandOf(scenario) !== null
    return findSuspectPlaces(skips, repeatsIds && keepsIds && input.hasUniqueIds !== true)
  }

  #makeInconclusive<Result extends RunResult>(
    result: Result,
    evidence: keyof typeof EVIDENCE,
  ): Result {
    const reason =
      'some inputs have no output, but state from an earlier run can explain that, such as stored offsets or ' +
      `processed IDs of the application. ${EVIDENCE[evidence]}. ${this.#remedy}`
    const conclusion = { verdict: 'inconclusive', reason } as const
    const changes = this.#scenario.setup === undefined ? [RESET_STATE] : []
    return { ...result, changes, judgement: { ...result.judgement, conclusion, tallies: [] } }
  }

  #hintIfSilent<Result extends RunResult>(result: Result): Result {
    const { judgement, skips } = result
    if (judgement.conclusion.verdict !== 'error' || !skips.isSilent) return result

    const hint = `The application may be skipping the offsets or IDs that it stored in an earlier run. ${this.#remedy}`
    return { ...result, judgement: { ...judgement, warnings: [...judgement.warnings, hint] } }
  }

  get #remedy(): string {
    return this.#scenario.setup === undefined
      ? "Pass --setup 'COMMAND', with a command that deletes that state before each run"
      : '--setup must delete that state too'
  }
}
