// A new cluster stores the feature levels of Kafka 4.3 or later. An older release limits them when
// they are read, so that a data directory opens under every release. Once metadata.version has been
// chosen (`MetadataImage.hasExactFeatures`), the stored levels apply unchanged, as in Kafka.
import type { Config } from '../../src/base/config-def.ts'
import { defaultLevels, type FeatureLevel } from '../../src/base/feature-levels.ts'
import type { SupportedFeature } from '../metadata/cluster-image.ts'
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  initialFeatures,
  METADATA_VERSION_LEVEL,
  OLDER_RELEASE_METADATA_LEVEL,
  SUPPORTED_FEATURES,
} from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { OLDEST_RELEASE_SETTING, Release, releaseOf, ZOOKEEPER_MODE_SETTING } from './release.ts'

/** The release whose feature levels a cluster has until they are upgraded. */
export function clusterReleaseOf(config: Config): Release {
  const oldest = config.nullableString(OLDEST_RELEASE_SETTING)

  // In ZooKeeper mode, a node already has no features.
  const isOwn = oldest === null || config.boolean(ZOOKEEPER_MODE_SETTING)
  return isOwn ? releaseOf(config) : Release.of(oldest)
}

/** The level that is in effect. A feature that was never finalized is at 0. */
export function featureLevel(config: Config, image: MetadataImage, name: string): number {
  const stored = image.features.get(name) ?? 0
  if (image.hasExactFeatures) return stored

  const { table } = clusterReleaseOf(config)
  return table === null ? stored : Math.min(stored, table.features[name]?.max ?? 0)
}

/** The levels above 0 that are in effect. */
export function finalizedLevels(config: Config, image: MetadataImage): readonly FeatureLevel[] {
  return [...image.features.keys()]
    .map((name) => ({ name, level: featureLevel(config, image, name) }))
    .filter(({ level }) => level > 0)
}

/** Says why a node with this config cannot run on the cluster's metadata, or returns null. */
export function findUnsupportedLevel(config: Config, image: MetadataImage): string | null {
  const release = releaseOf(config)

  for (const { name, level } of finalizedLevels(config, image)) {
    const highest = highestLevelOf(release, name)
    if (level <= highest) continue

    return (
      `The cluster has finalized ${name}=${level}, but Kafka ${release.name} supports at most ` +
      `level ${highest}; run this node with a later release`
    )
  }
  return null
}

/** The highest level of a feature that both the release and Kafkette have. */
export function highestLevelOf(release: Release, feature: string): number {
  return supportedFeatures(release).find(({ name }) => name === feature)?.maxSupportedVersion ?? 0
}

/** The features that both the release and Kafkette have. */
export function supportedFeatures({ table }: Release): readonly SupportedFeature[] {
  if (table === null) return SUPPORTED_FEATURES

  return SUPPORTED_FEATURES.flatMap(({ name, maxSupportedVersion }) => {
    const { min = 0, max = 0 } = table.features[name] ?? {}
    if (max === 0) return []

    return {
      name,
      minSupportedVersion: min,
      maxSupportedVersion: Math.min(max, maxSupportedVersion),
    }
  })
}

/** The metadata.version that a new cluster stores. */
export function defaultMetadataLevel(config: Config): number {
  return clusterReleaseOf(config).isDefault ? METADATA_VERSION_LEVEL : OLDER_RELEASE_METADATA_LEVEL
}

/**
 * The levels that a new cluster stores. A feature that the release lacks is stored for a later
 * release to use. That would be wrong for eligible leader replicas, which follow the stored level
 * because a stored ELR may be the only way to elect a leader.
 */
export function defaultFeatures(config: Config): ReadonlyMap<string, number> {
  const { table } = clusterReleaseOf(config)

  const stored = defaultLevels(defaultMetadataLevel(config)).filter(({ name }) => {
    if (table === null) return true

    const { max = 0, initial = 0 } = table.features[name] ?? {}
    return initial > 0 || (max === 0 && name !== ELIGIBLE_LEADER_REPLICAS_VERSION)
  })

  return initialFeatures(new Map(stored.map(({ name, level }) => [name, level])))
}
