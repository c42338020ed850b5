// The versions and messages are those of Apache Kafka 4.4.0.
import { describe, expect, it } from 'vitest'
import { ResourceType } from '../../../../broker/metadata/configs-image.ts'
import { recordsOfImage } from '../../../../broker/metadata/image-records.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { followerFetchVersion } from '../../../../broker/metadata/metadata-level.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { alterUserScramCredentialsApi } from '../../../../src/wire/messages/51-alter-user-scram-credentials.ts'
import { controllerRegistrationApi } from '../../../../src/wire/messages/70-controller-registration.ts'
import { decodeMetadataRecord, encodeMetadataRecord } from '../../../../src/wire/metadata-record.ts'
import type { MetadataRecord } from '../../../../src/wire/records/metadata.ts'
import type { ResponseOf } from '../../../../src/wire/request.ts'
import {
  ControlWorld,
  directoryOf,
  fullRequest,
  responseOf,
  uuidOf,
} from '../../../support/broker/control-world.ts'

const { NONE, UNSUPPORTED_VERSION, INVALID_REQUEST } = ErrorCode

function worldAt(level: number, properties = {}): ControlWorld {
  const world = new ControlWorld({ features: new Map([['metadata.version', level]]), properties })
  world.start(1, 2)
  return world
}

function versionsOf(records: readonly MetadataRecord[], type: MetadataRecord['type']): number[] {
  return [...new Set(records.filter((each) => each.type === type).map(({ version }) => version))]
}

function registerController(world: ControlWorld, controllerId: number) {
  const request = fullRequest(controllerRegistrationApi, 0, {
    controllerId,
    incarnationId: uuidOf(1, controllerId),
  })
  return responseOf<ResponseOf<'ControllerRegistration'>>((respond) =>
    world.controller.registerController(request, respond),
  )
}

function unregisterController(world: ControlWorld, controllerId: number) {
  return responseOf<ResponseOf<'UnregisterController'>>((respond) =>
    world.controller.unregisterController({ controllerId }, respond),
  )
}

function createAcl(world: ControlWorld, host: string) {
  const acl = {
    resourceType: 2,
    resourceName: 't',
    patternType: 3,
    principal: 'User:a',
    host,
    operation: 3,
    permissionType: 3,
  }
  const { results = [] } = responseOf<ResponseOf<'CreateAcls'>>((respond) =>
    world.controller.createAcls([acl], respond),
  )
  return { errorCode: NONE, ...results[0] }
}

