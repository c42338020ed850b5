// The thread of `StallProbe`. Each message lists the listeners to probe from now on, and its reply
// is the longest response time of the listeners before.
import { setTimeout as sleep } from 'node:timers/promises'
import { parentPort } from 'node:worker_threads'
import { ClientConnection } from '../../src/client/network/connection.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { apiVersionsApi } from '../../src/wire/messages/18-api-versions.ts'

const INTERVAL_MS = 5

const ports = { clock: new NodeClock(), network: new NodeNetwork() }
let stop = new AbortController()
let probes: readonly Promise<number>[] = []

parentPort?.on('message', (listeners: readonly string[]) => void switchTo(listeners))

async function switchTo(listeners: readonly string[]): Promise<void> {
  stop.abort()
  const longestMs = Math.max(...(await Promise.all(probes)))
  stop = new AbortController()
  probes = listeners.map((listener) => probe(listener, stop.signal))
  parentPort?.postMessage(longestMs < 0 ? Number.NaN : longestMs, [])
}

/** Reconnects while the node is down. Returns -1 if no request got a response. */
async function probe(listener: string, signal: AbortSignal): Promise<number> {
  const [host = '', port] = listener.split(':')
  const address = { host, port: Number(port) }
  const connect = () => new ClientConnection({ ...ports, address, clientId: 'stall-probe' })
  let connection = connect()
  let longestMs = -1
  while (!signal.aborted) {
    const sentMs = performance.now()
    if (await requestVersions(connection)) {
      longestMs = Math.max(longestMs, performance.now() - sentMs)
    } else {
      connection.close()
      connection = connect()
    }
    await sleep(INTERVAL_MS)
  }
  connection.close()
  return longestMs
}

function requestVersions(connection: ClientConnection): Promise<boolean> {
  return new Promise((resolve) => {
    connection.request(apiVersionsApi, 0, {}, Infinity, (error) => resolve(error === null))
  })
}
