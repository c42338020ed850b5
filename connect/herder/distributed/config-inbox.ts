import type { Properties } from '../../api/plugin-types.ts'
import type { ConfigState, RestartRequest, SessionKey } from '../../store/config-state.ts'
import type { ConfigListener } from '../../store/config-store.ts'

/** Config changes that the herder applies on its next tick. */
export interface ConfigChanges {
  /** Connectors that were created, reconfigured or deleted. */
  readonly connectors: ReadonlySet<string>
  /** Connectors whose task configs changed. */
  readonly tasks: ReadonlySet<string>
  /** Connectors whose target state changed. */
  readonly targets: ReadonlySet<string>
}

export interface ConfigInboxOptions {
  readonly state: () => ConfigState
  readonly onChange: () => void
  readonly onRebalanceNeeded: () => void
  readonly onTaskConfigs: (name: string) => void
  readonly onSessionKey: (key: SessionKey) => void
  readonly onLoggerLevel: (namespace: string, level: string) => void
}

/** Buffers the config store's notifications until the herder's next tick. */
export class ConfigInbox {
  readonly #options: ConfigInboxOptions
  readonly #known = new Set<string>()
  #connectors = new Set<string>()
  #tasks = new Set<string>()
  #targets = new Set<string>()
  #restarts = new Map<string, RestartRequest>()
  #rebalanceOffset = -1

  constructor(options: ConfigInboxOptions) {
    this.#options = options
  }

  /** Call this after the store's initial read. */
  start(): void {
    for (const name of this.#options.state().connectors.keys()) this.#known.add(name)
  }

  /** The config offset of the latest change that requires a rebalance. */
  get rebalanceOffset(): number {
    // An unclean leader election can truncate the config topic. No assignment would reach an offset
    // beyond its new end, so the group would rebalance forever.
    this.#rebalanceOffset = Math.min(this.#rebalanceOffset, this.#options.state().offset)
    return this.#rebalanceOffset
  }

  takeChanges(): ConfigChanges {
    const changes = { connectors: this.#connectors, tasks: this.#tasks, targets: this.#targets }
    this.#connectors = new Set()
    this.#tasks = new Set()
    this.#targets = new Set()
    return changes
  }

  /** Returns at most one request per connector. */
  takeRestarts(): readonly RestartRequest[] {
    const restarts = [...this.#restarts.values()]
    this.#restarts = new Map()
    return restarts
  }

  readonly add: ConfigListener = (change) => {
    switch (change.kind) {
      case 'connector':
        this.#onConnector(change.name, change.properties)
        break
      case 'tasks':
        this.#tasks.add(change.name)
        this.#requestRebalance()
        this.#options.onTaskConfigs(change.name)
        break
      case 'target':
        this.#targets.add(change.name)
        break
      case 'session-key':
        this.#options.onSessionKey(change.key)
        break
      case 'restart':
        this.#onRestart(change.request)
        break
      case 'logger':
        return this.#options.onLoggerLevel(change.namespace, change.level)
      case 'ignored':
        return
    }
    this.#options.onChange()
  }

  #onConnector(name: string, properties: Properties | null): void {
    this.#connectors.add(name)
    const isKnown = this.#known.has(name)
    if (properties === null) this.#known.delete(name)
    else this.#known.add(name)
    // Only creation and deletion need a rebalance. The owner restarts a reconfigured connector.
    if (isKnown === (properties === null)) this.#requestRebalance()
  }

  #onRestart(request: RestartRequest): void {
    const known = this.#restarts.get(request.connector)
    if (known === undefined || rankOf(request) >= rankOf(known)) {
      this.#restarts.set(request.connector, request)
    }
  }

  #requestRebalance(): void {
    this.#rebalanceOffset = this.#options.state().offset
    this.#options.onRebalanceNeeded()
  }
}

/** A request that restarts more instances has a higher rank. */
function rankOf({ onlyFailed, includeTasks }: RestartRequest): number {
  return (onlyFailed ? 0 : 2) + (includeTasks ? 1 : 0)
}
