import {
  findUnmetDependency,
  isLossyDowngrade,
  KRAFT_VERSION,
} from '../../src/base/feature-levels.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import { present } from '../../src/base/assert.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../src/wire/messages/57-update-features.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import type { SupportedFeature } from '../metadata/cluster-image.ts'
import { ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION } from '../metadata/features.ts'
import {
  clusterReleaseOf,
  featureLevel,
  highestLevelOf,
  supportedFeatures,
} from '../release/release-features.ts'
import { releaseOf } from '../release/release.ts'
import type { ControlContext } from './control-context.ts'
import { elrSafetyRecords } from './eligible-replicas.ts'
import { apiError, type ApiError, type ControllerResult } from './controller-result.ts'

const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const
/** Last version whose response has a result for each feature. */
const LAST_VERSION_WITH_RESULTS = 1

type FeatureUpdate = UpdateFeaturesRequest['featureUpdates'][number]

/** Handles UpdateFeatures (KIP-584, KIP-778). Since 4.0, either all updates succeed or none does. */
export function updateFeatures(
  context: ControlContext,
  version: number,
  request: UpdateFeaturesRequest,
): ControllerResult<UpdateFeaturesResponse> {
  const updates = new Map(request.featureUpdates.map((update) => [update.feature, update]))
  const { updatesFeaturesAtomically, usesKRaft } = releaseOf(context.config).rules
  const hasResults = version <= LAST_VERSION_WITH_RESULTS
  const success = {
    errorCode: ErrorCode.NONE,
    errorMessage: updatesFeaturesAtomically ? 'NONE' : null,
  }
  const errorCode = usesKRaft ? ErrorCode.INVALID_UPDATE_VERSION : ErrorCode.INVALID_REQUEST

  const metadataLevel =
    updates.get(METADATA_VERSION)?.maxVersionLevel ??
    featureLevel(context.config, context.image, METADATA_VERSION)

  const changes = new Map<string, number>()
  const failures = new Map<string, ApiError>()
  // The order determines which error is reported.
  for (const name of namesInHashOrder([...updates.keys()])) {
    const update = present(updates.get(name), 'the update of a feature')
    const problem = validateUpdate(context, update, metadataLevel)
    if (problem !== null && hasResults && !updatesFeaturesAtomically) {
      failures.set(update.feature, apiError(errorCode, problem))
      continue
    }
    if (problem !== null) {
      const message =
        'The update failed for all features since the following feature had an error: ' + problem
      return { records: [], response: apiError(ErrorCode.INVALID_UPDATE_VERSION, message) }
    }

    if (update.maxVersionLevel !== currentLevel(context, name)) {
      changes.set(name, update.maxVersionLevel)
    }
  }

  const results = [...updates.keys()].map((feature) => ({
    feature,
    ...(failures.get(feature) ?? success),
  }))
  return {
    records: request.validateOnly ? [] : applyChanges(context, changes),
    response: {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      ...(hasResults ? { results } : {}),
    },
  }
}

/** The quorum writes kraft.version itself. A NoOpRecord makes the response wait for that commit. */
function applyChanges(
  context: ControlContext,
  changes: ReadonlyMap<string, number>,
): readonly MetadataRecord[] {
  if (!changes.has(KRAFT_VERSION)) return levelRecords(context, changes)

  context.quorum.upgradeKRaftVersion()
  const others = new Map([...changes].filter(([name]) => name !== KRAFT_VERSION))
  return [...levelRecords(context, others), metadataRecord('NoOpRecord', {})]
}