describe('metadata.version', () => {
  it.each([
    [7, 1, 0],
    [8, 2, 0],
    [16, 2, 0],
    [17, 3, 1],
    [22, 3, 1],
    [23, 3, 2],
    [29, 3, 2],
    [30, 4, 2],
    [33, 4, 2],
  ])(
    '%i writes broker records of version %i and partition records of version %i',
    (level, broker, partition) => {
      const world = worldAt(level)
      world.createTopic('t', [1, 2])
      world.heartbeat(2, { cordonedLogDirs: [directoryOf(2)] })
      world.expire(1)

      const log = world.log.map(({ record }) => record)
      const snapshot = recordsOfImage(world.image)
      for (const records of [log, snapshot]) {
        expect(versionsOf(records, 'RegisterBrokerRecord')).toEqual([broker])
        expect(versionsOf(records, 'PartitionRecord')).toEqual([partition])
        expect(records.map((each) => decodeMetadataRecord(encodeMetadataRecord(each)))).toEqual(
          records,
        )
      }
      expect(versionsOf(log, 'PartitionChangeRecord')).toEqual([partition])
      expect(world.image.brokers.get(2)).toMatchObject({
        logDirs: level >= 17 ? [directoryOf(2)] : [],
        cordonedLogDirs: level >= 30 ? [directoryOf(2)] : [],
      })
    },
  )

  it('is honoured by a snapshot of a log that has later records', () => {
    const world = worldAt(33)
    world.createTopic('t', [1, 2])
    registerController(world, 2)
    world.image.features.set('metadata.version', 14)

    const restored = new MetadataImage()
    for (const record of recordsOfImage(world.image)) restored.apply(record)

    expect(restored.controllers.size).toBe(0)
    expect(restored.brokers.get(1)?.logDirs).toEqual([])
    expect(restored.partition('t', 0)).toMatchObject({ isr: [1, 2], directories: [] })
  })

  it.each([
    [11, 1],
    [12, 0],
  ])('%i has leader epoch %i after a follower has left the ISR', (level, leaderEpoch) => {
    const world = worldAt(level)
    world.createTopic('t', [1, 2])

    world.expire(2)

    expect(world.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderEpoch })
  })

  it.each([
    [10, UNSUPPORTED_VERSION],
    [11, NONE],
  ])('%i answers a new SCRAM credential with error %i', (level, errorCode) => {
    const bytes = Buffer.alloc(32, 1)
    const request = fullRequest(alterUserScramCredentialsApi, 0, {
      upsertions: [
        { name: 'a', mechanism: 1, iterations: 4096, salt: bytes, saltedPassword: bytes },
      ],
    })

    const { results } = responseOf<ResponseOf<'AlterUserScramCredentials'>>((respond) =>
      worldAt(level).controller.alterUserScramCredentials(request, respond),
    )

    expect(results).toMatchObject([{ errorCode }])
  })

  it.each([
    [29, ErrorCode.INVALID_CONFIG],
    [30, NONE],
  ])('%i answers cordoned.log.dirs with error %i', (level, errorCode) => {
    const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value: '*' }]
    const resources = [{ resourceType: ResourceType.BROKER, resourceName: '1', configs }]

    const { responses } = responseOf<ResponseOf<'IncrementalAlterConfigs'>>((respond) =>
      worldAt(level).controller.incrementalAlterConfigs(
        { resources, validateOnly: false },
        respond,
      ),
    )

    expect(responses).toMatchObject([{ errorCode }])
  })

  it('allows directory assignments from 17, and controller registrations from 15', () => {
    const assign = (level: number) => {
      const world = worldAt(level)
      const request = {
        brokerId: 1,
        brokerEpoch: world.image.brokers.get(1)!.epoch,
        directories: [],
      }
      return responseOf<ResponseOf<'AssignReplicasToDirs'>>((respond) =>
        world.controller.assignReplicasToDirs(request, respond),
      ).errorCode
    }

    expect([16, 17].map(assign)).toEqual([UNSUPPORTED_VERSION, NONE])
    expect([14, 15].map((level) => registerController(worldAt(level), 2).errorCode)).toEqual([
      UNSUPPORTED_VERSION,
      NONE,
    ])
  })

  it('selects the Fetch version of followers', () => {
    const versionAt = (level: number) => followerFetchVersion(worldAt(level).image)

    expect([8, 9, 10, 18, 19, 20, 21, 33].map(versionAt)).toEqual([13, 14, 15, 15, 16, 16, 17, 17])
  })
})

describe('the host of a new ACL', () => {
  it.each([
    [32, '10.0.0.0/8', NONE],
    [31, '10.0.0.0/8', UNSUPPORTED_VERSION],
    [31, '10.0.0.1', NONE],
    [32, '10.0.0.0/33', INVALID_REQUEST],
    [32, '', INVALID_REQUEST],
  ])('at metadata.version %i, "%s" gets error %i', (level, host, errorCode) => {
    expect(createAcl(worldAt(level), host).errorCode).toBe(errorCode)
  })

  it('is not validated by Kafka 4.3', () => {
    const world = worldAt(30, { 'kafkette.protocol.version': '4.3' })

    expect(['', 'a/b'].map((host) => createAcl(world, host).errorCode)).toEqual([NONE, NONE])
  })
})

describe('a manual assignment', () => {
  it.each([
    ['4.4', ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['4.3', NONE],
  ])('to a cordoned broker of Kafka %s gets error %i', (release, errorCode) => {
    const world = worldAt(30, { 'kafkette.protocol.version': release })
    world.heartbeat(2, { cordonedLogDirs: [directoryOf(2)] })
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]

    const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }]

    expect(world.createTopics({ topics })).toMatchObject([{ errorCode }])
  })
})

describe('UnregisterController', () => {
  it('removes a registration once, and a new controller does not restore it', () => {
    const world = worldAt(33)
    registerController(world, 2)

    expect(unregisterController(world, 2).errorCode).toBe(NONE)
    expect(world.kinds()).toContain('controller.controller-unregistered')

    world.failOver()
    expect(unregisterController(world, 2)).toEqual({
      errorCode: ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
      errorMessage: 'Controller ID 2 is not currently registered.',
    })
  })

  it.each([
    [33, 1, INVALID_REQUEST],
    [32, 2, UNSUPPORTED_VERSION],
  ])('at metadata.version %i keeps controller %i', (level, id, errorCode) => {
    const world = worldAt(level)
    registerController(world, id)

    expect(unregisterController(world, id).errorCode).toBe(errorCode)
    expect(world.image.controllers.has(id)).toBe(true)
  })
})
