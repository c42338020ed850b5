// The process that calls the GSSAPI library. See gssapi-processes.ts.
import { lookupService } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { KerberosLogin } from '../../base/kerberos-login.ts'
import type { ContextRequest, EstablishedContext } from '../../ports/gssapi.ts'
import { serveCalls } from '../child-calls.ts'
import { NodeClock } from '../node-clock.ts'
import { GssapiError, GssapiLibrary, type Out } from './gssapi-library.ts'

/** A context is left behind if the peer disconnects during its login. */
const MAX_CONTEXTS = 10_000
/** The logins that queued up behind an unreachable KDC fail without waiting for it again. */
const FAILURE_REUSE_MS = 1000
const KDC_UNREACHABLE = -1_765_328_228
const KDC_UNAVAILABLE = -1_765_328_355
const TICKET_EXPIRED = -1_765_328_352
const NO_CACHE = -1_765_328_189
const CACHE_COPY = 'MEMORY:copy'

const clock = new NodeClock()
const contexts = new Map<number, Out>()
/** By login. */
const outages = new Map<string, { readonly error: Error; readonly untilMs: number }>()
let lastContextId = 0
let loaded: GssapiLibrary | undefined

const calls = {
  checkAcceptor(login: KerberosLogin): void {
    using stack = new DisposableStack()
    acceptorCredential(login, stack)
  },

  async establish(request: ContextRequest): Promise<EstablishedContext & { readonly id: number }> {
    const host = request.role === 'initiator' ? await hostNameOf(request.host) : ''
    const context: Out = [null]
    try {
      const token =
        request.role === 'acceptor'
          ? accept(request.login, request.token, context)
          : initiate(request.login, `${request.service}@${host}`, context)
      return {
        token,
        wrappedMessage: library().wrap(context, request.message),
        initiator: library().initiatorOf(context),
        defaultRealm: library().defaultRealm(),
        id: keep(context),
      }
    } catch (error) {
      loaded?.deleteContext(context)
      throw error
    }
  },

  unwrap(id: number, token: Buffer): Buffer {
    const context = contexts.get(id)
    if (context === undefined) throw new Error(`More than ${MAX_CONTEXTS} logins are in progress`)
    try {
      return library().unwrap(context, token)
    } finally {
      release(id, context)
    }
  },
}

export type GssapiCalls = typeof calls

function library(): GssapiLibrary {
  return (loaded ??= new GssapiLibrary())
}

/** As in Java, a broker's address stands for its host name. */
async function hostNameOf(host: string): Promise<string> {
  if (isIP(host) === 0) return host
  return (await lookupService(host, 0).catch(() => null))?.hostname ?? host
}

function acceptorCredential({ principal, keytab }: KerberosLogin, stack: DisposableStack): Out[0] {
  return library().acquireCredential('acceptor', principal, keytab ? { keytab } : {}, stack)
}

function accept(login: KerberosLogin, token: Buffer, context: Out): Buffer {
  using stack = new DisposableStack()
  return library().accept(acceptorCredential(login, stack), token, context)
}

function initiate(login: KerberosLogin, target: string, context: Out): Buffer {
  const key = JSON.stringify(login)
  const outage = outages.get(key)
  if (outage !== undefined && clock.monoMs() < outage.untilMs) throw outage.error
  try {
    return initiateWithAnyTicket(login, target, context)
  } catch (error) {
    if (!hasStatus(error, KDC_UNREACHABLE, KDC_UNAVAILABLE)) throw error
    outages.set(key, { error, untilMs: clock.monoMs() + FAILURE_REUSE_MS })
    throw Object.assign(error, { isRetriable: true })
  }
}

function initiateWithAnyTicket(login: KerberosLogin, target: string, context: Out): Buffer {
  const { principal, keytab, ticketCache } = login
  const initiateFrom = (store: Readonly<Record<string, string>>): Buffer => {
    using stack = new DisposableStack()
    const credential = library().acquireCredential('initiator', principal, store, stack)
    return library().initiate(credential, target, context)
  }

  if (ticketCache !== null) {
    try {
      // The library would add the broker's ticket to the user's cache.
      library().copyCache(ticketCache, CACHE_COPY)
      return initiateFrom({ ccache: CACHE_COPY })
    } catch (error) {
      if (keytab === null) throw error
    }
  }

  // The library replaces the ticket in this cache after half of its lifetime.
  const ccache = `MEMORY:${JSON.stringify([principal, keytab])}`
  const store = { ccache, client_keytab: keytab || library().defaultKeytab() }
  try {
    return initiateFrom(store)
  } catch (error) {
    // The library reports a keytab without the client's key as a missing ticket cache.
    if (hasStatus(error, NO_CACHE)) calls.checkAcceptor(login)
    if (!hasStatus(error, TICKET_EXPIRED)) throw error
    // The library hides why it got no new ticket, and would not try again for 30 seconds.
    library().destroyCache(ccache)
    return initiateFrom(store)
  }
}

function hasStatus(error: unknown, ...statuses: number[]): error is GssapiError {
  return error instanceof GssapiError && statuses.includes(error.status)
}

function keep(context: Out): number {
  const [oldest] = contexts
  if (oldest !== undefined && contexts.size >= MAX_CONTEXTS) release(...oldest)
  lastContextId += 1
  contexts.set(lastContextId, context)
  return lastContextId
}

function release(id: number, context: Out): void {
  contexts.delete(id)
  library().deleteContext(context)
}

serveCalls(calls)
