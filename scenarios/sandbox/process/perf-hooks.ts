// `node:perf_hooks` on virtual time, in which code takes no time and no garbage is collected.
import real from 'node:perf_hooks'
import { escaping, restrictedCopyOf, type Members } from '../module-copy.ts'
import type { ProcessContext } from './context.ts'

interface Entry {
  readonly name: string
  readonly entryType: string
  readonly startTime: number
  readonly duration: number
  readonly detail: unknown
}

interface MeasureOptions {
  readonly start?: string | number
  readonly end?: string | number
  readonly duration?: number
  readonly detail?: unknown
}

type Observers = Set<(entry: Entry) => void>

const ENTRY_TYPES = ['gc', 'mark', 'measure']

export function createPerfHooks(context: ProcessContext): Members {
  const { loop } = context
  const observers: Observers = new Set()
  const now = (): number => loop.uptimeMs()
  const eventLoopUtilization = (): object => ({ idle: now(), active: 0, utilization: 0 })

  return restrictedCopyOf(context, 'perf_hooks', real, {
    pure: ['createHistogram'],
    simulated: {
      performance: {
        __proto__: { now },
        ...createTimeline(now, observers),
        timeOrigin: loop.wallMs() - now(),
        eventLoopUtilization,
        timerify: escaping(context, 'performance.timerify()'),
        // undici reports each fetch here. Observing those entries ends the run.
        markResourceTiming: () => {},
      },
      PerformanceObserver: createObserverClass(context, observers),
      eventLoopUtilization,
      monitorEventLoopDelay: ({ resolution = 10 } = {}) => {
        const histogram = real.createHistogram({ figures: 1 })
        const reset = histogram.reset.bind(histogram)
        const sample = (): boolean => {
          reset()
          histogram.record(resolution * 1e6)
          return true
        }
        return Object.assign(histogram, { enable: sample, reset: sample, disable: () => true })
      },
    },
  })
}

function createTimeline(now: () => number, observers: Observers): Members {
  let entries: Entry[] = []

  const add = (entry: Entry): Entry => {
    entries.push(entry)
    for (const observer of observers) observer(entry)
    return entry
  }
  const clear = (type: string, name?: string): void => {
    entries = entries.filter((entry) => !matches(entry, name, type))
  }
  const timeOf = (mark: string | number | undefined): number | undefined => {
    if (typeof mark !== 'string') return mark
    const entry = entries.findLast((each) => matches(each, mark, 'mark'))
    if (entry === undefined) throw new DOMException(`There is no mark "${mark}"`, 'SyntaxError')
    return entry.startTime
  }

  return {
    ...entryList(() => entries),
    clearMarks: (name?: string) => clear('mark', name),
    clearMeasures: (name?: string) => clear('measure', name),
    mark: (name: string, { startTime = now(), detail = null } = {}) =>
      add({ name, entryType: 'mark', startTime, duration: 0, detail }),
    measure: (name: string, from?: string | MeasureOptions, to?: string) => {
      const options: MeasureOptions = typeof from === 'object' ? from : { start: from, end: to }
      const endTime = timeOf(options.end) ?? now()
      const startTime = timeOf(options.start) ?? endTime - (options.duration ?? endTime)
      const { duration = endTime - startTime, detail = null } = options
      return add({ name, entryType: 'measure', startTime, duration, detail })
    },
  }
}

function createObserverClass(context: ProcessContext, observers: Observers): unknown {
  return class PerformanceObserver {
    static readonly supportedEntryTypes = [...ENTRY_TYPES]
    readonly #callback: (list: Members, observer: unknown) => void
    readonly #types = new Set<string>()
    readonly #pending: Entry[] = []

    constructor(callback: (list: Members, observer: unknown) => void) {
      this.#callback = callback
    }

    observe({ type, entryTypes = [type] }: { type: string; entryTypes?: string[] }): void {
      for (const each of entryTypes) {
        if (!ENTRY_TYPES.includes(each)) context.escape(`performance entries of type "${each}"`)
        this.#types.add(each)
      }
      observers.add(this.#onEntry)
    }

    disconnect(): void {
      observers.delete(this.#onEntry)
      this.#types.clear()
      this.takeRecords()
    }

    takeRecords(): Entry[] {
      return this.#pending.splice(0)
    }

    readonly #onEntry = (entry: Entry): void => {
      if (!this.#types.has(entry.entryType)) return

      this.#pending.push(entry)
      context.timers.setImmediate(() => {
        const entries = this.takeRecords()
        const list = entryList(() => entries)
        if (entries.length > 0) this.#callback(list, this)
      })
    }
  }
}

function entryList(entries: () => Entry[]): Members {
  const find = (name?: string, type?: string): Entry[] =>
    entries()
      .filter((entry) => matches(entry, name, type))
      .sort((left, right) => left.startTime - right.startTime)

  return {
    getEntries: () => find(),
    getEntriesByName: find,
    getEntriesByType: (type: string) => find(undefined, type),
  }
}

function matches(entry: Entry, name = entry.name, type = entry.entryType): boolean {
  return entry.name === name && entry.entryType === type
}
