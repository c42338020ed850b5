// Versions: 0.
// Behaviour: returns the mechanisms and iteration counts of some or all users, never salts or keys
//   (KIP-554). Controllers also serve it, whereas Kafka's fail with an internal error.
// Added: nothing since v0.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeUserScramCredentialsApi,
  type DescribeUserScramCredentialsResponse,
} from '../../src/wire/messages/50-describe-user-scram-credentials.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { ScramImage } from '../metadata/scram-image.ts'
import { onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'

type Result = Input<DescribeUserScramCredentialsResponse['results'][number]>

export const describeUserScramCredentialsHandler: HandlerOf<
  typeof describeUserScramCredentialsApi
> = {
  api: describeUserScramCredentialsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: onCluster('DESCRIBE'),
  handle({ services }, { users }, respond) {
    const { scram } = services.image()
    const requested = users === null || users.length === 0 ? null : users.map(({ name }) => name)
    const results = [...new Set(requested ?? scram.users())].map((user) => {
      const isDuplicate =
        requested !== null && requested.indexOf(user) !== requested.lastIndexOf(user)
      return isDuplicate ? duplicate(user) : describeUser(scram, user)
    })
    respond({ errorCode: ErrorCode.NONE, errorMessage: '', results })
  },
}

function describeUser(scram: ScramImage, user: string): Result {
  const credentials = [...scram.of(user).values()]
  if (credentials.length === 0) {
    const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`
    return { user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage }
  }
  const credentialInfos = credentials.map(({ mechanism, iterations }) => ({
    mechanism,
    iterations,
  }))
  return { user, errorCode: ErrorCode.NONE, errorMessage: '', credentialInfos }
}

function duplicate(user: string): Result {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`
  return { user, errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage }
}
