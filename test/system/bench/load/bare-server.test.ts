import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { startBareServer } from '../../../../bench/load/bare-server.ts'
import { produceRequest, RESPONSE } from '../../../../bench/load/raw-producer.ts'
import { removeDirectory, temporaryDirectory } from '../../../../src/real/data-directory.ts'

it.for([1, 7, 100, 100_000])(
  "writes every frame to its partition's file when it reads %i bytes at a time",
  async (step, { onTestFinished }) => {
    const directory = temporaryDirectory()
    const topic = { directory, topic: 't', partitions: 2, recordsPerBatch: 3, responds: true }
    const server = await startBareServer(topic, '127.0.0.1')
    const socket = connect({ host: '127.0.0.1', port: server.port, noDelay: true })
    onTestFinished(() => {
      socket.destroy()
      server.close()
      removeDirectory(directory)
    })
    const partitions = Array.from({ length: step === 1 ? 6 : 90 }, (_, at) => Number(at % 3 === 2))
    const frames = partitions.map((partition, index) => {
      const frame = produceRequest('t', 'all', Buffer.alloc(10, index))
      frame.writeInt32BE(partition, frame.length - 18)
      return frame
    })
    await once(socket, 'connect')
    const stream = Buffer.concat(frames)
    for (let at = 0; at < stream.length; at += step) {
      socket.write(stream.subarray(at, at + step))
      await new Promise(setImmediate)
    }
    const responses = Buffer.concat((await socket.end().toArray()) as Buffer[])
    expect(responses).toHaveLength(frames.length * (RESPONSE.bytes + 1))
    for (const partition of [0, 1]) {
      const own = frames.filter((_, index) => partitions[index] === partition)
      expect(readFileSync(join(directory, String(partition)))).toEqual(Buffer.concat(own))
    }
  },
)
