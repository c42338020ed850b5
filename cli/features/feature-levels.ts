import {
  defaultLevels,
  FEATURES,
  findMetadataLevel,
  FIRST_METADATA_LEVEL,
  METADATA_NAMES,
  METADATA_VERSION,
  metadataName,
  NEWEST_METADATA_NAME,
  type FeatureLevel,
} from '../../src/base/feature-levels.ts'
import { ToolError } from '../tool-errors.ts'

/** Like `findMetadataLevel`, but throws `ToolError` for an unknown release. */
export function metadataLevel(release: string): number {
  return metadataLevelAmong(METADATA_NAMES, release)
}

export function metadataLevelAmong(names: readonly string[], release: string): number {
  const level = findMetadataLevel(release)
  if (level !== null && names.includes(metadataName(level))) return level

  throw new ToolError(
    `Unknown metadata.version '${release}'. Supported metadata.version are: ${names.join(', ')}`,
  )
}

/** The feature levels of a new cluster, with metadata.version first. */
export function levelsOfRelease(release: string | null): readonly FeatureLevel[] {
  return defaultLevels(metadataLevel(release ?? NEWEST_METADATA_NAME))
}

export function versionMapping(release: string | null): readonly string[] {
  return levelsOfRelease(release).map(({ name, level }) =>
    name === METADATA_VERSION
      ? `${name}=${level} (${release ?? NEWEST_METADATA_NAME})`
      : `${name}=${level}`,
  )
}

/** Throws `ToolError` for an unknown feature or level. */
export function featureDependencies({ name, level }: FeatureLevel): readonly string[] {
  if (name === METADATA_VERSION) {
    if (METADATA_NAMES[level - FIRST_METADATA_LEVEL] === undefined) {
      throw new ToolError(`Unknown metadata.version ${level}`)
    }
    return [`${name}=${level} (${metadataName(level)}) has no dependencies.`]
  }
  const feature = FEATURES.find((each) => each.name === name)
  if (feature === undefined) throw new ToolError(`Unknown feature: ${name}`)
  if (level < 0 || level > feature.since.length) {
    throw new ToolError(`No feature:${name} with feature level ${level}`)
  }
  const required = level === 0 ? undefined : feature.requires
  if (required === undefined) return [`${name}=${level} has no dependencies.`]
  return [
    `${name}=${level} requires:`,
    `    ${METADATA_VERSION}=${required} (${metadataName(required)})`,
  ]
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
