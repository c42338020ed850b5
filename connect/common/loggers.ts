import type { Clock } from '../../src/ports/clock.ts'
import type { WorkerEventListener, WorkerEvent } from './worker-event.ts'

/** The log4j levels, from most to least verbose. */
const LOG_LEVELS = ['ALL', 'TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const

export type LogLevel = (typeof LOG_LEVELS)[number]

/** Ignores case and surrounding spaces, as log4j does. */
export function parseLogLevel(text: string): LogLevel | undefined {
  return LOG_LEVELS.find((level) => level === text.trim().toUpperCase())
}

export interface LoggerLevel {
  readonly level: LogLevel
  /** Wall-clock time of the last change, or null if the level was never changed. */
  readonly modifiedMs: number | null
}

const ROOT = 'root'
const WORKER = 'org.apache.kafka.connect.runtime.Worker'

/**
 * Filters events by Kafka Connect's logger names and levels (KIP-495). As in Java, only `root` and
 * explicitly configured loggers are listed; the others inherit from their nearest ancestor.
 */
export class Loggers {
  readonly #clock: Clock
  readonly #levels = new Map<string, LoggerLevel>()

  constructor(clock: Clock, rootLevel: LogLevel = 'INFO') {
    this.#clock = clock
    this.#levels.set(ROOT, { level: rootLevel, modifiedMs: null })
  }

  /** Returns null if the logger has no explicit level. */
  level(name: string): LoggerLevel | null {
    return this.#levels.get(isRoot(name) ? ROOT : name) ?? null
  }

  levels(): ReadonlyMap<string, LoggerLevel> {
    return new Map([...this.#levels].sort(([a], [b]) => (a < b ? -1 : 1)))
  }

  /** Sets the level of every logger with this prefix. Returns those that changed, sorted. */
  setLevel(namespace: string, level: LogLevel): readonly string[] {
    const name = isRoot(namespace) ? ROOT : namespace
    const matches = (each: string): boolean => name === ROOT || each.startsWith(name)
    if (!this.#levels.has(name))
      this.#levels.set(name, { level: this.#effective(name), modifiedMs: null })
    const changed = [...this.#levels.keys()].filter(
      (each) => matches(each) && this.#effective(each) !== level,
    )
    for (const each of changed) this.#levels.set(each, { level, modifiedMs: this.#clock.wallMs() })
    return changed.sort()
  }

  /** Passes on only the events that their logger's level enables. */
  filter(emit: WorkerEventListener, onSuppressed?: WorkerEventListener): WorkerEventListener {
    return (event) => {
      if (this.#isEnabled(event)) emit(event)
      else onSuppressed?.(event)
    }
  }

  #isEnabled({ level, logger = WORKER }: WorkerEvent): boolean {
    const own = LOG_LEVELS.findIndex((each) => each.toLowerCase() === level)
    return own >= LOG_LEVELS.indexOf(this.#effective(logger))
  }

  #effective(logger: string): LogLevel {
    for (let name = logger; name !== ''; name = name.slice(0, Math.max(0, name.lastIndexOf('.')))) {
      const found = this.#levels.get(name)
      if (found !== undefined) return found.level
    }
    return this.#levels.get(ROOT)?.level ?? 'INFO'
  }
}

function isRoot(name: string): boolean {
  return name.toLowerCase() === ROOT
}
