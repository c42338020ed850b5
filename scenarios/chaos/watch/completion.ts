// Gathers the evidence for a verdict: it sends markers, restarts the application and takes readings
// until the history proves a result. Its timers decide only what to try next, and when to give up.
import { isSamePartition } from '../../../failures/history/journal/index.ts'
import { present } from '../../../src/base/assert.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { GRACE_MS, type Application } from '../app/application.ts'
import { formatMs } from '../format-ms.ts'
import { eventsOf, type History } from '../history/history.ts'
import type { Reading } from '../history/reading.ts'
import type { Recorder } from '../history/recorder.ts'
import type { Source } from '../input/source.ts'
import { quote } from '../record-id.ts'
import type { ScenarioStep } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import { findUncommitted, needsCommits } from '../verdict/completeness.ts'
import { HistoryFindings, precedes, type Gap } from '../verdict/findings.ts'
import {
  canRestart,
  endsWithRestart,
  hasEndlessInput,
  isOpaque,
  type Rules,
} from '../verdict/rules.ts'
import { QuietTimer } from './quiet-timer.ts'

const POLL_MS = 100
/** Longer than the default auto-commit interval. */
export const COMMIT_MS = 6000
/** The pause between rounds of markers that arrive, but do not yet show what is awaited. */
const MARK_AGAIN_MS = 1000
/** The restart has already tested a graceful stop. */
const FINAL_GRACE_MS = 500

export interface CompletionOptions {
  readonly clock: RunClock
  readonly history: Recorder
  readonly rules: Rules
  readonly app: Pick<Application, 'pacing' | 'restart' | 'stop'>
  readonly source: Pick<Source, 'isExhausted' | 'hasPendingCalls' | 'pause' | 'mark' | 'finish'>
  /** Adds a reading to the history. */
  readonly reader: { read(): Promise<void> }
  readonly timeoutMs: number
  /** How long a committed record may be missing before a restart is tried. */
  readonly patienceMs: number
  /** The size of a round of markers, instead of the source's default. */
  readonly markers?: number
  /** Names an instance whose consumer has sent no request since then. */
  readonly findSilent?: (sinceMs: number) => string | undefined
  readonly describeStall: (silent: string | null) => Promise<readonly string[]>
  readonly log: (text: string, step: ScenarioStep) => void
}

/** Each public method resolves with whether the run should continue. */
export class Completion {
  readonly #options: CompletionOptions
  #isStopped = false
  #suspectsLoss = false
  #markedMs = 0
  /** The reading with which `drain` began. */
  #drained: Reading | undefined

  constructor(options: CompletionOptions) {
    this.#options = options
  }

  /** Runs between two faults. With `mayRestart`, it also tests whether an overtaken record is lost. */
  async check(mayRestart: boolean): Promise<boolean> {
    const { rules, patienceMs } = this.#options
    const first = await this.#read()
    const hasSuspects = ({ gaps }: HistoryFindings): boolean =>
      gaps.some((gap) => isSuspect(gap) && isDue(gap, first.last))
    if (first.hasViolation || !mayRestart || !canRestart(rules) || !hasSuspects(first)) {
      return !first.hasViolation
    }

    const end = await this.#wait(patienceMs, (findings) => !hasSuspects(findings))
    return end === 'expired' ? this.#proveLoss() : end === 'done'
  }

