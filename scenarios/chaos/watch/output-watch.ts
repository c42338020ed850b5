import { ConfigError } from '../../../src/base/errors.ts'
import { poll } from '../../../src/real/until.ts'
import { findNotOvertaken, refineDeliveries } from '../connect/pipeline-deliveries.ts'
import { isFilteredTail, isUniform, type Observation } from '../verdict/baseline-model.ts'
import { HeldRecords } from './held-records.ts'
import { QuietTimer } from './quiet-timer.ts'
import {
  compareDelivery,
  definiteViolation,
  describePosition,
  type Delivery,
} from '../verdict/delivery.ts'
import type { RunEnvironment } from '../environment.ts'
import type { Source } from '../input/input-feed.ts'
import type { Outputs } from './outputs.ts'
import { quote, textOf, type Item } from '../record-id.ts'
import { formatMs, type RunClock } from '../run-clock.ts'

const POLL_MS = 100
/** How long a complete output must stay unchanged, in case a duplicate is still on its way. */
const COMPLETE_MS = 300
/** The same in a baseline run, in which a second output of each input may be in a producer's buffer. */
const BASELINE_COMPLETE_MS = 1200
/** How long a record may be missing after the application has committed past it. */
const OVERDUE_MS = 2000
/** The same without a commit to go by. It is longer than the default auto-commit interval. */
const UNCOMMITTED_MS = 10_000

export interface OutputWatchOptions {
  readonly environment: RunEnvironment
  readonly clock: RunClock
  readonly source: Source
  readonly outputs: Outputs
  readonly timeoutMs: number
  /** As in `AppProfile`. Not every missing record is then a loss. */
  readonly needsEndlessInput: boolean
  /** The pause between two comparisons. */
  readonly pollMs?: number
  /** False if a record may be waiting in an intermediate topic although its offset is committed. */
  readonly isSingleStage: () => boolean
  /** Whether the application has committed everything that it wrote to intermediate topics; null if unknown. */
  readonly areStagesDrained: () => Promise<boolean | null>
  /** True if the application does not commit, so that its offsets say nothing. */
  readonly lacksCommits: () => boolean
  /** The records of aborted transactions that the application may have seen. */
  readonly aborted: () => readonly Item[]
  readonly onWaiting: (text: string) => void
}

/** Compares the outputs with the input while the application runs. */
export class OutputWatch {
  readonly #options: OutputWatchOptions
  #required: ReadonlySet<string> | null = null

  constructor(options: OutputWatchOptions) {
    this.#options = options
  }

  async compare(): Promise<readonly Delivery[]> {
    const { aborted, needsEndlessInput } = this.#options
    const deliveries = (await this.#observe()).map(({ target, inputs, outputs }) =>
      compareDelivery(target, inputs, outputs, aborted()),
    )
    return needsEndlessInput ? refineDeliveries(deliveries, this.#required) : deliveries
  }

  /** For connectors, whose input continues: later inputs need not have outputs. */
  async requireInputSoFar(): Promise<void> {
    const { source, timeoutMs } = this.#options
    this.#required = new Set((await source.read(timeoutMs)).map(describePosition))
  }

  /**
   * Compares while input is still being processed. A record counts as lost only if it stays missing
   * although the application has committed past it.
   */
  async compareSoFar(mayBeLost: boolean): Promise<readonly Delivery[]> {
    const { isSingleStage } = this.#options
    let deliveries = await this.compare()
    const missing = mayBeLost && isSingleStage() ? missingIn(deliveries) : []
    const uncommitted = new Set(await this.#findPending(missing, deliveries))
    const overdue = new Set(missing.filter((each) => !uncommitted.has(each)).map(describePosition))
    const withOverdue = (): readonly Delivery[] =>
      deliveries.map((delivery) => ({
        ...delivery,
        lost: delivery.lost.filter(({ input }) => overdue.has(describePosition(input))),
      }))
    const countOverdue = (): number => missingIn(withOverdue()).length
    // The application may still have records queued, so keep waiting as long as some arrive.
    while (countOverdue() > 0) {
      const before = countOverdue()
      const hasProgress = await this.#poll(this.#overdueMs(), async () => {
        deliveries = await this.compare()
        return countOverdue() < before
      })
      if (hasProgress === null) break
    }
    return withOverdue()
  }

