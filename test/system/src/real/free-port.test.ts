import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { findFreePort } from '../../../../src/real/free-port.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { listenOn } from '../../../support/ports/network-contract.ts'
import { untilInEventLoop as until } from '../../../support/ports/port-contracts.ts'

const PORT_TAKER = fileURLToPath(new URL('../../../support/ports/port-taker.ts', import.meta.url))

describe('a free port', () => {
  it('is below the ephemeral range, can be bound and is allocated once', async () => {
    const ports = await Promise.all(Array.from({ length: 20 }, () => findFreePort()))
    expect(new Set(ports).size).toBe(20)
    expect(ports.every((port) => port >= 10_000 && port <= 32_000)).toBe(true)
    const tcp = new NodeNetwork({ unref: true })
    const harness = { server: tcp, client: tcp, host: '127.0.0.1', until, dispose: () => {} }
    const { listener } = await listenOn(harness, ports[0])
    expect(listener.address.port).toBe(ports[0])
    listener.close(() => {})
  })

  // A stopped broker's port is unbound, but the broker needs it again to restart.
  it('is not allocated to two processes, even while it is unbound', async () => {
    const COUNT = 400
    const other = spawn(process.execPath, [PORT_TAKER, String(COUNT)], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const [line] = (await once(createInterface(other.stdout), 'line')) as [string]
    const theirs = new Set(JSON.parse(line) as number[])
    const own: number[] = []
    while (own.length < COUNT) own.push(await findFreePort())
    other.stdin.end()
    expect(theirs.size).toBe(COUNT)
    expect(own.filter((port) => theirs.has(port))).toEqual([])
  })
})