  /** Runs after the last fault. Unless `keepsMarkers`, it also feeds the rest of the input. */
  async drain(keepsMarkers: boolean): Promise<boolean> {
    const { source, rules, clock, patienceMs, timeoutMs } = this.#options
    if (!hasEndlessInput(rules)) {
      source.pause()
      // The markers must follow a request that is still being retried.
      await clock.until(timeoutMs, () => source.hasPendingCalls !== true, POLL_MS)
    }

    const { last } = await this.#read()
    this.#drained = last
    await this.#mark()
    if (!isOpaque(rules) && !(await this.#settle(last))) return false
    if (keepsMarkers && canRestart(rules)) return true
    if (!(await this.#finish(last))) return false

    // Without outputs or commits, nothing shows when the scenario's own checks can begin.
    const lacksCommits =
      rules.allowUntested.includes('commits') &&
      last.groups.every(({ offsets }) => offsets.size === 0)
    if (rules.targets.length === 0 && lacksCommits) await clock.sleep(patienceMs)
    return true
  }

  /** Restarts the application, to flush what it holds and to test that it resumes at the right offsets. */
  async confirm(): Promise<boolean> {
    const { rules } = this.#options
    if (!(await this.#awaitIdle()) || rules.targets.length === 0) return false

    let since = this.#drained
    if (endsWithRestart(rules)) {
      await this.#restart('to show that it has finished')
      const { last } = await this.#read()
      await this.#mark()
      if (!(await this.#settle(last))) return false
      since = last
    }

    if (!(await this.#awaitCommits())) return false
    if (canRestart(rules) && !(await this.#finish(present(since, 'the reading')))) return false

    await this.#stop()
    return true
  }

  /** Records the first stall. Call it before anything that could let the application recover. */
  async recordStall(quietMs: number, named: string | null): Promise<void> {
    const { history, clock, describeStall, findSilent } = this.#options
    if (history.events.some(({ kind }) => kind === 'timeout')) return

    const silent = named ?? findSilent?.(clock.nowMs() - quietMs / 2) ?? null
    const { gaps, hasViolation } = await this.#read()
    if (hasViolation) return

    history.add({ kind: 'timeout', quietMs, silent, details: await describeStall(silent) })
    this.#suspectsLoss = gaps.some(({ isReleased }) => isReleased)
  }

  /** Ends a stalled run. If committed records are missing, a restart may show that they are lost. */
  async giveUp(quietMs: number, named: string | null = null): Promise<false> {
    await this.recordStall(quietMs, named)
    if (!this.#suspectsLoss || !canRestart(this.#options.rules)) return false

    this.#suspectsLoss = false
    await this.#proveLoss()
    return false
  }

  async #finish(since: Reading): Promise<boolean> {
    const { source, rules } = this.#options
    if (!hasEndlessInput(rules)) await source.finish()
    return this.#settle(since)
  }

  /** Waits until no output is missing, and inputs after `since` have taken every route. */
  async #settle(since: Reading): Promise<boolean> {
    const { history, rules, source, timeoutMs, patienceMs } = this.#options
    let hasTriedProof = false
    let hasPushed = false

    const end = await this.#wait(timeoutMs, async (findings, quietMs) => {
      const { gaps, wrongValues, isConsumed } = findings
      const isDelivered = gaps.length + wrongValues === 0 && (isConsumed || !isOpaque(rules))
      const isConfirmed = await this.#keepMarking(findings, since)
      if (this.#isStopped || (isDelivered && (isConfirmed || source.isExhausted))) return true
      if (quietMs < patienceMs) return false

      // A restart must not repair a route that has not recovered. The markers of a proof can
      // overtake each other too, so a second proof waits for the timeout.
      const mayProve = !hasTriedProof && (isConfirmed || source.isExhausted)
      if (mayProve && (gaps.some(isSuspect) || (wrongValues > 0 && isConsumed))) {
        hasTriedProof = true
        return (await this.#proveLoss()) ? 'progress' : 'ended'
      }

      // A record at the end of the input cannot be overtaken, and only a later one commits past a reset.
      if (!hasPushed && gaps.some((gap) => gap.isReleased || wasReset(gap, history))) {
        hasPushed = true
        await this.#mark()
      }
      return false
    })

    return end === 'expired' ? this.giveUp(timeoutMs) : end === 'done'
  }

  /** Ends the processes that may hold a missing record, and sends two rounds of markers after it. */
  async #proveLoss(): Promise<boolean> {
    const { rules, source, timeoutMs } = this.#options
    if (canRestart(rules)) await this.#restart('to show whether it still has a missing output')

    for (let round = 0; round < 2; round += 1) {
      const { last } = await this.#read()
      await this.#mark()
      const end = await this.#wait(timeoutMs, async (findings) => {
        const isConfirmed = await this.#keepMarking(findings, last, true)
        return isConfirmed || (source.isExhausted && findings.gaps.every((gap) => gap.isReleased))
      })
      if (end !== 'done') return end === 'expired' && this.giveUp(timeoutMs)
    }

    if (!canRestart(rules)) await this.#stop()
    return !(await this.#read()).hasViolation
  }

  /** Returns whether every route is confirmed. Otherwise it sends the markers that may confirm them. */
  async #keepMarking(
    findings: HistoryFindings,
    since: Reading,
    mayLoseMarkers = false,
  ): Promise<boolean> {
    const { clock, rules, patienceMs } = this.#options
    const routes = findings.findUnconfirmed(since)
    const waitedMs = clock.nowMs() - this.#markedMs
    const isIdle = findings.gaps.length === 0

    const lacksMarker = routes.some(
      ({ expected, partition }) => expected < (since.ends.get(partition) ?? 0),
    )
    const areAllReleased = findings.gaps.every(({ isReleased }) => isReleased)
    const isSpent = isIdle
      ? waitedMs >= MARK_AGAIN_MS
      : mayLoseMarkers && areAllReleased && waitedMs >= patienceMs
    if (routes.length > 0 && (isSpent || (lacksMarker && rules.input !== 'finite')))
      await this.#mark()

    return routes.length === 0
  }

  /** A stop before the last commit would be one more fault, which the scenario has not asked for. */
  async #awaitIdle(): Promise<boolean> {
    const { history, rules, source } = this.#options
    if (!hasEndlessInput(rules)) source.pause()

    const { last } = await this.#read()

    let lagging: readonly string[] = []
    const end = await this.#wait(COMMIT_MS, (findings) => {
      lagging = findings.findLagging(last).map(({ groupId }) => groupId)
      return this.#isStopped || lagging.length + findings.gaps.length === 0
    })

    for (const group of end === 'expired' && !hasEndlessInput(rules) ? lagging : []) {
      const message = `The group ${quote(group)} still had a lag ${formatMs(COMMIT_MS)} after the last output, so a crash would repeat records`
      history.add({ kind: 'warning', message })
    }
    return end !== 'ended'
  }

  /** A group may commit only after a number of records, so the markers continue. */
  async #awaitCommits(): Promise<boolean> {
    const { history, rules, clock, timeoutMs } = this.#options
    if (!needsCommits(history, rules)) return true

    const hasCommitted = history.events.some(({ kind }) => kind === 'commit')
    const end = await this.#wait(hasCommitted ? timeoutMs : 0, async (findings) => {
      if (findings.gaps.length > 0) return false
      if (findUncommitted(history, rules, findings) === null) return true
      if (hasCommitted && clock.nowMs() - this.#markedMs >= MARK_AGAIN_MS) await this.#mark()
      return false
    })
    return end !== 'ended'
  }

  /** Takes readings until `step` returns true, the run has a result, or nothing changes for `limitMs`. */
  async #wait(
    limitMs: number,
    step: (findings: HistoryFindings, quietMs: number) => StepResult | Promise<StepResult>,
  ): Promise<'done' | 'ended' | 'expired'> {
    const { clock, app, log } = this.#options
    const timer = new QuietTimer(clock, (text) => log(text, { kind: 'waiting' }))
    let horizon: Reading | undefined

    for (;;) {
      const startedMs = clock.nowMs()
      const findings = await this.#read()
      const readMs = clock.nowMs() - startedMs
      if (findings.hasViolation) return 'ended'

      horizon ??= findings.last
      const quietMs = timer.measure(describeProgress(findings, horizon), limitMs)
      const result = await step(findings, quietMs)
      if (result === true) return 'done'
      if (result === 'ended') return 'ended'
      if (result === 'progress') horizon = undefined
      else if (quietMs >= limitMs) return 'expired'

      // A reading takes CPU time from the brokers.
      await clock.sleep(Math.max(POLL_MS, app.pacing.pollMs, 2 * readMs))
    }
  }

  async #read(): Promise<HistoryFindings> {
    const { reader, history, rules } = this.#options
    await reader.read()
    return new HistoryFindings(history, rules)
  }

  async #mark(): Promise<void> {
    if (!this.#isStopped) await this.#options.source.mark(this.#options.markers)
    this.#markedMs = this.#options.clock.nowMs()
  }

  async #restart(purpose: string): Promise<void> {
    const { app, clock, timeoutMs, log } = this.#options
    const how = {
      graceMs: Math.min(GRACE_MS, timeoutMs),
      reason: `, ${purpose}`,
      log: (_: string, text: string) => log(text, { kind: 'log' }),
    }
    while (!(await app.restart(how))) await clock.sleep(POLL_MS)
  }

