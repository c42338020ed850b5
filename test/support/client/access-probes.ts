// Clients that try one request with exactly the given credentials, and never retry.
import http from 'node:http'
import https from 'node:https'
import { createConnection } from 'node:net'
import { connect, type ConnectionOptions } from 'node:tls'
import type { Address } from '../../../src/ports/network.ts'
import { checkServerIdentity } from '../../../src/real/tls-identity.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { describeAclsApi } from '../../../src/wire/messages/29-describe-acls.ts'
import { bearerMessage } from './oauth-tokens.ts'
import { CLOSED, SaslClient, scramProof } from './sasl-client.ts'

export interface Login {
  readonly mechanism: string
  readonly user: string
  /** For OAUTHBEARER, the token. */
  readonly password: string
}

export interface Credentials {
  readonly tls?: Pick<ConnectionOptions, 'ca' | 'key' | 'cert'>
  readonly login?: Login
  readonly token?: string
}

/** `denied` means that the client was authenticated, but not authorized. */
export type Access = 'allowed' | 'denied' | 'rejected'

const ANY_ACL = {
  resourceTypeFilter: 1,
  patternTypeFilter: 1,
  operation: 1,
  permissionType: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
}

/** Sends DescribeAcls, which brokers and controllers serve. It needs DESCRIBE on the cluster. */
export async function kafkaAccess(
  { host, port }: Address,
  { tls, login }: Credentials,
): Promise<Access> {
  const client = new SaslClient(
    tls ? connect({ host, port, checkServerIdentity, ...tls }) : createConnection(port, host),
  )
  try {
    if (login !== undefined) await logIn(client, login)
    const response = await client.ask(describeAclsApi, 3, ANY_ACL)
    if (response === CLOSED || response.errorCode === ErrorCode.ILLEGAL_SASL_STATE)
      return 'rejected'
    return response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ? 'denied' : 'allowed'
  } finally {
    client.close()
  }
}

/** Ignores the outcome, because only the next request shows whether a failure is enforced. */
async function logIn(client: SaslClient, { mechanism, user, password }: Login): Promise<unknown> {
  await client.shakeHands(mechanism)
  if (mechanism === 'PLAIN') return client.authenticate(`\0${user}\0${password}`)
  if (mechanism === 'OAUTHBEARER') return client.authenticate(bearerMessage(password))
  const bare = `n=${user},r=nonce`
  const first = await client.authenticate(`n,,${bare}`)
  if (first === CLOSED || first.errorCode !== ErrorCode.NONE) return first
  return client.authenticate(scramProof(mechanism, password, bare, first.authBytes.toString()).last)
}

export function httpAccess(
  address: Address,
  path: string,
  { tls, login, token }: Credentials,
): Promise<Access> {
  const options = {
    ...address,
    ...tls,
    path,
    servername: 'localhost',
    agent: false,
    auth: login && `${login.user}:${login.password}`,
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
  }
  return new Promise((resolve, reject) => {
    const request = (tls ? https : http).get(options, (response) => {
      const status = response.resume().statusCode
      if (status === 200 || status === 401) resolve(status === 200 ? 'allowed' : 'rejected')
      else reject(new Error(`GET ${path}: unexpected status ${status}`))
    })
    request.on('error', () => resolve('rejected'))
  })
}
