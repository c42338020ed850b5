// The state of a worker: the compiled service, and the baseline against which it judges each run.
import type { Recording } from '../../../../fixture/observer/model/recording.ts'
import { present } from '../../../../src/base/assert.ts'
import { SimRandom } from '../../../../src/sim/sim-random.ts'
import { CallSites } from '../../../sandbox/diagnostics/call-sites.ts'
import type { Program } from '../../../sandbox/modules/program.ts'
import { reportResults, type RunOutcome } from '../../app-outcome.ts'
import { learnBaseline, type Baseline, type BaselineRun } from '../../baseline.ts'
import { isGenerated, periodOf, randomFirstId, type InputPlan } from '../../input/input-records.ts'
import { IDS_PER_RUN } from '../../limits.ts'
import { formatEntry } from '../../report-text.ts'
import { inputOf, needsBaseline } from '../../scenario-fields.ts'
import type { RunPlan } from '../run-plan.ts'
import {
  SimulatedRun,
  type SimulatedResult,
  type SimulatedRunOptions,
} from '../run/simulated-run.ts'
import { hasServers, type Subject } from '../subject.ts'
import type { RealRegistry } from '../run/real-registry.ts'

/** If the IDs do not determine the outputs, every run has to feed all of these. */
const REPLAY_RECORDS = 60
const WORKLOAD_RECORDS = 4
const MAX_PARTITIONS = 6
/** A default sample grows up to this size to include every route. */
const MAX_DEFAULT_SAMPLE = 40
/** A multiple of the usual partition counts and filter cycles, which new IDs therefore keep. */
const ID_STRIDE = 3000

/** What a search needs to know of the baseline. */
export interface Lesson {
  readonly summaries: readonly string[]
  readonly firstId: number
  readonly sample: number
  /** The number of inputs that it takes to use every route and every template. */
  readonly fullSample: number
  /** Whether a run may begin with another ID. */
  readonly hasFreeIds: boolean
}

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
  readonly program: Program
  readonly registry: RealRegistry | null
  readonly onEvent: () => void
  readonly print: (text: string) => void
}

export class Session {
  readonly #subject: Subject
  readonly #host: SessionHost
  /** Whether a server keeps the records of earlier runs, so that each run needs new IDs. */
  readonly #needsNewIds: boolean
  readonly #firstId: number
  #baseline: Baseline | null = null
  #cycle = 1
  #runs = 0

  constructor(subject: Subject, host: SessionHost) {
    const random = SimRandom.ofSeed(subject.seed)
    this.#subject = subject
    this.#host = host
    this.#needsNewIds = hasServers(subject.scenario) && subject.scenario.setup === undefined
    this.#firstId = this.#needsNewIds
      ? randomFirstId()
      : randomFirstId((limit) => random.below(limit))
  }

  /** Returns the outcome of the last run if there is no baseline to be had. */
  async learn(): Promise<Lesson | RunOutcome> {
    const { scenario, seed } = this.#subject
    if (!needsBaseline(scenario)) return this.#lessonOf(undefined)

    let last: SimulatedResult | undefined
    const run = async ({ firstId, count }: Partial<InputPlan>): Promise<BaselineRun> => {
      const plan = {
        firstId: firstId ?? this.#renew(this.#firstId),
        records: present(count, 'the count'),
        faults: [],
      }
      // Another seed shows the fields that depend on time or on chance.
      const subject = { ...this.#subject, seed: last === undefined ? seed : seed + last.endMs }
      last = await this.#createRun({ subject, plan, baseline: 'learning' }).run()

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
    if (!('models' in learned)) return learned

    this.#baseline = learned
    const lesson = this.#lessonOf(last)
    if (lesson.hasFreeIds) this.#cycle = Math.min(lesson.fullSample, MAX_DEFAULT_SAMPLE)
    return lesson
  }

  async run(wanted: RunPlan, { explains, prints, records }: TrialOptions = {}): Promise<Trial> {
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

    const { inputs: _, ...result } = await run
      .run(page?.watch(run.cluster))
      .finally(() => callSites?.dispose())
    return {
      ...result,
      rules: { ...result.rules, targets: [] },
      runPlan: plan,
      recording: page?.finish(result),
    }
  }

  #createRun(
    options: Partial<SimulatedRunOptions> & Pick<SimulatedRunOptions, 'plan'>,
  ): SimulatedRun {
    const length = Math.ceil((this.#runs * ID_STRIDE) / IDS_PER_RUN)
    const earlierIds = Array.from({ length }, (_, index) => this.#firstId + index * IDS_PER_RUN)

    return new SimulatedRun({
      ...this.#host,
      subject: this.#subject,
      baseline: this.#baseline,
      earlierIds,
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

  #lessonOf(last: SimulatedResult | undefined): Lesson {
    const { scenario, kafka } = this.#subject
    const { models = [], replay = null } = this.#baseline ?? {}
    const input = inputOf(scenario)
    const isList = input !== null && !isGenerated(input)

    const routes = (last?.inputs ?? []).map((item) =>
      JSON.stringify(
        models.map((model, index) =>
          model
            .expected(last?.rules.targets[index]?.inputId(item) ?? '')
            ?.map(({ topic }) => topic),
        ),
      ),
    )
    const templates = input?.records === undefined || isList ? 1 : periodOf(input)
    const fullSample = Math.max(
      templates,
      ...[...new Set(routes)].map((route) => routes.indexOf(route) + 1),
    )

    const partitions =
      kafka.topics[input?.topic ?? '']?.partitions ?? Number(kafka.properties['num.partitions'])
    const usual = input === null ? WORKLOAD_RECORDS : 2 * Math.min(MAX_PARTITIONS, partitions) + 1
    // The rest of a list serves as markers.
    const limit = Math.min(MAX_DEFAULT_SAMPLE, isList ? Math.ceil(periodOf(input) / 2) : Infinity)

    return {
      summaries: models.map(({ summary }) => summary),
      firstId: this.#firstId,
      sample: Math.min(limit, Math.max(usual, fullSample)),
      fullSample,
      hasFreeIds: replay === null && !isList,
    }
  }
}
