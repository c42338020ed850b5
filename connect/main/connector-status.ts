import type { ConfigStore } from '../store/config-store.ts'
import type { StatusStore } from '../store/status-store.ts'
import type { Plugins } from '../plugins/plugins.ts'
import type { RunState } from '../common/run-state.ts'

export interface TaskStatus {
  readonly task: number
  readonly state: RunState
  /** The failure trace, or null unless the task has failed. */
  readonly reason: string | null
}

export interface ConnectorStatus {
  readonly connector: string
  readonly kind: 'source' | 'sink'
  readonly state: RunState
  readonly reason: string | null
  readonly tasks: readonly TaskStatus[]
}

/** Returns the status of every connector and of all its configured tasks. */
export function connectorStatuses(
  configs: ConfigStore,
  statuses: StatusStore,
  plugins: Plugins,
): readonly ConnectorStatus[] {
  return [...configs.state().connectors].map(([connector, { properties, taskConfigs }]) => {
    const status = statuses.connector(connector)
    const className = properties['connector.class'] ?? ''
    return {
      connector,
      kind: plugins.lookUp(['source', 'sink'], className.trim())?.kind ?? 'source',
      state: status?.state ?? 'UNASSIGNED',
      reason: status?.trace ?? null,
      tasks: [...taskConfigs.keys()].map((task) => {
        const each = statuses.task({ connector, task })
        return { task, state: each?.state ?? 'UNASSIGNED', reason: each?.trace ?? null }
      }),
    }
  })
}
