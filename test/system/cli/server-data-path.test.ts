// A standalone server reuses its buffers between connections. Each byte must still arrive intact.
import { createHash, randomBytes } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { expect, it, vi } from 'vitest'
import { ServerNode } from '../../../fixture/server/server-node.ts'
import { requestPool } from '../../../src/base/buffer-pool.ts'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { readPropertiesFile } from '../../../src/real/properties-file.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { forEachBatch, readRecords, writeBatch } from '../../../src/wire/record-batch.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { eventually } from '../../support/eventually.ts'
import { kafketteWith } from '../../support/process/cli-process.ts'
import { CLUSTER_ID, format, ServerFolder } from '../../support/process/server-files.ts'

const SIZES = [10, 900_000, 5000, 70_000, 100, 300_000, 65_000, 65_000, 1_040_000, 20_000]
const PARTITIONS = [0, 1, 2, 3]

const digest = (value: Buffer): string => createHash('sha1').update(value).digest('hex')

function connectTo(port: number) {
  const connection = new ClientConnection({
    network: new NodeNetwork({ unref: true }),
    clock: new NodeClock({ unref: true }),
    address: { host: '127.0.0.1', port },
    clientId: 'test',
  })
  return <Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>) =>
    new Promise<Res>((resolve, reject) => {
      connection.request(api, version, body, 30_000, (error, response) =>
        error === null ? resolve(response!) : reject(error),
      )
    })
}

async function produceAll(port: number, index: number, values: readonly Buffer[], name = 't') {
  const request = connectTo(port)
  const responses = values.map((value) => {
    const records = writeBatch({ records: [{ key: null, value }], timestampMs: Date.now() })
    const topicData = [{ name, partitionData: [{ index, records }] }]
    return request(produceApi, 9, { acks: -1, timeoutMs: 30_000, topicData })
  })
  const results = await Promise.all(responses)
  return results.map((response) => response.responses[0]!.partitionResponses[0]!.baseOffset)
}

/** Fetches from every offset at once, so that responses queue up behind a full socket. */
async function fetchAll(port: number, partition: number, count: number) {
  const request = connectTo(port)
  const reads = Array.from({ length: count }, async (_, fetchOffset) => {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1_048_576 }]
    const body = { maxBytes: 1_048_576, topics: [{ topic: 't', partitions }] }
    const { records } = (await request(fetchApi, 12, body)).responses[0]!.partitions[0]!
    const values: Buffer[] = []
    forEachBatch(records!, (_header, at) => values.push(readRecords(records!, at)[0]!.value!))
    return values[0]
  })
  return (await Promise.all(reads)).map((value) => value && digest(value))
}

// One replica writes large batches in the background, and two replicas fetch from each other.
it.each([1, 2])(
  'keeps pipelined batches of mixed sizes on %d replicas after SIGKILL',
  async (replicas) => {
    using folder = new ServerFolder()
    const files = await folder.combined(replicas, {
      'num.partitions': `${PARTITIONS.length}`,
      'default.replication.factor': `${replicas}`,
      'min.insync.replicas': `${replicas}`,
    })
    const start = async () => {
      const servers = files.map(({ path }) => kafketteWith({ CLUSTER_ID }, 'server', path))
      for (const server of servers) cleanup.use(server)
      await Promise.all(servers.map((server) => server.text(/ready/)))
      return servers
    }
    await using cleanup = new AsyncDisposableStack()
    const servers = await start()
    const leaders = await eventually(async () => {
      const body = { topics: [{ name: 't' }], allowAutoTopicCreation: true }
      const { topics } = await connectTo(files[0]!.port)(metadataApi, 12, body)
      const ports = PARTITIONS.map((index) => {
        const found = topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === index)
        return files[found!.leaderId - 1]!.port
      })
      for (const { port } of files) {
        const partitions = PARTITIONS.map((partition) => ({ partition, fetchOffset: 0 }))
        const response = await connectTo(port)(fetchApi, 12, {
          topics: [{ topic: 't', partitions }],
        })
        expect(response.responses[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([
          0, 0, 0, 0,
        ])
      }
      return ports
    })
    const values = PARTITIONS.map(() => [...SIZES, ...SIZES].map((size) => randomBytes(size)))
    const offsets = PARTITIONS.map((index) => produceAll(leaders[index]!, index, values[index]!))
    expect(await Promise.all(offsets)).toEqual(values.map((each) => [...each.keys()]))

    for (const server of servers) await server.stop('SIGKILL')
    await start()
    const expected = values.map((each) => each.map(digest))
    for (const { port } of files) {
      await eventually(async () => {
        const read = PARTITIONS.map((index) => fetchAll(port, index, values[index]!.length))
        expect(await Promise.all(read)).toEqual(expected)
      })
    }
  },
)

// In a process of its own, a server has usually written everything before its thread has started.
it.skipIf(availableParallelism() < 2)(
  'reads no request into memory that the write thread still needs',
  async () => {
    using folder = new ServerFolder()
    const [file] = await folder.combined(1)
    const { path, port } = file!
    await format(file!)
    const properties = readPropertiesFile(path)
    const server = new ServerNode({ properties, onEvent: () => {} })
    await using cleanup = new AsyncDisposableStack()
    cleanup.defer(() => server.stop())
    await server.ready
    await server.createTopics({ t: { partitions: PARTITIONS.length }, first: {} })
    await eventually(async () => {
      expect(await produceAll(port, 0, [Buffer.alloc(900_000)], 'first')).not.toEqual([-1])
      expect(requestPool.take(900_000).buffer).toBeInstanceOf(SharedArrayBuffer)
    })
    // The thread would usually be faster than the next read into a released buffer.
    const release = requestPool.release.bind(requestPool)
    using _spy = vi.spyOn(requestPool, 'release').mockImplementation((view) => {
      const wasLeased = requestPool.isLeased(view)
      release(view)
      if (wasLeased && !requestPool.isLeased(view)) Buffer.from(view.buffer).fill(0)
    })
    const sizes = [...Array.from({ length: 10 }, () => 600_000), ...SIZES]
    const values = PARTITIONS.map(() => sizes.map((size) => randomBytes(size)))
    await Promise.all(PARTITIONS.map((index) => produceAll(port, index, values[index]!)))
    const read = await Promise.all(PARTITIONS.map((index) => fetchAll(port, index, sizes.length)))
    expect(read).toEqual(values.map((each) => each.map(digest)))
  },
)