  /** Waits until every output has a record from the input. Returns the problem if one has none. */
  async awaitFirstOutput(): Promise<string | null> {
    const { clock, timeoutMs, outputs } = this.#options
    let unmatchedSinceMs = Infinity
    let [name, problem] = ['', null as string | null]
    const hasOutput = await this.#poll(timeoutMs, async () => {
      const empty = (await this.compare()).find(({ target, inputs, delivered, lost }) =>
        target.isFinal ? false : inputs === 0 || (delivered.length === 0 && lost.length > 0),
      )
      if (empty === undefined) return true
      const { target, unexpected } = empty
      name = target.name
      problem = outputs.explainEmpty(target)
      const [sample] = unexpected
      if (sample !== undefined) unmatchedSinceMs = Math.min(unmatchedSinceMs, clock.nowMs())
      if (sample !== undefined && clock.nowMs() - unmatchedSinceMs > OVERDUE_MS) {
        throw mismatchError({ target, inputs: [], outputs: unexpected })
      }
      return false
    })
    if (hasOutput !== null) return null
    const reason = problem === null ? '' : ` (${problem})`
    return `the application wrote no committed record to ${name} within ${formatMs(timeoutMs)}${reason}`
  }

  /**
   * Waits until the application has processed the input. `isStalled` means that it stopped making
   * progress before it had committed those records.
   */
  async drain(): Promise<{
    readonly deliveries: readonly Delivery[]
    readonly isStalled: boolean
  }> {
    const { source } = this.#options
    let deliveries: readonly Delivery[] = []
    const isDone = await this.#settle(COMPLETE_MS, async () => {
      deliveries = await this.compare()
      const missing = missingIn(deliveries)
      const wrong = deliveries.reduce((sum, each) => sum + each.wrong.length, 0)
      // Only the offsets show whether an aggregate or a custom check has all of its input.
      const isOpaque = deliveries.length === 0 || deliveries.some(({ target }) => target.isFinal)
      return {
        // Further duplicates are not progress, or an application in a loop would never time out.
        state: `${missing.length} ${wrong}`,
        awaited: isOpaque ? source.items : missing,
        isComplete: missing.length + wrong === 0,
        isBroken: deliveries.some((delivery) => definiteViolation(delivery) !== null),
        deliveries,
      }
    })
    return { deliveries, isStalled: !isDone }
  }

  /** Waits for the outputs of a run without faults, in which any input may have none. */
  async observeBaseline(): Promise<{
    readonly observations: readonly Observation[]
    readonly isStalled: boolean
  }> {
    const { source, timeoutMs, areStagesDrained } = this.#options
    let observations: readonly Observation[] = []
    const hasOutput = async (): Promise<boolean> =>
      (await this.#observe()).every(({ outputs }) => outputs.length > 0)
    // An application may commit long before it first flushes its results.
    if ((await this.#poll(timeoutMs, hasOutput)) === null) {
      return { observations: await this.#observe(), isStalled: false }
    }
    const isDone = await this.#settle(BASELINE_COMPLETE_MS, async () => {
      // The outputs are read after the commits, so that they include those of the last stage.
      const isDrained = (await areStagesDrained()) !== false
      observations = await this.#observe()
      const isComplete = isDrained && observations.every(isUniform)
      const state = observations.map(({ outputs }) => outputs.length).join()
      const looksSkipped = (tail: readonly Item[]): boolean =>
        observations.every((each) => isFilteredTail(each, tail))
      return {
        state,
        awaited: isComplete ? [] : source.items,
        isComplete,
        isBroken: false,
        looksSkipped,
      }
    })
    return { observations, isStalled: !isDone }
  }

  /** Returns false if the application stopped making progress before it had committed `awaited`. */
  async #settle(
    completeMs: number,
    probe: () => Promise<{
      readonly state: string
      readonly awaited: readonly Item[]
      readonly isComplete: boolean
      readonly isBroken: boolean
      readonly deliveries?: readonly Delivery[]
      readonly looksSkipped?: (uncommitted: readonly Item[]) => boolean
    }>,
  ): Promise<boolean> {
    const { clock, timeoutMs, areStagesDrained, lacksCommits, onWaiting } = this.#options
    const timer = new QuietTimer(clock, onWaiting)
    let isDone = false
    // This is not progress, or a record that circles through a retry topic would never time out.
    let drainedSinceMs = -Infinity
    await this.#poll(Infinity, async () => {
      // The runner may be paused during a probe, whose results then say nothing about that time.
      const probedMs = clock.nowMs()
      const { state, awaited, isComplete, isBroken, deliveries = [], looksSkipped } = await probe()
      const uncommitted = lacksCommits()
        ? notPassed(awaited, deliveries)
        : await this.#findPending(awaited, deliveries)
      const isCertain = isComplete && (awaited.length === 0 || !lacksCommits())
      const isInTransit = !isCertain && (await areStagesDrained()) !== true
      drainedSinceMs = isInTransit ? Infinity : Math.min(drainedSinceMs, clock.nowMs())
      const isSkipped = uncommitted.length > 0 && looksSkipped?.(uncommitted) === true
      const overdueMs = isSkipped ? UNCOMMITTED_MS : this.#overdueMs()
      const isDrained = probedMs - drainedSinceMs >= overdueMs
      const patienceMs = isCertain ? completeMs : isDrained ? overdueMs : timeoutMs
      isDone = isBroken || isSkipped || uncommitted.length === 0
      const limitMs = isDone ? patienceMs : timeoutMs
      const quietMs = timer.measure(`${state} ${uncommitted.length}`, limitMs)
      return isBroken || quietMs - (clock.nowMs() - probedMs) >= limitMs
    })
    return isDone
  }

  /** The records that the application has not passed yet, and may therefore still deliver. */
  async #findPending(
    records: readonly Item[],
    deliveries: readonly Delivery[],
  ): Promise<readonly Item[]> {
    const { environment, needsEndlessInput } = this.#options
    const uncommitted = await environment.findUncommitted(records)
    return needsEndlessInput ? [...uncommitted, ...findNotOvertaken(deliveries)] : uncommitted
  }

  /** A service that stores what it accepts, as with an outbox table, may send it seconds later. */
  #overdueMs(): number {
    const { source, lacksCommits } = this.#options
    return lacksCommits() || source.items[0]?.partition === -1 ? UNCOMMITTED_MS : OVERDUE_MS
  }

  async #observe(): Promise<readonly Observation[]> {
    const { source, outputs, timeoutMs } = this.#options
    if (outputs.targets.length === 0) return []
    const held = new HeldRecords()
    const all = await Promise.all(outputs.targets.map((target) => outputs.read(target, held)))
    // The input is read last, so that it has the source of every output record.
    const inputs = await source.read(timeoutMs)
    return outputs.targets.map((target, index) => {
      outputs.assertFresh(target, inputs)
      return { target, inputs, outputs: all[index] ?? [] }
    })
  }

  /** Probes once more after a timeout, because the last probe may have begun long before it. */
  async #poll(timeoutMs: number, probe: () => Promise<boolean>): Promise<boolean | null> {
    const { clock, pollMs = POLL_MS } = this.#options
    const result = await poll({ timeoutMs, everyMs: pollMs, signal: clock.signal }, probe)
    return result ?? ((await probe()) || null)
  }
}

export function mismatchError({ target, outputs: [sample] }: Observation): ConfigError {
  const text = textOf(sample?.keyBytes ?? null)
  const key = text === null ? 'no key' : `the ${target.isSink ? 'ID' : 'key'} ${quote(text)}`
  return new ConfigError(
    `no record in ${target.name} matches an input record by ${target.describeOutputId()}; ` +
      `the first has ${key} and the value ${quote(textOf(sample?.bytes ?? null) ?? 'null')}. ` +
      'Match records by the key, header or JSON field that the application preserves',
  )
}

function missingIn(deliveries: readonly Delivery[]): readonly Item[] {
  return deliveries.flatMap(({ lost }) => lost.map(({ input }) => input))
}

/** Without commits, the application has passed a record if it has delivered a later one. */
function notPassed(records: readonly Item[], deliveries: readonly Delivery[]): readonly Item[] {
  const delivered = deliveries.flatMap((each) => each.delivered.map(({ input }) => input))
  if (delivered.length === 0) return []
  const last = new Map(delivered.map(({ partition, offset }) => [partition, offset]))
  return records.filter(({ partition, offset }) => offset > (last.get(partition) ?? -1))
}
