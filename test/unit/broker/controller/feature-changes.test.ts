import { describe, expect, it } from 'vitest'
import { recordsOfImage } from '../../../../broker/metadata/image-records.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { NEW_CLUSTER_FEATURES } from '../../../../broker/metadata/features.ts'
import { supportedFeatures } from '../../../../broker/release/release-features.ts'
import { Release } from '../../../../broker/release/release.ts'
import { upgradeLevels } from '../../../../src/base/feature-levels.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import {
  updateFeaturesApi,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
} from '../../../../src/wire/messages/57-update-features.ts'
import type { Input } from '../../../../src/wire/schema.ts'
import { responseOf, ControlWorld, fullRequest } from '../../../support/broker/control-world.ts'

const UPGRADE = 1
const SAFE = 2
const UNSAFE = 3
const PREFIX = 'The update failed for all features since the following feature had an error: '

function update(world: ControlWorld, given: Input<UpdateFeaturesRequest>, version = 2) {
  const request = fullRequest(updateFeaturesApi, version, given)
  return responseOf<UpdateFeaturesResponse>((respond) => {
    world.controller.updateFeatures(version, request, respond)
  })
}

function level(feature: string, maxVersionLevel: number, upgradeType = UPGRADE) {
  return { featureUpdates: [{ feature, maxVersionLevel, upgradeType }] }
}

describe('UpdateFeatures', () => {
  it.each([
    ['foo', 1, UPGRADE, 'Local controller 1 does not support this feature.'],
    ['metadata.version', 99, UPGRADE, 'Local controller 1 only supports versions 7-33'],
    ['metadata.version', 0, UNSAFE, 'Local controller 1 only supports versions 7-33'],
    ['metadata.version', -1, UNSAFE, 'A feature version cannot be less than 0.'],
    ['metadata.version', 30, 7, 'The controller does not support the given upgrade type.'],
    [
      'metadata.version',
      29,
      UPGRADE,
      "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
    ],
  ])('rejects %s at %i by type %i', (feature, wanted, type, reason) => {
    const world = new ControlWorld()
    const response = update(world, level(feature, wanted, type))
    expect(response).toEqual({
      errorCode: ErrorCode.INVALID_UPDATE_VERSION,
      errorMessage: `${PREFIX}Invalid update version ${wanted} for feature ${feature}. ${reason}`,
    })
    expect(world.image.features.get('metadata.version')).toBe(33)
  })

  it('rejects a safe or unsafe downgrade of metadata.version', () => {
    const world = new ControlWorld()
    const start = `${PREFIX}Unsupported metadata.version downgrade from 33 to 22. `
    expect(update(world, level('metadata.version', 22, SAFE)).errorMessage).toBe(
      `${start}Refusing to perform the requested downgrade because it might delete metadata information.`,
    )
    expect(update(world, level('metadata.version', 22, UNSAFE)).errorMessage).toBe(
      `${start}Unsafe metadata downgrade is not supported in this version.`,
    )
  })

  it('requires support from every broker', () => {
    const world = new ControlWorld({ features: new Map([['metadata.version', 20]]) })
    world.register(2, {
      features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 25 }],
    })
    const response = update(world, level('metadata.version', 26))
    expect(response.errorMessage).toBe(
      `${PREFIX}Invalid update version 26 for feature metadata.version. Broker 2 only supports versions 7-25`,
    )
  })

  it('finalizes a level, and writes nothing if it is unchanged or only validated', () => {
    const world = new ControlWorld({ features: new Map([['metadata.version', 20]]) })
    const before = world.log.length
    const same = update(world, level('metadata.version', 20, SAFE))
    const onlyChecked = update(world, { ...level('metadata.version', 30), validateOnly: true })
    for (const response of [same, onlyChecked]) {
      expect(response).toEqual({ errorCode: ErrorCode.NONE, errorMessage: null })
    }
    expect(world.log.length).toBe(before)
    update(world, level('metadata.version', 30))
    expect(world.image.features.get('metadata.version')).toBe(30)
    const upAsDown = update(
      new ControlWorld({ features: new Map([['metadata.version', 20]]) }),
      level('metadata.version', 21, SAFE),
    )
    expect(upAsDown.errorMessage).toContain("Can't downgrade to a newer version.")
  })

  it('moves transaction.version up and down', () => {
    const world = new ControlWorld({ features: new Map([['transaction.version', 2]]) })
    const now = (): number | undefined => world.image.features.get('transaction.version')
    expect(update(world, level('transaction.version', 3)).errorMessage).toContain(
      'Local controller 1 only supports versions 0-2',
    )
    expect(update(world, level('transaction.version', 0)).errorMessage).toContain(
      "Can't downgrade the version of this feature without setting the upgrade type",
    )
    expect(update(world, level('transaction.version', 0, SAFE)).errorCode).toBe(ErrorCode.NONE)
    expect(now() ?? 0).toBe(0)
    update(world, level('transaction.version', 2))
    expect(now()).toBe(2)
    update(world, level('transaction.version', 1, UNSAFE))
    expect(now()).toBe(1)
  })

  it.each([UPGRADE, SAFE])('accepts kraft.version 0 by type %i, and writes nothing', (type) => {
    const world = new ControlWorld()
    const before = world.log.length

    expect(update(world, level('kraft.version', 0, type)).errorCode).toBe(ErrorCode.NONE)
    expect(world.log.length).toBe(before)
  })

  it('has a result per feature up to version 1, and none on failure', () => {
    const world = new ControlWorld()
    expect(update(world, level('metadata.version', 33), 1).results).toEqual([
      { feature: 'metadata.version', errorCode: ErrorCode.NONE, errorMessage: 'NONE' },
    ])
    const featureUpdates = [
      { feature: 'metadata.version', maxVersionLevel: 33 },
      { feature: 'foo', maxVersionLevel: 1 },
    ]
    expect(update(world, { featureUpdates }, 1).results).toBeUndefined()
  })
})

