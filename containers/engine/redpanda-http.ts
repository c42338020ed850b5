// Serves the part of Redpanda's admin API or HTTP Proxy that init scripts use, on a published port.
import { findRejectionReason } from '../../src/base/request-guard.ts'
import { createHttpServer, listenHttp } from '../../src/real/http-server.ts'
import { serverTls } from '../../src/real/tls-settings.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'
import { exec } from './exec.ts'

const STATUS_LENGTH = 3
const GUARD = { bindHost: LOOPBACK, allowedHosts: [], allowedOrigins: [] }

/** The servers of each start of a container, by their port in the container. */
const served = new WeakMap<AbortSignal, Map<number, Promise<number>>>()

/** Returns the loopback port that serves the container's `port`, until the container stops. */
export function serveRedpandaHttp(
  container: Container,
  context: EngineContext,
  port: number,
): Promise<number> {
  const ports = served.get(container.signal) ?? new Map<number, Promise<number>>()
  const listening = ports.get(port) ?? listen(container, context, port)
  served.set(container.signal, ports.set(port, listening))
  return listening
}

async function listen(container: Container, context: EngineContext, port: number): Promise<number> {
  const { signal } = container
  const tls = container.servers.find(({ broker }) => broker !== null)?.broker?.httpTls?.get(port)
  const app = await createHttpServer({
    forceCloseConnections: true,
    https: tls === undefined ? null : serverTls(tls, ''),
  })

  app.all('/*', async ({ method, url, headers, body }, reply) => {
    const stranger = findRejectionReason(GUARD, headers)
    if (stranger !== null) return reply.code(403).send({ message: stranger })

    const data = body === undefined ? [] : ['--data-binary', '@-']
    let output = ''
    const exitCode = await exec(container, context, {
      words: [
        'curl',
        '-sS',
        '-X',
        method,
        ...data,
        '-w',
        '%{http_code}',
        `http://localhost:${port}${url}`,
      ],
      stdin: body as Buffer | undefined,
      write: ({ stdout = '', stderr = '' }) => (output += `${String(stdout)}${stderr}`),
    })

    if (exitCode !== 0) return reply.code(501).send({ message: output })
    return reply
      .code(Number(output.slice(-STATUS_LENGTH)))
      .type('application/json')
      .send(output.slice(0, -STATUS_LENGTH))
  })

  const listening = await listenHttp(
    app,
    { host: LOOPBACK, port: 0 },
    { name: 'API of Redpanda', code: 'NO_PORT' },
  )
  if (signal.aborted) await app.close()
  signal.addEventListener('abort', () => void app.close())
  return listening.port
}
