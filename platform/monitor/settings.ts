import { ConfigError } from '../../src/base/errors.ts'

/** Burrow's settings, with its defaults. */
export interface LagMonitorOptions {
  /** The name in statuses, URLs and metric labels. Default: `local`. */
  readonly clusterName?: string
  /** How often end offsets are polled. Default: 10 s. */
  readonly offsetRefreshMs?: number
  /** The longest time between two refreshes of the topic list. Default: 60 s. */
  readonly topicRefreshMs?: number
  /** The number of commits and end offsets kept for each partition. Default: 10. */
  readonly intervals?: number
  /** A commit that follows the previous one sooner than this replaces it. Default: 0. */
  readonly minDistanceMs?: number
  /** A group without a commit for this long is forgotten. Default: 7 days. */
  readonly expireGroupMs?: number
  /** A partition with at most this lag is OK. Default: 0. */
  readonly allowedLag?: number
  /** A partition is OK until this fraction of its window is filled, from 0 to 1. Default: 0. */
  readonly minimumComplete?: number
  /** An unanchored RE2 pattern. Only matching groups are monitored. Default: all groups. */
  readonly groupAllowlist?: string | null
  /** An unanchored RE2 pattern. Matching groups are not monitored. Default: none. */
  readonly groupDenylist?: string | null
  /** The monitor fails if the groups and their commits take more memory. Default: no limit. */
  readonly maxStateBytes?: number
}

export type MonitorSettings = Required<LagMonitorOptions>

export const MAX_INTERVALS = 1000

export const DEFAULT_SETTINGS: MonitorSettings = {
  clusterName: 'local',
  offsetRefreshMs: 10_000,
  topicRefreshMs: 60_000,
  intervals: 10,
  minDistanceMs: 0,
  expireGroupMs: 604_800_000,
  allowedLag: 0,
  minimumComplete: 0,
  groupAllowlist: null,
  groupDenylist: null,
  maxStateBytes: Infinity,
}

const RANGES = [
  ['offsetRefreshMs', 1, Infinity],
  ['topicRefreshMs', 1, Infinity],
  ['intervals', 1, MAX_INTERVALS],
  ['minDistanceMs', 0, Infinity],
  ['expireGroupMs', 1, Infinity],
  ['allowedLag', 0, Infinity],
  ['minimumComplete', 0, 1],
] as const

/** Applies the defaults. Throws `ConfigError` for an unknown or invalid option. */
export function resolveSettings(options: LagMonitorOptions): MonitorSettings {
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  const [unknown] = given.find(([name]) => !Object.hasOwn(DEFAULT_SETTINGS, name)) ?? []
  if (unknown !== undefined) throw new ConfigError(`Unknown lag monitor option "${unknown}"`)
  const settings: MonitorSettings = { ...DEFAULT_SETTINGS, ...Object.fromEntries(given) }
  for (const [name, min, max] of RANGES) {
    if (settings[name] >= min && settings[name] <= max) continue
    const range = max === Infinity ? `at least ${min}` : `${min} to ${max}`
    throw new ConfigError(`${name} is ${settings[name]}, expected ${range}`)
  }
  if (!Number.isInteger(settings.intervals)) {
    throw new ConfigError(`intervals is ${settings.intervals}, expected an integer`)
  }
  if (settings.clusterName === '') throw new ConfigError('The cluster name must not be empty')
  return settings
}
