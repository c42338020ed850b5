// The GSSAPI library blocks while it waits for the KDC, and finds krb5.conf only through the
// environment. It therefore runs in child processes: one for each environment and role, so that a
// slow KDC does not delay acceptors, which never contact it.
import { accessSync, constants } from 'node:fs'
import { resolve } from 'node:path'
import { ConnectionError, messageOf } from '../../base/errors.ts'
import { KRB5_CONF_PROPERTY, systemProperty } from '../../base/jaas-file.ts'
import type { KerberosLogin } from '../../base/kerberos-login.ts'
import type { ContextRequest, EstablishedContext } from '../../ports/gssapi.ts'
import { ChildCalls } from '../child-calls.ts'
import type { GssapiCalls } from './gssapi-process.ts'

const processes = new Map<string, ChildCalls<GssapiCalls>>()

export async function checkAcceptor(login: KerberosLogin): Promise<null> {
  await processFor('acceptor', login).call('checkAcceptor', withFullPaths(login))
  return null
}

export async function establish(
  request: ContextRequest,
): Promise<EstablishedContext & { readonly unwrap: (token: Buffer) => Promise<Buffer> }> {
  const child = processFor(request.role, request.login)
  const { id, ...context } = await child
    .call('establish', { ...request, login: withFullPaths(request.login) })
    .catch((error: Error) => {
      throw 'isRetriable' in error ? new ConnectionError(error.message) : error
    })
  return { ...context, unwrap: (token) => child.call('unwrap', id, token) }
}

function processFor(role: ContextRequest['role'], login: KerberosLogin): ChildCalls<GssapiCalls> {
  if (process.platform !== 'linux') throw new Error('Kerberos is supported only on Linux')

  const env = environmentFor(login)
  const variables = Object.entries(env).filter(([name]) => name.startsWith('KRB5'))
  const key = JSON.stringify([role, variables])
  const running = processes.get(key)
  if (running !== undefined) return running

  const { signal } = new AbortController()
  const options = { env, unref: true }
  const child = new ChildCalls<GssapiCalls>('gssapi-process', import.meta.url, signal, options)
  processes.set(key, child)
  void child.ended.then(() => processes.delete(key))
  return child
}

function environmentFor({ krb5Conf }: KerberosLogin): NodeJS.ProcessEnv {
  // The user's preloads and debugger are not meant for this process.
  const env = { ...process.env, NODE_OPTIONS: '' }
  const path = krb5Conf || systemProperty(process.env['KAFKA_OPTS'] ?? '', KRB5_CONF_PROPERTY)
  if (path === null) return env
  try {
    // The library would skip the file silently, and search DNS for a KDC.
    accessSync(path, constants.R_OK)
  } catch (error) {
    throw new Error(`Cannot read krb5.conf: ${messageOf(error)}`, { cause: error })
  }
  return { ...env, KRB5_CONFIG: resolve(path) }
}

/** As in Java, both options name files. The prefix allows a path to contain a colon. */
function withFullPaths(login: KerberosLogin): KerberosLogin {
  const full = (path: string | null): string | null =>
    path && `FILE:${resolve(path.replace(/^file:/i, ''))}`
  return { ...login, keytab: full(login.keytab), ticketCache: full(login.ticketCache) }
}
