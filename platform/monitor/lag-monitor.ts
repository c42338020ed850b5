import type { Config, UnknownName } from '../../src/base/config-def.ts'
import type { ClientPorts, Properties } from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { Collector } from './collector.ts'
import { evaluateGroup, type GroupStatus } from './evaluator.ts'
import { OffsetWindow } from './offset-store.ts'
import { resolveSettings, type LagMonitorOptions, type MonitorSettings } from './settings.ts'

/**
 * Evaluates the consumer groups of any Kafka cluster with Burrow's rules. It only reads, and keeps
 * retrying while brokers are unavailable. Problems are reported to `ports.events`.
 */
export class LagMonitor {
  readonly settings: MonitorSettings
  readonly store: OffsetWindow
  readonly #clock: Clock
  readonly #collector: Collector

  /** `clientProperties` are consumer configs. Throws `ConfigError` for invalid input. */
  constructor(clientProperties: Properties, ports: ClientPorts, options: LagMonitorOptions = {}) {
    this.settings = resolveSettings(options)
    this.store = new OffsetWindow(this.settings, ports.clock)
    this.#clock = ports.clock
    this.#collector = new Collector(clientProperties, ports, this.settings, this.store)
  }

  get clientConfig(): Config {
    return this.#collector.cluster.config
  }

  /** The supplied properties that are not consumer configs. */
  get unknownProperties(): readonly UnknownName[] {
    return this.#collector.unknownProperties
  }

  /** Whether the topics have been listed and the existing commits have been read. */
  get isReady(): boolean {
    return this.#collector.isReady
  }

  /**
   * Resolves with the error if TLS or SASL fails before the monitor has ever reached the cluster,
   * or if the commits exceed `maxStateBytes`.
   */
  get rejected(): Promise<Error> {
    return this.#collector.rejected
  }

  /** Connects in the background. Does nothing if the monitor was already started or closed. */
  start(): void {
    this.#collector.start()
  }

  /** Disconnects without waiting for any broker. Safe to call twice. */
  close(): Promise<void> {
    return this.#collector.close()
  }

  /** Returns the sorted names of the groups that have committed offsets. */
  groups(): readonly string[] {
    return this.store.groups()
  }

  /** Evaluates a group at the clock's wall time. Returns null if it is not in `groups()`. */
  status(group: string): GroupStatus | null {
    const windows = this.store.windows(group)
    if (windows.length === 0) return null
    return evaluateGroup(group, windows, this.#clock.wallMs(), this.settings)
  }
}
