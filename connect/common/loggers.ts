import type { Clock } from '../../src/ports/clock.ts'
import type { Tell, WorkerEvent } from './worker-event.ts'

/** From talkative to silent, as log4j names them. */
const LOG_LEVELS = ['ALL', 'TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const

export type LogLevel = (typeof LOG_LEVELS)[number]

/** Ignores case and surrounding spaces, as log4j does. */
export function parseLogLevel(text: string): LogLevel | undefined {
  return LOG_LEVELS.find((level) => level === text.trim().toUpperCase())
}

export interface LoggerLevel {
  readonly level: LogLevel
  /** Wall time of the last change; null: never changed. */
  readonly modifiedMs: number | null
}

const ROOT = 'root'
const WORKER = 'org.apache.kafka.connect.runtime.Worker'

/**
 * Which events are told, by the names and levels that Kafka Connect's loggers have (KIP-495). As there, only `root` and
 * loggers that were given a level are known; any other follows the nearest one above it.
 */
export class Loggers {
  readonly #clock: Clock
  readonly #levels = new Map<string, LoggerLevel>()

  constructor(clock: Clock, rootLevel: LogLevel = 'INFO') {
    this.#clock = clock
    this.#levels.set(ROOT, { level: rootLevel, modifiedMs: null })
  }

  /** Null: no logger of this name has a level of its own. */
  level(name: string): LoggerLevel | null {
    return this.#levels.get(isRoot(name) ? ROOT : name) ?? null
  }

  /** By name, sorted. */
  levels(): ReadonlyMap<string, LoggerLevel> {
    return new Map([...this.#levels].sort(([a], [b]) => (a < b ? -1 : 1)))
  }

  /** Sets the level of every logger with this prefix. Returns those that changed, sorted. */
  setLevel(namespace: string, level: LogLevel): readonly string[] {
    const name = isRoot(namespace) ? ROOT : namespace
    const isMeant = (each: string): boolean => name === ROOT || each.startsWith(name)
    if (!this.#levels.has(name))
      this.#levels.set(name, { level: this.#effective(name), modifiedMs: null })
    const changed = [...this.#levels.keys()].filter(
      (each) => isMeant(each) && this.#effective(each) !== level,
    )
    for (const each of changed) this.#levels.set(each, { level, modifiedMs: this.#clock.wallMs() })
    return changed.sort()
  }

  /** Lets only those events through that their logger's level allows. */
  filter(tell: Tell, onSuppressed?: Tell): Tell {
    return (event) => {
      if (this.#isTold(event)) tell(event)
      else onSuppressed?.(event)
    }
  }

  #isTold({ level, logger = WORKER }: WorkerEvent): boolean {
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
