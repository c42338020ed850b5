// Decides what to check at each phase of a run, and gives the findings to the judge.
import { KafketteError } from '../../src/base/errors.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { AppSession, Flow } from './app-session.ts'
import { findRejectingSink } from './connect/pipeline-deliveries.ts'
import { hasMatches, type Observation } from './verdict/baseline-model.ts'
import { describeStall } from './watch/catch-up.ts'
import { allowHint } from './verdict/coverage.ts'
import { describePosition, type Delivery } from './verdict/delivery.ts'
import type { RunEnvironment } from './environment.ts'
import type { Evidence } from './watch/evidence.ts'
import type { Judge } from './verdict/judge.ts'
import { mismatchError } from './watch/output-watch.ts'
import type { FaultReport } from './report.ts'
import { formatMs, type RunClock } from './run-clock.ts'
import { isGenerated } from './input/input-records.ts'
import { inputOf } from './scenario-fields.ts'
import type { Scenario, ScheduledFault } from './scenario.ts'
import { BURST_RECORDS } from './faults/firing.ts'
import { hasKinds, type NumberedFault } from './faults/schedule.ts'
import type { Supervisor } from './app/supervisor.ts'
import type { Traffic } from './watch/traffic.ts'

/** How long to wait for the last commit. It is longer than the default auto-commit interval. */
const LAG_MS = 6000
const WARM_UP_MS = 500

export interface RunChecksOptions {
  readonly scenario: Scenario
  readonly faults: readonly NumberedFault[]
  /** Parallel to `faults`. */
  readonly reports: readonly FaultReport[]
  readonly environment: RunEnvironment
  readonly session: AppSession
  readonly traffic: Traffic
  readonly judge: Judge
  readonly clock: RunClock
  readonly timeoutMs: number
}

export class RunChecks {
  readonly #options: RunChecksOptions
  /** The number of the application's exits at the last check. */
  #exits = 0

  constructor(options: RunChecksOptions) {
    this.#options = options
  }

  /** Undecodable input counts as a fault. */
  hasFaultFired(): boolean {
    const { session, reports } = this.#options
    return session.feed?.hasUndecodable === true || reports.some(({ firedMs }) => firedMs !== null)
  }

  /** Reports a crash or a stall. Undecodable input is its cause if no other fault has fired. */
  failProgress(kind: 'crashed' | 'stalled', text: string): void {
    const { judge, reports } = this.#options
    const isOnlyFault = reports.every(({ firedMs }) => firedMs === null)
    judge.fail(kind, text, isOnlyFault ? 'undecodable-input' : undefined)
  }

  /** For a baseline run: feeds all of the input at once, and waits for the outputs. */
  async observe({ source, watch }: Flow, supervisor: Supervisor): Promise<readonly Observation[]> {
    const { session, traffic } = this.#options
    const errorOf = (text: string): KafketteError =>
      new KafketteError('APPLICATION', supervisor.withOutput(text))
    await source.finish()
    const { observations, isStalled } = await watch.observeBaseline()
    if (isStalled) {
      this.#onEarlyStall(supervisor)
      return observations
    }
    for (const observation of observations) {
      const { target, outputs } = observation
      const primary = outputs.filter(({ topic }) => target.isPrimary(topic))
      if (primary.length > 0 && !hasMatches(observation))
        throw mismatchError({ ...observation, outputs: primary })
      if (primary.length > 0) continue
      const others = traffic.use.writes.map((topic) => `"${topic}"`).join(', ')
      const hint =
        session.outputs.explainEmpty(target) ?? (others === '' ? null : `it wrote to ${others}`)
      throw errorOf(
        `the application wrote no committed record to ${target.name}${hint === null ? '' : ` (${hint})`}`,
      )
    }
    const hasRedelivery = hasRepeatedFetch(traffic.evidence)
    return observations.map((each) => ({ ...each, hasRedelivery }))
  }

  /** The first fault must find a steady state, whose requests also show the application's habits. */
  async warmUp({ catchUp }: Flow, supervisor: Supervisor): Promise<void> {
    await this.#options.clock.sleep(WARM_UP_MS)
    const stall = await catchUp.wait()
    if (stall !== null) this.#onEarlyStall(supervisor, stall.quietMs)
  }

