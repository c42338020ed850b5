import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { reopenWithReader } from '../../../../src/real/socket-reader.ts'
import { eventually } from '../../../support/eventually.ts'
import { skipWithout } from '../../../support/platform.ts'

/** Accepts one connection, whose reader asks for every byte to go to the next part of shared memory. */
async function openReader(bytes: number) {
  skipWithout('POSIX tools')
  const server = createServer({ pauseOnConnect: true })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay()
  const [accepted] = (await once(server, 'connection')) as [Socket]

  const memory = Buffer.from(new SharedArrayBuffer(bytes))
  const received = { inPlace: 0, elsewhere: '' }
  const socket = reopenWithReader(accepted, {
    readTarget: () => (received.inPlace < bytes ? memory.subarray(received.inPlace) : null),
    onRead: (chunk) => {
      if (chunk.buffer === memory.buffer) received.inPlace += chunk.length
      else received.elsewhere += chunk.toString()
    },
  })!
  const closed = new Promise((resolve) => socket.on('error', resolve).on('close', resolve))

  onTestFinished(() => {
    client.destroy()
    server.close()
  })
  return { client, memory, received, closed }
}

it('reads into shared memory without a copy, and no further than its end', async () => {
  const sent = randomBytes(3_000_000)
  const { client, memory, received, closed } = await openReader(sent.length)

  client.end(Buffer.concat([sent, Buffer.from('next')]))
  await closed

  expect(received).toEqual({ inPlace: sent.length, elsewhere: 'next' })
  expect(memory.equals(sent)).toBe(true)
})

it('delivers single bytes, also into the last byte of the memory', async () => {
  const { client, memory, received } = await openReader(3)

  for (const [index, letter] of ['a', 'b', 'c'].entries()) {
    client.write(letter)
    await eventually(() => expect(received.inPlace).toBe(index + 1))
  }

  expect(memory.toString()).toBe('abc')
})

it.each(['end', 'resetAndDestroy'] as const)('notices %s within a read', async (method) => {
  const { client, received, closed } = await openReader(100)
  client.write('abc')
  await eventually(() => expect(received.inPlace).toBe(3))

  client.write('d', () => client[method]())
  await closed

  expect(received.elsewhere).toBe('')
})
