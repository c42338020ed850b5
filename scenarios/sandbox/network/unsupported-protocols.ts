// Libraries import and configure these modules without using them, so only I/O ends the run.
import http from 'node:http'
import { getBuiltinModule } from 'node:process'
import { PassThrough } from 'node:stream'
import { restrictedCopyOf, escaping } from '../module-copy.ts'
import { extendBuiltin } from './module-exports.ts'
import type { NetworkRuntime } from './network-stack.ts'
import { catchAbsentCollector } from './telemetry.ts'

export function createTls(runtime: NetworkRuntime): object {
  const escape = escaping(runtime, 'TLS (tls.TLSSocket)')

  // When it loads, http2-wrapper (which got uses) wraps a dummy stream to find an internal class.
  function TLSSocket(stream: unknown): object {
    if (!(stream instanceof PassThrough)) escape()
    const handle = { _parentWrap: { constructor: escape } }
    return new Proxy({}, { get: (_, key) => (key === '_handle' ? handle : escape()) })
  }

  return restrictedCopyOf(runtime, 'tls', getBuiltinModule('node:tls'), {
    need: 'TLS',
    pure: [
      'checkServerIdentity',
      'createSecureContext',
      'SecureContext',
      'getCiphers',
      'getCACertificates',
    ],
    simulated: { TLSSocket },
  })
}

export function createHttps(runtime: NetworkRuntime): object {
  const Agent = extendBuiltin(getBuiltinModule('node:https').Agent, {
    createConnection: escaping(runtime, 'TLS (a connection of an https.Agent)'),
  })

  function request(): http.ClientRequest {
    const error = catchAbsentCollector(() => runtime.escape('TLS (https.request)'))
    return http.request({
      createConnection(_, done): undefined {
        done(error, undefined as never)
      },
    })
  }

  return restrictedCopyOf(runtime, 'https', getBuiltinModule('node:https'), {
    need: 'TLS',
    simulated: { Agent, request, globalAgent: new Agent({ keepAlive: true }) },
  })
}

export function createHttp2(runtime: NetworkRuntime): object {
  return restrictedCopyOf(runtime, 'http2', getBuiltinModule('node:http2'), {
    need: 'HTTP/2',
    pure: [
      'Http2ServerRequest',
      'Http2ServerResponse',
      'getDefaultSettings',
      'getPackedSettings',
      'getUnpackedSettings',
    ],
  })
}
