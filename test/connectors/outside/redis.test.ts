import { on } from 'node:events'
import { beforeAll, describe, expect, it } from 'vitest'
import { PASSWORD } from '../../../fixture/launch/servers/external-server.ts'
import { encodeCommand } from '../../../scenarios/chaos/simulation/outside/redis.ts'
import { OutsideWorld } from '../../support/sim/outside-world.ts'
import { startRedis } from './redis-server.ts'

let port = 0
beforeAll(async () => {
  const server = await startRedis()
  port = server.port
  return () => server.stop()
})

describe.each([2, 3])('Redis with RESP%i as an outside server', (version) => {
  async function connect(world: OutsideWorld) {
    const stream = world.stream()
    const chunks = on(stream, 'data')
    const send = (command: string) => stream.write(encodeCommand(...command.split(' ')))
    const next = async () => String((await world.run(chunks.next())).value)
    const call = (command: string) => {
      send(command)
      return next()
    }

    await call(`HELLO ${version} AUTH default ${PASSWORD}`)
    return { stream, send, next, call }
  }

  it('gives equal traces for equal data', async () => {
    const run = async () => {
      await using world = new OutsideWorld(port, null)
      const { call } = await connect(world)
      for (const command of ['INFO', 'CLIENT ID', 'SET a 1']) await call(command)
      expect(await call('GET a')).toBe('$1\r\n1\r\n')
      return world.trace
    }
    expect(await run()).toEqual(await run())
  })

  it('ends a blocking command at its virtual timeout, at a push, or at a close', async () => {
    await using world = new OutsideWorld(port, 'redis')
    const worker = await connect(world)
    const producer = await connect(world)
    const startMs = world.nowMs
    expect(await worker.call('BLPOP jobs 3600')).toBe(version === 2 ? '*-1\r\n' : '_\r\n')
    expect(world.nowMs - startMs).toBe(3_600_001)

    worker.send('BLPOP jobs 0')
    await producer.call('RPUSH jobs first')
    expect(await worker.next()).toContain('first')

    worker.send('BLPOP jobs 0')
    worker.stream.destroy()
    await producer.call('RPUSH jobs second')
    expect(await producer.call('LPOP jobs')).toContain('second')
    expect(world.inexact).toEqual([])
  })

  it('delivers published messages', async () => {
    await using world = new OutsideWorld(port, 'redis')
    const subscriber = await connect(world)
    const publisher = await connect(world)
    expect(await subscriber.call('SUBSCRIBE a b')).toMatch(/:1\r\n.*:2\r\n$/s)

    await publisher.call('PUBLISH b hello')
    expect(await subscriber.next()).toMatch(/message.*hello\r\n$/s)
    expect(await subscriber.call('UNSUBSCRIBE')).toMatch(/:1\r\n.*:0\r\n$/s)
    expect(await subscriber.call('PING')).toBe('+PONG\r\n')
    expect(world.inexact).toEqual([])
  })
})
