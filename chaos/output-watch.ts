import { ConfigError } from '../src/base/errors.ts'
import { poll, until } from '../src/real/until.ts'
import {
  compareDelivery,
  definiteViolation,
  describePosition,
  outputMatchOf,
  type Delivery,
} from './delivery.ts'
import { describeMatch, quote } from './record-id.ts'
import type { RecordPosition } from './report.ts'
import { formatMs, type RunClock } from './run-clock.ts'
import type { DeliveryExpectation } from './scenario.ts'
import type { RunEnvironment } from './environment.ts'

const POLL_MS = 100
/** How long a complete output must stay unchanged, in case a duplicate is still on its way. */
const COMPLETE_MS = 300
/** How long a record may be missing after the application has committed past it. */
const OVERDUE_MS = 2000

export interface OutputWatchOptions {
  readonly environment: RunEnvironment
  readonly clock: RunClock
  readonly input: string
  readonly expectations: readonly DeliveryExpectation[]
  readonly timeoutMs: number
  /** False if a record may be waiting in an intermediate topic although its offset is committed. */
  readonly isSingleStage: () => boolean
}

/** Compares the output topics with the input while the application runs. */
export class OutputWatch {
  readonly #options: OutputWatchOptions

  constructor(options: OutputWatchOptions) {
    this.#options = options
  }

  async compare(): Promise<readonly Delivery[]> {
    const { environment, input, expectations, timeoutMs } = this.#options
    if (expectations.length === 0) return []
    const outputs = await Promise.all(
      expectations.map((each) => environment.readOutput(each, timeoutMs)),
    )
    // The input is read last, so that it has the source of every output record.
    const inputs = await environment.cluster.read(input, { timeoutMs })
    return expectations.map((each, index) => compareDelivery(each, inputs, outputs[index] ?? []))
  }

  /**
   * Compares while input is still being processed. A record counts as lost only if it stays missing
   * although the application has committed past it.
   */
  async compareSoFar(mayBeLost: boolean): Promise<readonly Delivery[]> {
    const { environment, isSingleStage } = this.#options
    let deliveries = await this.compare()
    const missing = mayBeLost && isSingleStage() ? missingIn(deliveries) : []
    const uncommitted = new Set(await environment.findUncommitted(missing))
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
      const hasProgress = await this.#poll(OVERDUE_MS, async () => {
        deliveries = await this.compare()
        return countOverdue() < before
      })
      if (hasProgress === null) break
    }
    return withOverdue()
  }

  /** Waits until every output has a record from the input. Returns the problem if one has none. */
  async awaitFirstOutput(): Promise<string | null> {
    const { clock, timeoutMs } = this.#options
    let unmatchedSinceMs = Infinity
    let output = ''
    const hasOutput = await this.#poll(timeoutMs, async () => {
      const empty = (await this.compare()).find(({ inputs, lost }) => lost.length === inputs)
      if (empty === undefined) return true
      const { expectation, unexpected } = empty
      output = quote(expectation.output)
      const [sample] = unexpected
      if (sample !== undefined) unmatchedSinceMs = Math.min(unmatchedSinceMs, clock.nowMs())
      if (sample !== undefined && clock.nowMs() - unmatchedSinceMs > OVERDUE_MS) {
        const key = sample.key === null ? 'no key' : `the key ${quote(sample.key)}`
        throw new ConfigError(
          `no record in ${output} matches an input record by ${describeMatch(outputMatchOf(expectation))}; ` +
            `the first has ${key} and the value ${quote(sample.value ?? 'null')}. ` +
            'Match records by the key, header or JSON field that the application preserves',
        )
      }
      return false
    })
    return hasOutput === null
      ? `the application wrote no committed record to ${output} within ${formatMs(timeoutMs)}`
      : null
  }

  /**
   * Waits until the application has processed the input that was written at `positions`.
   * `isStalled` means that it stopped making progress before it had committed those records.
   */
  async drain(
    positions: readonly RecordPosition[],
  ): Promise<{ readonly deliveries: readonly Delivery[]; readonly isStalled: boolean }> {
    const { environment, clock, timeoutMs, isSingleStage } = this.#options
    let progress = ''
    let progressMs = clock.nowMs()
    const options = {
      what: 'the output',
      timeoutMs: Infinity,
      everyMs: POLL_MS,
      signal: clock.signal,
    }
    return until(options, async () => {
      const deliveries = await this.compare()
      const missing = missingIn(deliveries)
      const uncommitted = await environment.findUncommitted(
        deliveries.length > 0 ? missing : positions,
      )
      // Further duplicates are not progress, or an application in a loop would never time out.
      const state = `${missing.length} ${uncommitted.length}`
      if (state !== progress) [progress, progressMs] = [state, clock.nowMs()]
      const quietMs = clock.nowMs() - progressMs
      const isDone = uncommitted.length === 0
      const patienceMs =
        missing.length === 0 ? COMPLETE_MS : isSingleStage() ? OVERDUE_MS : timeoutMs
      const isBroken = deliveries.some((delivery) => definiteViolation(delivery) !== null)
      if (isBroken || (isDone && quietMs >= patienceMs)) return { deliveries, isStalled: false }
      return quietMs >= timeoutMs ? { deliveries, isStalled: !isDone } : null
    })
  }

  #poll(timeoutMs: number, probe: () => Promise<boolean>): Promise<boolean | null> {
    return poll({ timeoutMs, everyMs: POLL_MS, signal: this.#options.clock.signal }, probe)
  }
}

function missingIn(deliveries: readonly Delivery[]): readonly RecordPosition[] {
  return deliveries.flatMap(({ lost }) => lost.map(({ input }) => input))
}
