import { createServer, type Server } from 'node:net'
import { KafketteError } from '../base/errors.ts'
import { NodeRandom } from './node-random.ts'
import { withDirectListen } from './direct-socket.ts'
import { isPortShared } from './shared-port.ts'

/**
 * This range is below the ephemeral ports, so an outgoing connection cannot take the port of a
 * stopped broker or connect to itself there.
 */
const FIRST_PORT = 10_000
const LAST_PORT = 32_000
/** A process reserves a block of ports by listening on its first port until it exits. */
const BLOCK_PORTS = 100
/** Two ports are left unused between allocations, because brokers may use consecutive ports. */
const STEP = 3
const PROBES_LIMIT = 1000
const LOOPBACK = '127.0.0.1'

/** The first port of each block that this process has reserved. */
const blocks: number[] = []
/** Reserved ports that have not been allocated yet. */
let availablePorts: number[] = []
let claiming: Promise<void> | null = null

/**
 * Finds a free TCP port from 10000 to 32000. Calls return distinct ports, even across processes, so
 * a broker keeps its port while it is not listening.
 */
export async function findFreePort(host = LOOPBACK): Promise<number> {
  for (let probe = 0; probe < PROBES_LIMIT; probe += 1) {
    const port = await nextPort()
    if (await isFree(host, port)) return port
  }
  throw new KafketteError('NO_PORT', `Found no free port on ${host} after ${PROBES_LIMIT} attempts`)
}

async function nextPort(): Promise<number> {
  for (;;) {
    const port = availablePorts.pop()
    if (port !== undefined) return port
    claiming ??= claimBlock().finally(() => {
      claiming = null
    })
    await claiming
  }
}

async function claimBlock(): Promise<void> {
  const count = Math.floor((LAST_PORT - FIRST_PORT + 1) / BLOCK_PORTS)
  const start = new NodeRandom().below(count)
  for (let tried = 0; tried < count; tried += 1) {
    const first = FIRST_PORT + ((start + tried) % count) * BLOCK_PORTS
    const server = blocks.includes(first) ? null : await listen(LOOPBACK, first)
    if (server === null) continue
    server.unref()
    blocks.push(first)
    availablePorts = portsOf(first)
    return
  }
  if (blocks.length === 0) {
    const text = `Other processes have reserved all ports from ${FIRST_PORT} to ${LAST_PORT}, or the system denies access to them`
    throw new KafketteError('NO_PORT', text)
  }
  // Reuse the ports allocated earlier. The caller probes each one.
  availablePorts = blocks.flatMap(portsOf)
}

function portsOf(first: number): number[] {
  const count = Math.floor(BLOCK_PORTS / STEP) - 1
  return Array.from({ length: count }, (_, index) => first + STEP * (index + 1))
}

export async function isFree(host: string, port: number): Promise<boolean> {
  if (await isPortShared({ host, port })) return false

  const server = await listen(host, port)
  if (server === null) return false
  return new Promise((resolve) => {
    server.close(() => resolve(true))
  })
}

/** Resolves with null if the port is taken. Rejects if another port would fail too. */
function listen(host: string, port: number): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy())
    server.once('error', (cause: NodeJS.ErrnoException) => {
      // Windows reports the ports that Hyper-V has reserved with EACCES.
      if (cause.code === 'EADDRINUSE' || cause.code === 'EACCES') return resolve(null)

      const hint =
        cause.code === 'EADDRNOTAVAIL' ? '; enable a network interface with that address' : ''
      reject(
        new KafketteError('NO_PORT', `Cannot listen on ${host} (${cause.code})${hint}`, { cause }),
      )
    })
    withDirectListen(server).listen({ host, port, exclusive: true }, () => resolve(server))
  })
}
