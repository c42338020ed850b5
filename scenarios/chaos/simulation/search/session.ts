// The state of a worker: the compiled service, and the baseline against which it judges each run.
import type { Recording } from '../../../../dashboard/model/index.ts'
import { present } from '../../../../src/base/assert.ts'
import { SimRandom } from '../../../../src/sim/sim-random.ts'
import { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import type { CompiledService } from '../../../sandbox/modules/program.ts'
import { reportResults, type RunOutcome } from '../../app-outcome.ts'
import { learnBaseline, type LearnedBaseline, type BaselineRun } from '../../baseline.ts'
import { EarlierState } from '../../earlier-state.ts'
import { periodOf, randomFirstId, type InputPlan } from '../../input/input-records.ts'
import { IDS_PER_RUN } from '../../limits.ts'
import { formatEntry } from '../../report-text.ts'
import { comparisonsOf, inputOf, needsBaseline } from '../../scenario-fields.ts'
import { isLocal } from '../effect.ts'
import type { RunPlan } from '../run-plan.ts'
import {
  SimulatedRun,
  type SimulatedResult,
  type SimulatedRunOptions,
} from '../run/simulated-run.ts'
import { hasServers, keepsEarlierRuns, type Subject } from '../subject.ts'
import type { RealRegistry } from '../run/real-registry.ts'
import { isAggregate } from '../../verdict/baseline-model.ts'
import { lessonOf, MAX_DEFAULT_SAMPLE, type LearnedRun } from './lesson.ts'

/** If the IDs do not determine the outputs, every run has to feed all of these. */
const REPLAY_RECORDS = 60
/** An aggregate has faults during all of its inputs. */
const AGGREGATE_RECORDS = 12
/** A multiple of the usual partition counts and filter cycles, which new IDs therefore keep. */
const ID_STRIDE = 3000
/** An output is overdue only after this many times its delay in the baseline. */
const LATE_OUTPUT_FACTOR = 3

export interface TrialOptions {
  /** Finds the source lines. */
  readonly explains?: boolean
  readonly prints?: boolean
  readonly records?: boolean
}

/** The result of a run, as plain data. */
export interface Trial extends Omit<SimulatedResult, 'inputs'> {
  readonly runPlan: RunPlan
  readonly recording: Recording | undefined
}

export interface SessionHost {
  readonly program: CompiledService
  readonly registry: RealRegistry | null
  readonly onEvent: () => void
  readonly print: (text: string) => void
}

export class SearchSession {
  readonly #subject: Subject
  readonly #host: SessionHost
  readonly #needsNewIds: boolean
  readonly #firstId: number
  readonly #state: EarlierState
  #baseline: LearnedBaseline | null = null
  #usualWrites: SimulatedResult['writes'] = []
  #cycle = 1
  #runs = 0

  constructor(subject: Subject, host: SessionHost) {
    const random = SimRandom.ofSeed(subject.seed)
    this.#subject = subject
    this.#host = host
    this.#state = new EarlierState(subject.scenario)
    this.#needsNewIds = keepsEarlierRuns(subject.scenario)
    this.#firstId = this.#needsNewIds
      ? randomFirstId()
      : randomFirstId((limit) => random.below(limit))
  }

  /** If there is no baseline to be had, it returns the outcome of the last run, and may print its output. */
  async learn({ prints }: Pick<TrialOptions, 'prints'> = {}): Promise<LearnedRun | RunOutcome> {
    const { scenario, seed } = this.#subject
    if (!needsBaseline(scenario)) return lessonOf(this.#subject, this.#firstId)

    let last: SimulatedResult | undefined
    let output: string[] = []
    const onOutput = prints === true ? (text: string) => void output.push(text) : undefined

    const run = async ({ firstId, count }: Partial<InputPlan>): Promise<BaselineRun> => {
      const plan = {
        firstId: firstId ?? this.#renew(this.#firstId),
        records: this.#limitRecords(present(count, 'the count'), last),
        faults: [],
      }
      // Another seed shows the fields that depend on time or on chance.
      const subject = { ...this.#subject, seed: last === undefined ? seed : seed + last.endMs }
      output = []
      last = await this.#review(
        await this.#createRun({ subject, plan, baseline: 'learning', onOutput }).run(),
        plan,
      )

      const outcome = reportResults(scenario, seed, [], [last])
      return {
        outcome,
        plan: last.plan,
        observations: [],
        latencyMs: 0,
        isStateless: false,
        ...last.learned,
      }
    }

    const learned = await learnBaseline(scenario, run, REPLAY_RECORDS)
    if (!('models' in learned)) {
      for (const text of output) this.#host.print(text)
      return learned
    }

    this.#baseline = learned
    this.#usualWrites = last?.writes ?? []

    const lesson = lessonOf(this.#subject, this.#firstId, learned, last)
    if (lesson.fixedInputs === null) this.#cycle = Math.min(lesson.fullSample, MAX_DEFAULT_SAMPLE)
    return lesson
  }

  async run(plan: RunPlan, options: TrialOptions = {}): Promise<Trial> {
    const trial = await this.#runOnce(plan, options)

    // Only a complete run can be replayed.
    return trial.wasAbridged && trial.judgement.conclusion.verdict !== 'pass'
      ? this.#runOnce({ ...plan, isAbridged: false }, options)
      : trial
  }

  async #runOnce(wanted: RunPlan, { explains, prints, records }: TrialOptions): Promise<Trial> {
    const { program, print } = this.#host
    const plan = {
      ...wanted,
      firstId: this.#baseline?.replay?.firstId ?? this.#renew(wanted.firstId),
    }
    const page =
      records === true
        ? new (await import('./page-recorder.ts')).PageRecorder(this.#subject)
        : undefined
    const callSites = explains === true ? new CallSites(program) : null

    const run = this.#createRun({
      plan,
      callSites,
      onOutput: prints === true ? print : undefined,
      onAction: (text, atMs, isInjection) => {
        page?.note(text, atMs, isInjection)
        if (prints === true) print(`${formatEntry({ text, atMs })}\n`)
      },
    })

    const finished = await run.run(page?.watch(run.cluster)).finally(() => callSites?.dispose())
    const { inputs: _, ...result } = await this.#review(finished, plan)
    const faults = plan.faults.map((fault, index) =>
      fault.aim === undefined ? fault : { ...fault, at: result.hits[index]?.number ?? fault.at },
    )

    return {
      ...result,
      rules: { ...result.rules, targets: [] },
      runPlan: { firstId: plan.firstId, records: plan.records, faults },
      recording: page?.finish(result),
    }
  }

  async #review(result: SimulatedResult, plan: RunPlan): Promise<SimulatedResult> {
    if (!hasServers(this.#subject.scenario))
      return this.#state.reviewCopy(result, result.writes.some(isLocal))

    const repeat = (): Promise<SimulatedResult> => {
      const firstId = this.#baseline?.replay?.firstId ?? this.#renew(plan.firstId)
      return this.#createRun({ plan: { ...plan, firstId, faults: [] } }).run()
    }

    // A search plans faults only after a run without them has passed.
    return this.#state.review(result, repeat, plan.faults.length > 0)
  }

  #createRun(
    options: Partial<SimulatedRunOptions> & Pick<SimulatedRunOptions, 'plan'>,
  ): SimulatedRun {
    const length = Math.ceil((this.#runs * ID_STRIDE) / IDS_PER_RUN)
    const earlierIds = Array.from({ length }, (_, index) => this.#firstId + index * IDS_PER_RUN)

    const lateMs = LATE_OUTPUT_FACTOR * (this.#baseline?.latencyMs ?? 0)
    const timeoutMs = Math.max(this.#subject.timeoutMs, lateMs)

    return new SimulatedRun({
      ...this.#host,
      subject: { ...this.#subject, timeoutMs },
      baseline: this.#baseline,
      earlierIds,
      usualWrites: this.#usualWrites,
      cycle: this.#cycle,
      callSites: null,
      ...options,
    })
  }

  /** If IDs cannot be reused, returns an unused one with the same remainders. */
  #renew(id: number): number {
    if (!this.#needsNewIds) return id

    this.#runs += 1
    return (Math.ceil(this.#firstId / ID_STRIDE) + this.#runs) * ID_STRIDE + (id % ID_STRIDE)
  }

  /** `last` is the previous run of the baseline, which may have shown an aggregate. */
  #limitRecords(count: number, last: SimulatedResult | undefined): number {
    const { scenario } = this.#subject
    const isDeclared = comparisonsOf(scenario).some(({ guarantee }) => guarantee === 'final-value')
    if (!isDeclared && last?.learned?.observations.some(isAggregate) !== true) return count

    const input = inputOf(scenario)
    return Math.min(
      MAX_DEFAULT_SAMPLE,
      Math.max(AGGREGATE_RECORDS, input === null ? 0 : 2 * periodOf(input)),
    )
  }
}
