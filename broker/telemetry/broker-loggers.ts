import { ConfigError } from '../../src/base/errors.ts'
import type { EventSink } from '../../src/ports/events.ts'

/** The log4j levels, from most to least verbose. */
const LOGGER_LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const
export type LoggerLevel = (typeof LOGGER_LEVELS)[number]

export const LOGGER_NAMES = [
  'kafka',
  'kafka.authorizer.logger',
  'kafka.coordinator',
  'kafka.coordinator.group',
  'kafka.coordinator.transaction',
  'kafka.log',
  'kafka.network',
  'kafka.request.logger',
  'kafka.server',
  'org.apache.kafka',
  'org.apache.kafka.controller',
  'org.apache.kafka.raft',
  'root',
  'state.change.logger',
] as const
export type LoggerName = (typeof LOGGER_NAMES)[number]

const ROOT = 'root'

/**
 * The logger levels of one node (KIP-412). The node does not write a log itself. It publishes its
 * levels as a `loggers.changed` event, and the log writer applies them to the events that follow.
 */
export class BrokerLoggers {
  readonly #configured = new Map<string, LoggerLevel>()
  readonly #events: EventSink | undefined
  #effective: ReadonlyMap<string, LoggerLevel> = new Map()

  /** `initial` holds `logger=LEVEL` entries. Throws `ConfigError` for an invalid entry. */
  constructor(initial: readonly string[] = [], events?: EventSink) {
    for (const entry of initial) {
      const [name = '', level = ''] = entry.split('=')
      if (this.validateName(name) !== null || !isLevel(level)) {
        throw new ConfigError(`Expected a broker logger and level like root=INFO, not "${entry}"`)
      }
      this.#configured.set(name, level)
    }
    this.#events = events
    this.#update()
  }

  /** The effective level of each logger. */
  get levels(): ReadonlyMap<string, LoggerLevel> {
    return this.#effective
  }

  isEnabled(name: LoggerName, level: LoggerLevel): boolean {
    return LOGGER_LEVELS.indexOf(level) >= LOGGER_LEVELS.indexOf(this.#effective.get(name) ?? 'OFF')
  }

  /** Kafka's error message if a client cannot set this level, otherwise null. */
  validateLevel(name: string, level: string): string | null {
    const unknown = this.validateName(name)
    const valid: readonly string[] = LOGGER_LEVELS.filter((each) => each !== 'OFF').sort()
    if (unknown !== null || valid.includes(level)) return unknown
    return (
      `Cannot set the log level of ${name} to ${level} as it is not a supported log level. ` +
      `Valid log levels are ${valid.join(', ')}`
    )
  }

  validateName(name: string): string | null {
    return LOGGER_NAMES.some((each) => each === name) ? null : `Logger ${name} does not exist!`
  }

  isRoot(name: string): boolean {
    return name === ROOT
  }

  /** With null, the logger inherits its parent's level again. */
  set(name: string, level: string | null): void {
    if (isLevel(level)) this.#configured.set(name, level)
    else this.#configured.delete(name)
    this.#update()
  }

  #update(): void {
    this.#effective = new Map(LOGGER_NAMES.map((name) => [name, this.#resolve(name)]))
    const levels = [...this.#configured].map(([name, level]) => `${name}=${level}`)
    if (levels.length > 0) this.#events?.emit('loggers.changed', { levels })
  }

  #resolve(name: string): LoggerLevel {
    const own = this.#configured.get(name)
    if (own !== undefined || name === ROOT) return own ?? 'INFO'
    const dot = name.lastIndexOf('.')
    return this.#resolve(dot < 0 ? ROOT : name.slice(0, dot))
  }
}

function isLevel(text: string | null): text is LoggerLevel {
  return LOGGER_LEVELS.some((level) => level === text)
}