  /** Returns whether there is a violation after these faults. */
  async checkStep(
    flow: Flow,
    supervisor: Supervisor,
    step: readonly ScheduledFault[],
  ): Promise<boolean> {
    const { faults, reports, judge } = this.#options
    const stall = step.some(({ kind }) => kind !== undefined)
      ? await flow.catchUp.wait()
      : flow.catchUp.stall
    if (stall !== null) {
      const fired = faults.filter((_, index) => reports[index]?.firedMs !== null)
      const suspects = fired
        .filter((each) => each.step === fired.at(-1)?.step)
        .map(({ number }) => number)
      const cause = stall.silent === undefined ? undefined : 'consumer-stopped'
      judge.fail('stalled', stall.text, cause, suspects)
      return true
    }
    const { exits, tracker } = supervisor
    const hasExited = exits > this.#exits
    const hasLostBroker = step.some(({ fault }) => fault === 'kill')
    const wasUp = await tracker.areAllReady()
    const isStillUp = async (): Promise<boolean> => {
      const isUp = wasUp && (await tracker.areAllReady()) && supervisor.exits === exits
      if (isUp) this.#exits = exits
      return isUp
    }
    return judge.checkSoFar(flow.watch, { hasExited, hasLostBroker, isStillUp })
  }

  /** After the last fault: feeds the remaining input, and compares all outputs. */
  async drain({ source, watch }: Flow, supervisor: Supervisor): Promise<void> {
    const { scenario, session, judge, timeoutMs } = this.#options
    const input = inputOf(scenario)
    const { needsEndlessInput } = session.profile
    const continues = needsEndlessInput && (input === null || isGenerated(input))
    const earlier = new Set(continues ? source.items.map(describePosition) : [])
    if (continues) {
      // These show that the connectors still work after the last fault.
      await source.burst(BURST_RECORDS)
      await session.workload?.awaitAccepted(source.items.length + 1)
      await watch.requireInputSoFar()
    } else await source.finish()
    const { deliveries, isStalled } = await watch.drain()
    if (isStalled) judge.fail('stalled', supervisor.withOutput(describeStall(timeoutMs)))
    judge.checkDeliveries(deliveries)
    if (judge.violation !== null) return
    if (session.connectors !== null) judge.doubt ??= findRejectingSink(deliveries, earlier)
    const hasCopies = session.feed?.extras.some(({ isAborted }) => !isAborted) === true
    const allowsCopies = ({ target }: Delivery): boolean =>
      !target.isFinal && target.comparison.guarantee !== 'exactly-once'
    if (hasCopies && deliveries.length > 0 && deliveries.every(allowsCopies)) {
      judge.warnings.push(
        'The guarantee allows duplicates, so the duplicate input did not test idempotence; use --expect exactly-once',
      )
    }
    await this.#checkCommits()
  }

  /** Before the first fault, a stall is a violation only if undecodable input can have caused it. */
  #onEarlyStall(supervisor: Supervisor, quietMs = this.#options.timeoutMs): void {
    const { session, traffic } = this.#options
    if (this.hasFaultFired()) {
      return this.failProgress('stalled', supervisor.withOutput(describeStall(quietMs)))
    }
    const hint =
      session.workload?.problem ??
      (traffic.use.hasCommitted
        ? '. If it skips records on purpose, it must commit their offsets too'
        : `. It never committed. ${allowHint('commits')}`)
    const text = `without any fault, the application made no progress for ${formatMs(quietMs)}, although input remained${hint}`
    throw new KafketteError('APPLICATION', supervisor.withOutput(text))
  }

  /** An application that never commits loses nothing, but only because it starts over every time. */
  async #checkCommits(): Promise<void> {
    const { scenario, faults, environment, session, traffic, judge, clock } = this.#options
    const { feed, hasRequests } = session
    if (feed === null || !hasRequests || scenario.app === undefined) return
    if (scenario.allowUntested?.includes('commits') === true) return
    if (!(await clock.until(LAG_MS, () => traffic.use.hasCommitted))) {
      judge.doubt ??= `the application never committed an offset, so no fault could test its commits. ${allowHint('commits')}`
      return
    }
    if (!hasKinds(faults) || session.profile.needsEndlessInput) return
    const countLag = async (): Promise<number> =>
      (await environment.findUncommitted(feed.items)).length
    if (await clock.until(LAG_MS, async () => (await countLag()) === 0)) return
    judge.warnings.push(
      `The group still had a lag of ${await countLag()} records ${formatMs(LAG_MS)} after the last output, so a restart would repeat them`,
    )
  }
}

function hasRepeatedFetch(evidence: readonly Evidence[]): boolean {
  const lastOffsets = new Map<string, number>()
  return evidence.some((entry) => {
    if (entry.kind !== 'fetch') return false
    const key = topicPartitionKey(entry.topic, entry.partition)
    const isRepeated = entry.from <= (lastOffsets.get(key) ?? -1)
    lastOffsets.set(key, entry.to)
    return isRepeated
  })
}
