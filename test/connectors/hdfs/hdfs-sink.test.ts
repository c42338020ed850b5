import { afterAll, beforeAll, expect, it } from 'vitest'
import { startHdfs } from '../../../fixture/launch/servers/storage-servers.ts'
import { exchange } from '../../../src/real/http-exchange.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import { readFiles } from '../support/file-readers.ts'
import {
  download,
  event,
  expectExactlyOnceAcrossKills,
  range,
  runSink,
  startSink,
  startStorageCluster,
  testStorageCases,
  waitForCommit,
  type StorageTarget,
} from '../support/storage-cases.ts'

let target: StorageTarget

function request(path: string, op: string, init?: RequestInit) {
  const encoded = path.split('/').map(encodeURIComponent).join('/')
  return fetch(`${target.server.url}/webhdfs/v1/${encoded}?op=${op}&user.name=app`, init)
}

/** `fetch` rejects the DataNode's unsolicited 100 Continue. */
async function createFile(path: string, body: string) {
  const redirect = await request(path, 'CREATE', { method: 'PUT', redirect: 'manual' })
  const { origin, pathname, search } = new URL(redirect.headers.get('location')!)
  const upload = { method: 'PUT', path: pathname + search, headers: {}, body }
  const options = { server: 'The DataNode', mediaType: 'text/plain', timeoutMs: 60_000 }
  expect((await exchange(new URL(origin), upload, options)).status).toBe(201)
}

async function list(directory: string): Promise<string[]> {
  const { FileStatuses } = (await (await request(directory, 'LISTSTATUS')).json()) as {
    FileStatuses?: { FileStatus: { pathSuffix: string; type: string }[] }
  }
  const paths = (FileStatuses?.FileStatus ?? []).map(async ({ pathSuffix: name, type }) =>
    type === 'FILE'
      ? [name]
      : (await list(`${directory}/${name}`)).map((path) => `${name}/${path}`),
  )
  return (await Promise.all(paths)).flat()
}

beforeAll(async () => {
  const [server, k] = await Promise.all([startHdfs(), startStorageCluster()])
  target = {
    k,
    server,
    settings: {
      'connector.class': 'io.confluent.connect.hdfs.HdfsSinkConnector',
      'hdfs.url': `hdfs://127.0.0.1:${server.port}`,
    },
    formatClass: (name) => `io.confluent.connect.hdfs.${name.toLowerCase()}.${name}Format`,
    list,
    read: async (path) => await (await request(path, 'OPEN')).bytes(),
  }
})

afterAll(() => Promise.all([target.k.stop(), target.server.stop()]))

testStorageCases(() => target)

it.concurrent('runs as the HDFS 3 connector, below the path of a webhdfs:// URL', async () => {
  const settings = {
    'connector.class': 'io.confluent.connect.hdfs3.Hdfs3SinkConnector',
    'store.url': `webhdfs://127.0.0.1:${target.server.port}/data lake`,
    'format.class': 'io.confluent.connect.hdfs3.string.StringFormat',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'partitioner.class': 'io.confluent.connect.storage.partitioner.HourlyPartitioner',
    'timestamp.extractor': 'Record',
    locale: 'en',
    timezone: 'Asia/Kathmandu',
  }
  const timestampMs = Date.UTC(2024, 0, 1, 18, 15)
  await startSink(
    target,
    'lake',
    settings,
    ['a', 'b'].map((value) => ({ value, timestampMs })),
  )
  await waitForCommit(target.k, 'lake', 2)
  const files = await download(target, 'data lake/topics')
  expect(files.map(({ name }) => name)).toEqual([
    'lake/year=2024/month=01/day=02/hour=00/lake+0+0000000000+0000000001.txt',
  ])
  expect((await readFiles(files))[0]?.records).toEqual(['a', 'b'])
})

it.concurrent('continues after an existing file, whatever the consumer group says', async () => {
  const existing = 'partition=0/resumed+0+0000000000+0000000002.json'
  await createFile(`topics/resumed/${existing}`, 'old')
  const records = range(0, 5).map((id) => event(id))
  const files = await runSink(target, 'resumed', { 'flush.size': '2' }, records)
  expect(files.map(({ name }) => name)).toEqual([
    existing,
    'partition=0/resumed+0+0000000003+0000000004.json',
  ])
})

it.concurrent('names a topics.dir that is a file in the status', async () => {
  await createFile('file', 'text')
  await startSink(target, 'blocked', { 'topics.dir': 'file' }, [event(0)])
  expect(await failureOf(target.k, 'blocked')).toMatch(/\/file.*not a directory/)
})

it.concurrent('names a server that is not WebHDFS in the status', async () => {
  const settings = { 'hdfs.url': target.k.registry.url.replace('http', 'webhdfs') }
  await startSink(target, 'elsewhere', settings, [event(0)])
  expect(await failureOf(target.k, 'elsewhere')).toContain("the NameNode's HTTP port")
})

it('stores each record once although the workers, a broker and HDFS are killed', async () => {
  await expectExactlyOnceAcrossKills(target, { 'rotate.interval.ms': '300' })
})