// The expected outcomes are those of Apache Kafka 4.3.1 with a 3.9.1 broker.
describe('UpdateFeatures during an upgrade from 3.9', () => {
  const ELR = 'eligible.leader.replicas.version'
  const OLD_BROKER = { features: [...supportedFeatures(Release.of('3.9'))] }

  function worldAt(metadataLevel: number): ControlWorld {
    return new ControlWorld({ features: new Map([['metadata.version', metadataLevel]]) })
  }

  /** Stores the default levels, as the data directory of a 3.9 cluster does. */
  function limitedWorld(): ControlWorld {
    const properties = { 'kafkette.oldest.protocol.version': '3.9' }
    return new ControlWorld({ properties, features: NEW_CLUSTER_FEATURES })
  }

  function levelsOf(metadataLevel: number) {
    const featureUpdates = upgradeLevels(metadataLevel).map((each) => ({
      feature: each.name,
      maxVersionLevel: each.level,
      upgradeType: UPGRADE,
    }))
    return { featureUpdates }
  }

  it.each([
    ['formatted for 3.9', () => worldAt(21)],
    ['limited to 3.9', limitedWorld],
  ])('rejects the new levels while an old broker is registered, if %s', (_, createWorld) => {
    const world = createWorld()
    expect(world.register(2, OLD_BROKER).errorCode).toBe(ErrorCode.NONE)

    expect(update(world, levelsOf(30)).errorMessage).toBe(
      `${PREFIX}Invalid update version 1 for feature group.version. Broker 2 does not support this feature.`,
    )
    expect(update(world, level('metadata.version', 30)).errorMessage).toContain(
      'Broker 2 only supports versions 1-21',
    )
  })

  it.each([
    ['formatted for 3.9', () => worldAt(21)],
    ['limited to 3.9', limitedWorld],
  ])('finalizes the levels of a release, then rejects an old broker, if %s', (_, createWorld) => {
    const world = createWorld()

    expect(update(world, levelsOf(25)).errorCode).toBe(ErrorCode.NONE)

    expect(Object.fromEntries(world.image.features)).toEqual({
      'metadata.version': 25,
      'transaction.version': 2,
      'group.version': 1,
    })
    expect(world.register(2, OLD_BROKER).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
  })

  it.each([
    ['metadata.version', 30, { 'metadata.version': 30 }],
    ['group.version', 1, { 'metadata.version': 21, 'group.version': 1 }],
  ])('enables no hidden feature with %s, and a snapshot keeps that', (name, wanted, expected) => {
    const world = limitedWorld()
    expect(restored(world.image).hasExactFeatures).toBe(false)

    update(world, level(name, wanted))

    const image = restored(world.image)
    expect(Object.fromEntries(image.features)).toEqual(expected)
    expect(image.hasExactFeatures).toBe(true)
  })

  it('enables eligible leader replicas only from metadata.version 23', () => {
    const world = worldAt(21)
    expect(update(world, level(ELR, 1)).errorMessage).toBe(
      `${PREFIX}Invalid update version 1 for feature ${ELR}. ${ELR} could not be set to 1 because it depends on metadata.version level 23`,
    )

    const featureUpdates = [level(ELR, 1), level('metadata.version', 23)].flatMap(
      (each) => each.featureUpdates,
    )
    expect(update(world, { featureUpdates }).errorCode).toBe(ErrorCode.NONE)
    expect(world.image.features.get(ELR)).toBe(1)
  })

  it.each([
    [21, 19, 19],
    [21, 14, 21],
    [29, 23, 23],
    [29, 22, 29],
    [30, 29, 30],
    [31, 30, 30],
    [32, 31, 32],
    [33, 32, 33],
  ])('downgrades metadata.version from %i to %i only without loss', (from, to, expected) => {
    const world = worldAt(from)

    update(world, level('metadata.version', to, SAFE))

    expect(world.image.features.get('metadata.version')).toBe(expected)
  })
})

function restored(image: MetadataImage): MetadataImage {
  const copy = new MetadataImage()
  for (const record of recordsOfImage(image)) copy.apply(record)
  return copy
}
