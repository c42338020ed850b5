import { KafketteError } from '../../../src/base/errors.ts'
import type { OpenWorkload, WorkloadEvents } from '../external/workload.ts'
import { BACKLOG, DEFAULT_RATE } from './input-feed.ts'
import type { FailedCall } from '../history/history.ts'
import type { Source } from './source.ts'
import type { InputPlan } from './input-records.ts'
import { MAX_RECORDS } from '../limits.ts'
import { externalItem, type Item } from '../record-id.ts'
import { formatMs } from '../format-ms.ts'
import type { RunClock } from '../run-clock.ts'

const MARKERS = 10

export interface WorkloadFeedOptions {
  readonly clock: RunClock
  readonly plan: InputPlan
  readonly timeoutMs: number
  readonly ports: () => readonly number[]
  /** Called if the service gives an ID of its own to an input. */
  readonly onAssigned: (id: string, assignedId: string) => void
  /** Whether the application lags, so that the rate should drop. */
  readonly isBehind?: () => boolean
}

/** Offers IDs to a service at a steady rate. The IDs that it accepts are the run's inputs. */
export class WorkloadFeed implements Source {
  readonly items: Item[] = []
  readonly acceptedMs = new Map<string, number>()
  readonly failures: FailedCall[] = []
  isExhausted = false
  readonly #workload: OpenWorkload
  readonly #clock: RunClock
  readonly #plan: InputPlan
  readonly #timeoutMs: number
  readonly #isBehind: WorkloadFeedOptions['isBehind']
  #offered = 0
  #lastAccepted = 0
  /** The steady feed pauses at this number of accepted IDs. */
  #wanted = Infinity

  constructor(open: (events: WorkloadEvents) => OpenWorkload, options: WorkloadFeedOptions) {
    const { clock, plan, ports, onAssigned } = options
    this.#clock = clock
    this.#plan = plan
    this.#isBehind = options.isBehind
    this.#timeoutMs = options.timeoutMs
    this.#workload = open({
      ports,
      onAccepted: (id, assignedId) => {
        if (assignedId !== id) onAssigned(id, assignedId)
        this.#lastAccepted = Math.max(this.#lastAccepted, Number(id) - (plan.firstId ?? 1) + 1)
        this.acceptedMs.set(id, clock.nowMs())
        this.items.push(externalItem('the workload', this.items.length, { id, value: null }))
      },
      onFailed: (id, problem) => this.failures.push({ id, problem, atMs: clock.nowMs() }),
      onError: (error) => clock.abort(error),
    })
  }

  get lastStatus(): number | undefined {
    return this.#workload.lastStatus
  }

  describeProblem(): readonly string[] {
    const { lastProblem } = this.#workload
    return lastProblem === null ? [] : [`the last failure was: ${lastProblem}`]
  }

  get offered(): number {
    return this.#offered - this.#lastAccepted
  }

  get hasPendingCalls(): boolean {
    return this.#workload.pending.size > 0
  }

  get pendingCalls(): number {
    return this.#workload.pending.size
  }

  listUnaccepted(): readonly string[] {
    const ids = Array.from({ length: this.#offered }, (_, index) => this.#idAt(index))
    return ids.filter((id) => !this.acceptedMs.has(id) && !this.#workload.pending.has(id))
  }

  async run(): Promise<void> {
    while (!this.isExhausted) {
      if (this.items.length < this.#wanted) this.#offer(1)
      await this.#clock.sleep(
        (1000 / DEFAULT_RATE) * (this.#isBehind?.() === true ? BACKLOG.slowdown : 1),
      )
    }
  }

  advance(): void {
    // A workload has no list to divide.
  }

  burst(count: number): Promise<void> {
    return Promise.resolve(this.#offer(count))
  }

  pause(): void {
    this.#wanted = 0
  }

  resume(): void {
    this.#wanted = Infinity
  }

  mark(count = MARKERS): Promise<void> {
    this.#wanted = Math.max(this.#wanted, this.items.length + count)
    return Promise.resolve()
  }

  async awaitAccepted(count: number, everyMs?: number): Promise<void> {
    for (let last = -1; this.items.length < count;) {
      last = this.items.length
      if (await this.#clock.until(this.#timeoutMs, () => this.items.length > last, everyMs))
        continue
      const text = `the service accepted no ID of the workload for ${formatMs(this.#timeoutMs)}`
      throw new KafketteError('APPLICATION', [text, ...this.describeProblem()].join('; '))
    }
  }

  async finish(): Promise<void> {
    if (this.isExhausted) return
    this.isExhausted = true
    await this.#workload.finish()
  }

  read(): Promise<readonly Item[]> {
    return Promise.resolve([...this.items])
  }

  close(): Promise<void> {
    return this.#workload.close()
  }

  #offer(count: number): void {
    const end = Math.min(MAX_RECORDS, this.#offered + count)
    for (; this.#offered < end && !this.#workload.isBusy; this.#offered += 1) {
      this.#workload.offer(this.#idAt(this.#offered))
    }
  }

  #idAt(index: number): string {
    return `${(this.#plan.firstId ?? 1) + index}`
  }
}
