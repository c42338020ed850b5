// The feature levels of Apache Kafka's releases (KIP-778, KIP-1022), as of 4.4.0.

export const METADATA_VERSION = 'metadata.version'
/** Level 1 enables dynamic voters (KIP-853). */
export const KRAFT_VERSION = 'kraft.version'
/** The lowest metadata.version that Kafka 4 supports. */
export const FIRST_METADATA_LEVEL = 7
/** The latest production level. The level after it is still in development. */
export const NEWEST_METADATA_NAME = '4.4-IV2'

/** The names of the metadata.version levels, starting at `FIRST_METADATA_LEVEL`. */
export const METADATA_NAMES: readonly string[] = [
  ...['3.3-IV3', '3.4-IV0', '3.5-IV0', '3.5-IV1', '3.5-IV2', '3.6-IV0', '3.6-IV1', '3.6-IV2'],
  ...['3.7-IV0', '3.7-IV1', '3.7-IV2', '3.7-IV3', '3.7-IV4', '3.8-IV0', '3.9-IV0'],
  ...['4.0-IV0', '4.0-IV1', '4.0-IV2', '4.0-IV3', '4.1-IV0', '4.1-IV1', '4.2-IV0', '4.2-IV1'],
  ...['4.3-IV0', '4.4-IV0', '4.4-IV1', NEWEST_METADATA_NAME, '4.5-IV0'],
]

/** The metadata.version levels that changed the format of a metadata record. */
const FORMAT_CHANGES = [7, 8, 11, 13, 14, 15, 17, 23, 30, 32, 33]

interface Feature {
  readonly name: string
  /** For each level from 1 on, the metadata.version from which a new cluster enables it. */
  readonly since: readonly number[]
  /** The metadata.version that the feature depends on. */
  readonly requires?: number
}

/** Kafka's features other than metadata.version. */
export const FEATURES: readonly Feature[] = [
  { name: KRAFT_VERSION, since: [21] },
  { name: 'transaction.version', since: [24, 24] },
  { name: 'group.version', since: [22] },
  { name: 'eligible.leader.replicas.version', since: [26], requires: 23 },
  { name: 'share.version', since: [28, 31] },
  { name: 'streams.version', since: [29] },
]

export interface FeatureLevel {
  readonly name: string
  readonly level: number
}

/** Returns `4.3-IV0` for 30, or `UNKNOWN 99` for an unknown level. */
export function metadataName(level: number): string {
  return METADATA_NAMES[level - FIRST_METADATA_LEVEL] ?? `UNKNOWN ${level}`
}

/** Accepts `4.2-IV0`, or `4.2` or `4.2.1` for the last level of that release. */
export function findMetadataLevel(release: string): number | null {
  const minor = /^(\d+\.\d+)(?:\.|$)/.exec(release)?.[1]
  const released = METADATA_NAMES.slice(0, METADATA_NAMES.indexOf(NEWEST_METADATA_NAME) + 1)
  const at =
    minor === undefined
      ? METADATA_NAMES.indexOf(release)
      : released.findLastIndex((name) => name.startsWith(`${minor}-`))

  return at < 0 ? null : at + FIRST_METADATA_LEVEL
}

/** The levels of a new cluster at this metadata.version, which comes first. */
export function defaultLevels(metadataLevel: number): readonly FeatureLevel[] {
  const others = FEATURES.map(({ name, since }) => ({
    name,
    level: since.filter((first) => metadataLevel >= first).length,
  }))

  return [{ name: METADATA_VERSION, level: metadataLevel }, ...others]
}

/** The levels that `features upgrade --release-version` requests. It disables nothing. */
export function upgradeLevels(metadataLevel: number): readonly FeatureLevel[] {
  return defaultLevels(metadataLevel).filter(({ level }) => level > 0)
}

/** Kafka's message if metadata.version is too low for this level of another feature. */
export function findUnmetDependency(
  { name, level }: FeatureLevel,
  metadataLevel: number,
): string | null {
  const required = FEATURES.find((each) => each.name === name)?.requires ?? FIRST_METADATA_LEVEL
  if (level === 0 || metadataLevel >= required) return null

  return `${name} could not be set to ${level} because it depends on metadata.version level ${required}`
}

/** Whether lowering metadata.version would cross a change of the metadata format. */
export function isLossyDowngrade(from: number, to: number): boolean {
  return FORMAT_CHANGES.some((level) => level > to && level <= from)
}
