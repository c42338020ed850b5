import type { Config } from '../../src/base/config-def.ts'

/** Returns a group's effective value of a group config, such as `consumer.session.timeout.ms`. */
export type GroupSetting = (groupId: string, name: string) => number

/**
 * Uses the group's override, clamped to the broker's `group.<type>.min.*` and `group.<type>.max.*`
 * bounds, or else the broker's `group.<name>`. Both are read on each call, as they are dynamic.
 */
export function groupSettings(
  config: Config,
  overridesOf: (groupId: string) => ReadonlyMap<string, string>,
): GroupSetting {
  return (groupId, name) => {
    const own = overridesOf(groupId).get(name)
    if (own === undefined) return config.int(`group.${name}`)
    if (name === 'streams.initial.rebalance.delay.ms') return Number(own)
    if (name === 'streams.num.standby.replicas') {
      return Math.min(Number(own), config.int('group.streams.max.standby.replicas'))
    }
    const dot = name.indexOf('.')
    const [kind, rest] = [name.slice(0, dot), name.slice(dot + 1)]
    const low = config.int(`group.${kind}.min.${rest}`)
    const high = config.int(`group.${kind}.max.${rest}`)
    return Math.min(Math.max(Number(own), low), high)
  }
}
