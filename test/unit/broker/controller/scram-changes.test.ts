import { pbkdf2Sync } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { describeUserScramCredentialsHandler } from '../../../../broker/api/50-describe-user-scram-credentials.ts'
import { errorName } from '../../../../src/wire/error-codes.ts'
import {
  alterUserScramCredentialsApi,
  type AlterUserScramCredentialsResponse,
} from '../../../../src/wire/messages/51-alter-user-scram-credentials.ts'
import { ApiWorld } from '../../../support/broker/api-world.ts'
import { responseOf, ControlWorld, fullRequest } from '../../../support/broker/control-world.ts'

const SHA_256 = 1
const SHA_512 = 2

interface Changes {
  readonly set?: readonly { name: string; mechanism?: number; iterations?: number }[]
  readonly remove?: readonly { name: string; mechanism: number }[]
}

function alter(world: ControlWorld, { set = [], remove = [] }: Changes) {
  const request = fullRequest(alterUserScramCredentialsApi, 0, {
    deletions: remove,
    upsertions: set.map(({ name, mechanism = SHA_256, iterations = 4096 }) => ({
      name,
      mechanism,
      iterations,
      salt: Buffer.from('salt'),
      saltedPassword: Buffer.alloc(32, 1),
    })),
  })
  const { results } = responseOf<AlterUserScramCredentialsResponse>((respond) => {
    world.controller.alterUserScramCredentials(request, respond)
  })
  return results!.map(({ user, errorCode }) => [user, errorName(errorCode ?? 0)])
}

function stored(world: ControlWorld) {
  const { scram } = world.replayed()
  return [...scram.users()].map((user) => [user, [...scram.of(user).keys()]])
}

describe('AlterUserScramCredentials', () => {
  it('stores the keys of RFC 7677 and not the salted password', () => {
    // The example from the RFC, with user "user" and password "pencil".
    const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
    const world = new ControlWorld()
    const saltedPassword = pbkdf2Sync('pencil', salt, 4096, 32, 'sha256')
    const upsertion = { name: 'user', mechanism: SHA_256, iterations: 4096, salt, saltedPassword }
    const request = fullRequest(alterUserScramCredentialsApi, 0, {
      deletions: [],
      upsertions: [upsertion],
    })
    responseOf<AlterUserScramCredentialsResponse>((respond) => {
      world.controller.alterUserScramCredentials(request, respond)
    })
    const kept = world.replayed().scram.of('user').get(SHA_256)
    expect(kept?.storedKey.toString('base64')).toBe('WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=')
    expect(kept?.serverKey.toString('base64')).toBe('wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=')
  })

  it('allows one change per user and skips users with two', () => {
    const world = new ControlWorld()
    alter(world, { set: [{ name: 'a' }, { name: 'b' }] })
    const results = alter(world, {
      remove: [
        { name: 'a', mechanism: SHA_256 },
        { name: 'b', mechanism: SHA_256 },
      ],
      set: [{ name: 'b', mechanism: SHA_512 }, { name: 'c' }],
    })
    expect(results).toEqual([
      ['a', 'NONE'],
      ['b', 'DUPLICATE_RESOURCE'],
      ['c', 'NONE'],
    ])
    expect(stored(world)).toEqual([
      ['b', [SHA_256]],
      ['c', [SHA_256]],
    ])
  })

  it("rejects invalid credentials with Kafka's error codes", () => {
    const world = new ControlWorld()
    const set = [
      { name: 'few', iterations: 4095 },
      { name: 'many', iterations: 16_385 },
      { name: 'unknown', mechanism: 0 },
      { name: '' },
    ]
    expect(alter(world, { set, remove: [{ name: 'nobody', mechanism: SHA_256 }] })).toEqual([
      ['nobody', 'RESOURCE_NOT_FOUND'],
      ['few', 'UNACCEPTABLE_CREDENTIAL'],
      ['many', 'UNACCEPTABLE_CREDENTIAL'],
      ['unknown', 'UNSUPPORTED_SASL_MECHANISM'],
      ['', 'UNACCEPTABLE_CREDENTIAL'],
    ])
    expect(stored(world)).toEqual([])
  })
})

describe('DescribeUserScramCredentials', () => {
  it('describes mechanism and iterations, for all users when none is named', () => {
    const world = new ControlWorld()
    alter(world, { set: [{ name: 'a' }, { name: 'b', mechanism: SHA_512, iterations: 8192 }] })
    const api = new ApiWorld()
    api.apply(...world.log.map(({ record }) => record))
    const sendRequest = (users: readonly { name: string }[] | null) =>
      api
        .sendRequest(describeUserScramCredentialsHandler, 0, { users })
        .results.map(({ user, errorCode, credentialInfos }) => [
          user,
          errorName(errorCode ?? 0),
          credentialInfos?.map(({ iterations }) => iterations) ?? [],
        ])
    expect(sendRequest(null)).toEqual([
      ['a', 'NONE', [4096]],
      ['b', 'NONE', [8192]],
    ])
    expect(sendRequest([{ name: 'b' }, { name: 'c' }, { name: 'a' }, { name: 'a' }])).toEqual([
      ['b', 'NONE', [8192]],
      ['c', 'RESOURCE_NOT_FOUND', []],
      ['a', 'DUPLICATE_RESOURCE', []],
    ])
  })
})
