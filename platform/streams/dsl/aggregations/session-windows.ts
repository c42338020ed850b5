import { present } from '../../../../src/base/assert.ts'
import type { OperatorContext } from '../../api/processor.ts'
import { NO_HEADERS, type Windowed } from '../../api/record.ts'
import type { SessionStore } from '../../api/stores.ts'
import { isNull } from '../api/arguments.ts'
import type { SessionWindows } from '../api/windows.ts'
import type { AnyRecord } from '../graph/dsl-graph.ts'
import { UpdateForwarder, type OldValues } from '../graph/table-output.ts'
import type { Aggregation } from './aggregation.ts'
import { FinalResults } from './final-results.ts'
import { OperatorTime } from './window-table.ts'

export interface SessionTableOptions {
  readonly aggregation: Aggregation
  readonly storeName: string
  readonly windows: SessionWindows
  readonly emitsOnClose: boolean
  readonly oldValues: OldValues
}

/** The sessions of one task. As in Java, a session's updates have its end as their timestamp. */
export class SessionTable {
  readonly #context: OperatorContext
  readonly #options: SessionTableOptions
  readonly #store: SessionStore<unknown, unknown>
  readonly #forwarder: UpdateForwarder | null = null
  readonly #finalResults: FinalResults | null = null
  readonly #time: OperatorTime

  constructor(context: OperatorContext, options: SessionTableOptions) {
    const { storeName } = options
    this.#context = context
    this.#options = options
    this.#time = new OperatorTime(context, storeName)
    this.#store = context.getStateStore(storeName)
    if (options.emitsOnClose) {
      this.#finalResults = new FinalResults(context, storeName, {
        bound: 'endMs',
        lagMs: 1,
        scan: (fromMs, toMs) =>
          Array.from(this.#store.findSessionsByEnd(fromMs, toMs), ({ key, value }) => ({
            key,
            value,
            timestampMs: key.window.endMs,
          })),
      })
    } else this.#forwarder = new UpdateForwarder(context, storeName, options.oldValues)
  }

  process(record: AnyRecord): void {
    const { key, timestampMs } = record
    if (isNull(key)) return this.#context.dropRecord('its key is null in an aggregation')
    const { inactivityGapMs: gapMs, graceMs } = this.#options.windows
    const { initial, add } = this.#options.aggregation
    const merge = present(this.#options.aggregation.merge, 'the session merger')
    this.#time.advance(timestampMs)
    const closeTimeMs = this.#time.nowMs - graceMs - gapMs
    const sessions = [...this.#store.findSessions(key, timestampMs - gapMs, timestampMs + gapMs)]
    let startMs = timestampMs
    let endMs = timestampMs
    for (const { key: found } of sessions) {
      startMs = Math.min(startMs, found.window.startMs)
      endMs = Math.max(endMs, found.window.endMs)
    }
    if (endMs < closeTimeMs) {
      this.#context.dropRecord(
        `it is too late for the session [${startMs}, ${endMs}]: stream time is ${this.#time.nowMs}, inactivityGapMs is ${gapMs} and graceMs is ${graceMs}`,
      )
    } else {
      // The callbacks run before any write, so that a record that fails leaves the store intact.
      let aggregate = initial()
      for (const session of sessions) aggregate = merge(key, aggregate, session.value)
      aggregate = add(key, record.value ?? null, aggregate)
      for (const session of sessions) {
        this.#finalResults?.track(session.key.window.endMs, -1)
        // A session of one instant is overwritten without a tombstone.
        if (startMs !== endMs) this.#remove(session.key)
      }
      const merged = { key, window: { startMs, endMs } }
      this.#store.put(merged, aggregate)
      if (aggregate !== null) this.#finalResults?.track(endMs, 1)
      this.#forwarder?.forward(merged, aggregate, null, endMs, NO_HEADERS)
    }
    this.#finalResults?.emit(record, closeTimeMs)
  }

  #remove(session: Windowed<unknown>): void {
    const { startMs, endMs } = session.window
    // The old value is read again, because a merger may modify its arguments.
    const oldValue =
      this.#forwarder?.needsOldValue === true
        ? this.#store.fetchSession(session.key, startMs, endMs)
        : null
    this.#store.remove(session)
    this.#forwarder?.forward(session, null, oldValue, endMs, NO_HEADERS)
  }
}
