import type { Properties } from '../../api/plugin-types.ts'
import type {
  ConfigListener,
  ConfigState,
  RestartRequest,
  SessionKey,
} from '../../store/config-store.ts'

/** What others have changed, for the herder to do something about in its turn. */
export interface ConfigChanges {
  /** Connectors with other properties, or none any more. */
  readonly connectors: ReadonlySet<string>
  /** Connectors with another set of task configs. */
  readonly tasks: ReadonlySet<string>
  /** Connectors with another target state. */
  readonly targets: ReadonlySet<string>
}

export interface ConfigInboxOptions {
  readonly state: () => ConfigState
  readonly onChange: () => void
  readonly onSessionKey: (key: SessionKey) => void
  readonly onLoggerLevel: (namespace: string, level: string) => void
}

/** Collects what the config store tells. */
export class ConfigInbox implements ConfigListener {
  readonly #options: ConfigInboxOptions
  readonly #known = new Set<string>()
  #connectors = new Set<string>()
  #tasks = new Set<string>()
  #targets = new Set<string>()
  #restarts = new Map<string, RestartRequest>()
  #roundOffset = -1

  constructor(options: ConfigInboxOptions) {
    this.#options = options
  }

  /** After the store has read what was there. */
  begin(): void {
    for (const name of this.#options.state().connectors.keys()) this.#known.add(name)
  }

  /** Work is to be shared out anew by a config state of at least this offset. */
  get roundOffset(): number {
    return this.#roundOffset
  }

  /** Gives each change once. */
  takeChanges(): ConfigChanges {
    const changes = { connectors: this.#connectors, tasks: this.#tasks, targets: this.#targets }
    this.#connectors = new Set()
    this.#tasks = new Set()
    this.#targets = new Set()
    return changes
  }

  /** At most one a connector. */
  takeRestarts(): readonly RestartRequest[] {
    const restarts = [...this.#restarts.values()]
    this.#restarts = new Map()
    return restarts
  }

  onConnector(name: string, properties: Properties | null): void {
    this.#connectors.add(name)
    const isKnown = this.#known.has(name)
    if (properties === null) this.#known.delete(name)
    else this.#known.add(name)
    // Who has it can restart one that has only changed.
    if (isKnown === (properties === null)) this.#needRound()
    this.#options.onChange()
  }

  onTaskConfigs(name: string): void {
    this.#tasks.add(name)
    this.#needRound()
    this.#options.onChange()
  }

  onTarget(name: string): void {
    this.#targets.add(name)
    this.#options.onChange()
  }

  onSessionKey(key: SessionKey): void {
    this.#options.onSessionKey(key)
    this.#options.onChange()
  }

  onRestart(request: RestartRequest): void {
    const known = this.#restarts.get(request.connector)
    if (known === undefined || rankOf(request) >= rankOf(known)) {
      this.#restarts.set(request.connector, request)
    }
    this.#options.onChange()
  }

  onLoggerLevel(namespace: string, level: string): void {
    this.#options.onLoggerLevel(namespace, level)
  }

  #needRound(): void {
    this.#roundOffset = this.#options.state().offset
  }
}

/** The more it restarts, the higher. */
function rankOf({ onlyFailed, includeTasks }: RestartRequest): number {
  return (onlyFailed ? 0 : 2) + (includeTasks ? 1 : 0)
}
