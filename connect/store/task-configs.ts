import type { ConnectorPlugin, Properties } from '../api/plugin-types.ts'
import type { ConnectorState } from './config-state.ts'

/** A value that refers to a config provider, such as `${file:/run/secrets:password}`. */
const REFERENCE = /\$\{[^}:]+:[^}]*\}/

/**
 * Converts generated task configs to their stored form. It adds `task.class` and a sink's topics,
 * and restores config provider references in copied values (Java's reverseTransform).
 */
export function storedTaskConfigs(
  plugin: ConnectorPlugin,
  properties: Properties,
  generated: readonly Properties[],
): readonly Properties[] {
  const common: Record<string, string> = { 'task.class': taskClassOf(plugin) }
  const topics = plugin.kind === 'sink' ? ['topics', 'topics.regex'] : []
  for (const name of topics) {
    const value = properties[name]
    if (value !== undefined) common[name] = value
  }
  const references = Object.entries(properties).filter(([, value]) => REFERENCE.test(value))
  return generated.map((config) => {
    const stored: Record<string, string> = { ...config, ...common }
    for (const [name, value] of references) if (name in stored) stored[name] = value
    return stored
  })
}

/** Whether the tasks must be reconfigured and restarted (Java's taskConfigsChanged). */
export function needsNewTasks(state: ConnectorState, configs: readonly Properties[]): boolean {
  const { taskConfigs, appliedProperties, properties } = state
  return (
    taskConfigs.length !== configs.length ||
    configs.some((config, task) => !areEqual(config, taskConfigs[task] ?? {})) ||
    appliedProperties === null ||
    !areEqual(appliedProperties, properties)
  )
}

/**
 * Whether `stored` is the result of writing `configs` to the config topic. Only strings are compared,
 * because the topic converts or drops any other value that an untyped connector generates.
 */
export function isStoredAs(configs: readonly Properties[], stored: readonly Properties[]): boolean {
  return (
    configs.length === stored.length &&
    configs.every((config, task) => {
      const found = stored[task] ?? {}
      return Object.keys({ ...config, ...found }).every(
        (name) =>
          Object.hasOwn(config, name) &&
          (typeof config[name] !== 'string' || config[name] === found[name]),
      )
    })
  )
}

function taskClassOf(plugin: ConnectorPlugin): string {
  return plugin.taskClassName ?? plugin.className.replace(/Connector$/, 'Task')
}

function areEqual(a: Properties, b: Properties): boolean {
  const names = Object.keys(a)
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && a[name] === b[name])
  )
}