  async #stop(): Promise<void> {
    const { app, rules, timeoutMs } = this.#options
    this.#isStopped = true
    await app.stop(canRestart(rules) ? FINAL_GRACE_MS : Math.min(GRACE_MS, timeoutMs))
    await this.#read()
  }
}

type StepResult = boolean | 'progress' | 'ended'

function isSuspect({ isReleased, isOvertaken }: Gap): boolean {
  return isReleased && isOvertaken
}

function wasReset({ record: { input } }: Gap, history: History): boolean {
  return eventsOf(history, 'reset').some(
    (reset) => isSamePartition(reset, input) && reset.offset > input.offset,
  )
}

function isDue({ record }: Gap, reading: Reading): boolean {
  return precedes(record.origin ?? record.input, reading)
}

/** Duplicates and later markers are not progress, or an application in a loop would never time out. */
function describeProgress(
  { gaps, wrongValues, last, required }: HistoryFindings,
  horizon: Reading,
): string {
  const topic = required[0]?.topic ?? ''
  const commits = last.groups.flatMap(({ offsets }) =>
    [...horizon.ends].map(([partition, end]) =>
      Math.min(end, offsets.get(topicPartitionKey(topic, partition)) ?? 0),
    ),
  )
  const missing = gaps.filter((gap) => isDue(gap, horizon)).length

  return [horizon.atMs, missing, wrongValues, commits.reduce((sum, each) => sum + each, 0)].join()
}
