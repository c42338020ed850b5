import { ToolError } from '../tool-errors.ts'

export const METADATA = 'metadata.version'
const FIRST_LEVEL = 7
/** The latest production level. The level after it is still in development. */
const NEWEST = '4.3-IV0'

/** The names of the metadata.version levels, starting at `FIRST_LEVEL`. */
const METADATA_NAMES = [
  ...['3.3-IV3', '3.4-IV0', '3.5-IV0', '3.5-IV1', '3.5-IV2', '3.6-IV0', '3.6-IV1', '3.6-IV2'],
  ...['3.7-IV0', '3.7-IV1', '3.7-IV2', '3.7-IV3', '3.7-IV4', '3.8-IV0', '3.9-IV0'],
  ...['4.0-IV0', '4.0-IV1', '4.0-IV2', '4.0-IV3', '4.1-IV0', '4.1-IV1', '4.2-IV0', '4.2-IV1'],
  ...[NEWEST, '4.4-IV0'],
]

interface Feature {
  readonly name: string
  readonly highest: number
  /** The metadata.version from which a new cluster enables the highest level. */
  readonly since: string
  readonly requires?: Readonly<Record<number, string>>
}

const FEATURES: readonly Feature[] = [
  { name: 'kraft.version', highest: 1, since: '3.9-IV0' },
  { name: 'transaction.version', highest: 2, since: '4.0-IV2' },
  { name: 'group.version', highest: 1, since: '4.0-IV0' },
  {
    name: 'eligible.leader.replicas.version',
    highest: 1,
    since: '4.1-IV0',
    requires: { 1: '4.0-IV1' },
  },
  { name: 'share.version', highest: 1, since: '4.2-IV0' },
  { name: 'streams.version', highest: 1, since: '4.2-IV1' },
]

/** Kafka's features other than metadata.version, including those that Kafkette does not support. */
export const KNOWN_FEATURES: readonly string[] = FEATURES.map(({ name }) => name).sort()

export interface FeatureLevel {
  readonly name: string
  readonly level: number
}

/** Returns `4.3-IV0` for 30, or `UNKNOWN 99` for an unknown level. */
export function metadataName(level: number): string {
  return METADATA_NAMES[level - FIRST_LEVEL] ?? `UNKNOWN ${level}`
}

/** Accepts `4.2-IV0`, or `4.2` for the last level of that release. Throws `ToolError`. */
export function metadataLevel(release: string): number {
  const isShort = /^\d+\.\d+$/.test(release)
  const released = METADATA_NAMES.slice(0, METADATA_NAMES.indexOf(NEWEST) + 1)
  const at = isShort
    ? released.findLastIndex((name) => name.startsWith(`${release}-`))
    : METADATA_NAMES.indexOf(release)
  if (at >= 0) return at + FIRST_LEVEL
  const names = METADATA_NAMES.join(', ')
  throw new ToolError(
    `Unknown metadata.version '${release}'. Supported metadata.version are: ${names}`,
  )
}

/** The feature levels of a new cluster, with metadata.version first. */
export function levelsOfRelease(release: string | null): readonly FeatureLevel[] {
  const level = metadataLevel(release ?? NEWEST)
  return [
    { name: METADATA, level },
    ...FEATURES.map(({ name, highest, since }) => ({
      name,
      level: level >= metadataLevel(since) ? highest : 0,
    })),
  ]
}

export function versionMapping(release: string | null): readonly string[] {
  return levelsOfRelease(release).map(({ name, level }) =>
    name === METADATA ? `${name}=${level} (${release ?? NEWEST})` : `${name}=${level}`,
  )
}

/** Throws `ToolError` for an unknown feature or level. */
export function featureDependencies({ name, level }: FeatureLevel): readonly string[] {
  if (name === METADATA) {
    if (METADATA_NAMES[level - FIRST_LEVEL] === undefined) {
      throw new ToolError(`Unknown metadata.version ${level}`)
    }
    return [`${name}=${level} (${metadataName(level)}) has no dependencies.`]
  }
  const feature = FEATURES.find((each) => each.name === name)
  if (feature === undefined) throw new ToolError(`Unknown feature: ${name}`)
  if (level < 0 || level > feature.highest) {
    throw new ToolError(`No feature:${name} with feature level ${level}`)
  }
  const required = feature.requires?.[level]
  if (required === undefined) return [`${name}=${level} has no dependencies.`]
  return [`${name}=${level} requires:`, `    ${METADATA}=${metadataLevel(required)} (${required})`]
}

/** Parses `feature=level`. Throws `ToolError`. */
export function parseFeatureLevel(text: string): FeatureLevel {
  const at = text.indexOf('=')
  const reject = (why: string): never => {
    throw new ToolError(`Can't parse feature=level string ${text}: ${why}`)
  }
  if (at < 0) reject('equals sign not found.')
  const level = text.slice(at + 1).trim()
  if (!/^[+-]?\d{1,5}$/.test(level)) reject(`unable to parse ${level} as a short.`)
  return { name: text.slice(0, at).trim(), level: Number(level) }
}
