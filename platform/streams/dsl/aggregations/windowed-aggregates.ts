// The stores and operators of each type of window.
import { ConfigError } from '../../../../src/base/errors.ts'
import { checkIntegerOption } from '../../../../src/base/option-checks.ts'
import type { Windowed } from '../../api/record.ts'
import type { SessionStore, TimestampedWindowStore } from '../../api/stores.ts'
import { serdeOption } from '../../serdes/serde-option.ts'
import { WindowedSerdes } from '../../serdes/windowed-serdes.ts'
import { Stores } from '../../state/stores.ts'
import { isNull } from '../api/arguments.ts'
import type { SessionWindows, SlidingWindows, TimeWindows } from '../api/windows.ts'
import type { Operator } from '../graph/dsl-graph.ts'
import type { StorePlan } from '../graph/materialized.ts'
import type { TableLookup } from '../graph/plans.ts'
import { rowOrNull } from '../graph/table-output.ts'
import type { Windowing } from './grouped-stream.ts'
import { SessionTable } from './session-windows.ts'
import { aggregateSlidingWindows } from './sliding-windows.ts'
import { WindowTable, type WindowTableOptions } from './window-table.ts'

export function timeWindowing(
  windows: TimeWindows | SlidingWindows,
  emitsOnClose: boolean,
): Windowing {
  const { graceMs } = windows
  const isSliding = windows.kind === 'sliding'
  const sizeMs = isSliding ? windows.timeDifferenceMs : windows.sizeMs
  const describe: Windowing['describe'] = (aggregation, store, oldValues) => {
    const retentionMs = isSliding
      ? checkRetention(store, 2 * sizeMs + graceMs, '2 * timeDifferenceMs + graceMs')
      : checkRetention(store, sizeMs + graceMs, 'sizeMs + graceMs')
    const table = {
      aggregation,
      storeName: store.name,
      sizeMs,
      graceMs,
      includesEnd: isSliding,
      emitsOnClose,
      oldValues,
    }
    return {
      store: Stores.timestampedWindow(store.name, {
        ...store.options,
        caching: store.options.caching === true && !(isSliding && emitsOnClose),
        retentionMs,
        windowSizeMs: sizeMs,
        timeOrdered: emitsOnClose,
      }),
      keySerde: WindowedSerdes.timeWindowed(
        serdeOption('keySerde', store.options.keySerde),
        sizeMs,
      ),
      operator: isSliding
        ? aggregateSlidingWindows(table)
        : aggregateTimeWindows(table, windows.advanceMs),
      lookup: windowLookup(store.name),
      closeDelayMs: graceMs,
    }
  }
  return { kind: windows.kind, describe }
}

export function sessionWindowing(windows: SessionWindows, emitsOnClose: boolean): Windowing {
  const closeDelayMs = windows.inactivityGapMs + windows.graceMs
  const describe: Windowing['describe'] = (aggregation, store, oldValues) => ({
    store: Stores.session(store.name, {
      ...store.options,
      caching: store.options.caching === true && !emitsOnClose,
      retentionMs: checkRetention(store, closeDelayMs, 'inactivityGapMs + graceMs'),
    }),
    keySerde: WindowedSerdes.sessionWindowed(serdeOption('keySerde', store.options.keySerde)),
    operator(context) {
      const table = { aggregation, storeName: store.name, windows, emitsOnClose, oldValues }
      const sessions = new SessionTable(context, table)
      return (record) => sessions.process(record)
    },
    lookup: sessionLookup(store.name),
    closeDelayMs,
  })
  return { kind: windows.kind, describe }
}

function aggregateTimeWindows(options: WindowTableOptions, advanceMs: number): Operator {
  const { sizeMs } = options
  return (context) => {
    const table = new WindowTable(context, options)
    return (record) => {
      const { key, timestampMs } = record
      if (isNull(key)) return context.dropRecord('its key is null in an aggregation')
      table.advanceStreamTime(timestampMs)
      const earliestMs = Math.max(0, timestampMs - sizeMs + advanceMs)
      let startMs = Math.floor(earliestMs / advanceMs) * advanceMs
      for (; startMs <= timestampMs; startMs += advanceMs) {
        if (table.checkOpen(startMs)) table.add(record, startMs, table.store.get(key, startMs))
      }
      table.emitClosedWindows(record)
    }
  }
}

function checkRetention({ name, options }: StorePlan, minimumMs: number, formula: string): number {
  const { retentionMs = minimumMs } = options
  checkIntegerOption('retentionMs', retentionMs, 0, Number.MAX_SAFE_INTEGER)
  if (retentionMs >= minimumMs) return retentionMs
  throw new ConfigError(
    `retentionMs of store "${name}" must be at least ${formula}, which is ${minimumMs}, not ${retentionMs}`,
  )
}

function windowLookup(name: string): TableLookup {
  return {
    stores: [name],
    open(context) {
      const store = context.getStateStore<TimestampedWindowStore<unknown, unknown>>(name)
      return (windowed) => {
        const { key, window } = windowed as Windowed<unknown>
        return store.get(key, window.startMs)
      }
    },
  }
}

function sessionLookup(name: string): TableLookup {
  return {
    stores: [name],
    open(context) {
      const store = context.getStateStore<SessionStore<unknown, unknown>>(name)
      return (windowed) => {
        const { key, window } = windowed as Windowed<unknown>
        return rowOrNull(store.fetchSession(key, window.startMs, window.endMs), window.endMs)
      }
    },
  }
}