function levelRecords(
  context: ControlContext,
  changes: ReadonlyMap<string, number>,
): readonly MetadataRecord[] {
  const levels = new Map([...levelsToPin(context, changes), ...changes])
  const records = [...levels].map(([name, level]) =>
    metadataRecord('FeatureLevelRecord', { name, featureLevel: level }),
  )

  const enablesElr = (changes.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0
  return enablesElr ? [...elrSafetyRecords(context), ...records] : records
}

/**
 * A change of metadata.version, or one beyond the cluster's release, ends that release's limit on
 * the stored levels. The levels in effect are then stored, so that no other feature changes.
 */
function levelsToPin(
  { config, image }: ControlContext,
  changes: ReadonlyMap<string, number>,
): readonly (readonly [name: string, level: number])[] {
  const release = clusterReleaseOf(config)
  const endsLimit = [...changes].some(
    ([name, level]) => name === METADATA_VERSION || level > highestLevelOf(release, name),
  )
  if (image.hasExactFeatures || !endsLimit) return []

  return [...image.features.keys()].map((name) => [name, featureLevel(config, image, name)])
}

/** Returns Kafka's error message for an invalid update, checking in Kafka's order. */
function validateUpdate(
  context: ControlContext,
  update: FeatureUpdate,
  metadataLevel: number,
): string | null {
  const { feature, maxVersionLevel: requested, upgradeType } = update
  const invalid = (reason: string): string =>
    `Invalid update version ${requested} for feature ${feature}. ${reason}`
  const known: readonly number[] = Object.values(UpgradeType)
  if (!known.includes(upgradeType)) {
    return invalid('The controller does not support the given upgrade type.')
  }
  if (requested < 0) return invalid('A feature version cannot be less than 0.')

  const unsupported = reasonNotSupported(context, feature, requested)
  if (unsupported !== null) return invalid(unsupported)
  const current = currentLevel(context, feature)
  if (requested < current && upgradeType === UpgradeType.UPGRADE) {
    return invalid(
      "Can't downgrade the version of this feature without setting the upgrade type to " +
        'either safe or unsafe downgrade.',
    )
  }
  if (requested > current && upgradeType !== UpgradeType.UPGRADE) {
    return invalid("Can't downgrade to a newer version.")
  }
  if (feature === KRAFT_VERSION) {
    if (requested < current) return invalid("Can't downgrade the version of this feature.")
    if (requested === current || context.quorum.canUpgradeKRaftVersion) return null
    return `Invalid upgrade of ${feature} to KRAFT_VERSION_${requested} because not all of the voters support it`
  }
  if (feature !== METADATA_VERSION) {
    const unmet = findUnmetDependency({ name: feature, level: requested }, metadataLevel)
    return unmet === null ? null : invalid(unmet)
  }

  if (!isLossyDowngrade(current, requested)) return null
  const reason =
    upgradeType === UpgradeType.SAFE_DOWNGRADE
      ? 'Refusing to perform the requested downgrade because it might delete metadata information.'
      : 'Unsafe metadata downgrade is not supported in this version.'
  return `Unsupported metadata.version downgrade from ${current} to ${requested}. ${reason}`
}

function currentLevel({ config, image, quorum }: ControlContext, feature: string): number {
  return feature === KRAFT_VERSION ? quorum.kraftVersion : featureLevel(config, image, feature)
}

/** Every node must support the level. A node supports an unlisted feature only at level 0. */
function reasonNotSupported(
  context: ControlContext,
  feature: string,
  level: number,
): string | null {
  const supported = supportedFeatures(releaseOf(context.config))
  const isKnown = supported.some(({ name }) => name === feature)
  if (!isKnown && level === 0) return `Feature ${feature} not found.`
  const self = `Local controller ${context.nodeId}`
  const own = reasonOf(self, supported, feature, level)
  if (own !== null) return own
  for (const { id, features } of context.image.controllers.values()) {
    if (id === context.nodeId) continue
    const reason = reasonOf(`Controller ${id}`, features, feature, level)
    if (reason !== null) return reason
  }
  for (const { id, features } of context.image.brokers.values()) {
    const reason = reasonOf(`Broker ${id}`, features, feature, level)
    if (reason !== null) return reason
  }
  return null
}

function reasonOf(
  node: string,
  features: readonly SupportedFeature[],
  name: string,
  level: number,
): string | null {
  const supported = features.find((feature) => feature.name === name)
  if (supported === undefined) {
    return level === 0 ? null : `${node} does not support this feature.`
  }
  const { minSupportedVersion: min, maxSupportedVersion: max } = supported
  if (level >= min && level <= max) return null
  return min === max
    ? `${node} only supports version ${min}`
    : `${node} only supports versions ${min}-${max}`
}
