import type { Properties, SinkConnector } from '../api/plugin-types.ts'

/** A connector that creates `tasks.max` tasks and passes each its number as the setting `id`. */
export class NumberedTasksConnector implements SinkConnector {
  #properties: Properties = {}

  start(properties: Properties): void {
    this.#properties = properties
  }

  taskConfigs(maxTasks: number): readonly Properties[] {
    return Array.from({ length: maxTasks }, (_, task) => ({
      ...this.#properties,
      id: String(task),
    }))
  }
}
