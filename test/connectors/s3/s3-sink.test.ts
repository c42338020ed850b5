import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { PASSWORD } from '../../../fixture/launch/servers/external-server.ts'
import { startMinio } from '../../../fixture/launch/servers/storage-servers.ts'
import { createConnector, failureOf } from '../../support/fixture/connector-runs.ts'
import { readFiles } from '../support/file-readers.ts'
import { localize, samplesOf } from '../support/samples.ts'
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

const CLASS_NAME = 'io.confluent.connect.s3.S3SinkConnector'
const SCHEDULE = { 'rotate.schedule.interval.ms': '300', timezone: 'Asia/Kathmandu' }
let s3: S3
let target: StorageTarget
let access: Readonly<Record<string, string>>

function targetOf(
  Bucket: string,
  { k, server }: Pick<StorageTarget, 'k' | 'server'>,
): StorageTarget {
  return {
    k,
    server,
    settings: { ...access, 'connector.class': CLASS_NAME, 's3.bucket.name': Bucket },
    formatClass: (name) => `io.confluent.connect.s3.format.${name.toLowerCase()}.${name}Format`,
    list: async (directory) => {
      const { Contents = [] } = await s3.listObjectsV2({ Bucket, Prefix: `${directory}/` })
      return Contents.map(({ Key }) => Key!.slice(directory.length + 1))
    },
    read: async (Key) => await (await s3.getObject({ Bucket, Key })).Body!.transformToByteArray(),
  }
}

/** For requests that MinIO does not accept without TLS, and for responses that it never sends. */
async function startStub(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
}

beforeAll(async () => {
  const [server, k] = await Promise.all([startMinio(PASSWORD), startStorageCluster()])
  access = {
    'store.url': server.url,
    's3.region': 'us-east-1',
    'aws.access.key.id': PASSWORD,
    'aws.secret.access.key': PASSWORD,
  }
  s3 = new S3({
    endpoint: server.url,
    region: 'us-east-1',
    credentials: { accessKeyId: PASSWORD, secretAccessKey: PASSWORD },
    forcePathStyle: true,
  })
  target = targetOf('data', { k, server })
  await s3.createBucket({ Bucket: 'data' })
})

afterAll(async () => {
  s3.destroy()
  await Promise.all([target.k.stop(), target.server.stop()])
})

const SAMPLE_FILES: Readonly<Record<string, RegExp>> = {
  'case-16':
    /^year=\d{4}\/month=\d\d\/day=\d\d\/hour=\d\d\/alder\.birch-cedar\.daisy\.elm\+0\+0{10}\.json\.gz$/,
  'case-20': /^partition=0\/alder\.public\.birch\+0\+0{10}\.snappy\.parquet$/,
  'case-62': /^partition=0\/alder-birch\+0\+0{10}\.json\.gz$/,
}

it.concurrent.each(samplesOf(CLASS_NAME))('runs the sample $name', async (sample) => {
  const { k, server } = target
  const { name = '', topics: topic = 'alder.public.birch', 's3.bucket.name': Bucket = '' } = sample
  const rows = range(0, Number(sample['flush.size'])).map((id) => ({ id, group: 'g' }))
  await s3.createBucket({ Bucket })
  await k.admin.createTopics([{ name: topic, partitions: 1 }])
  if (sample['value.converter']!.endsWith('AvroConverter')) {
    const fields = [
      { name: 'id', type: 'int' },
      { name: 'group', type: 'string' },
    ]
    await k.registry.register(`${topic}-value`, { schema: { type: 'record', name: 'Row', fields } })
    await k.produce(
      topic,
      rows.map((value) => ({ value })),
      { valueSchema: 'latest' },
    )
  } else {
    const isSchemaless = sample['value.converter.schemas.enable'] === 'false'
    await k.produce(
      topic,
      rows.map((value) => (isSchemaless ? { value } : event(value.id, 'g'))),
    )
  }
  await createConnector(k, name, { ...access, ...localize(sample, k, server.port) })
  await waitForCommit(k, name, rows.length)

  const directory = `${sample['topics.dir'] ?? 'topics'}/${topic}`
  const files = await download(targetOf(Bucket, target), directory)
  expect(files[0]?.name).toMatch(SAMPLE_FILES[name]!)
  expect((await readFiles(files)).flatMap(({ records }) => records)).toEqual(rows)
})

testStorageCases(() => target)

it.concurrent('writes keys, headers and tags', async () => {
  const settings = {
    'store.kafka.keys': 'true',
    'keys.format.class': target.formatClass('Parquet'),
    'store.kafka.headers': 'true',
    's3.object.tagging': 'true',
    's3.object.tagging.key.value.pairs': 'team:a b:c',
    's3.send.digest': 'true',
  }
  const files = await runSink(target, 'sides', settings, [
    { ...event(1), key: 'k', headers: { h: 'v' } },
  ])
  const name = 'partition=0/sides+0+0000000000'
  expect(files.map((file) => file.name)).toEqual(
    ['.headers.avro', '.json', '.keys.snappy.parquet'].map((extension) => name + extension),
  )
  expect((await readFiles(files)).map(({ records }) => records)).toEqual([
    [[{ key: 'h', value: 'v' }]],
    [{ id: 1, group: 'g1' }],
    [{ key: 'k' }],
  ])
  const { TagSet = [] } = await s3.getObjectTagging({
    Bucket: 'data',
    Key: `topics/sides/${name}.json`,
  })
  expect(TagSet.map(({ Key, Value }) => `${Key}=${Value}`).sort()).toEqual([
    'endOffset=0',
    'recordCount=1',
    'startOffset=0',
    'team=a b:c',
  ])
})

it.concurrent('stores an object whose tags are rejected, unless it should fail', async () => {
  const settings = {
    's3.object.tagging': 'true',
    's3.object.tagging.key.value.pairs': `long:${'x'.repeat(300)}`,
  }
  expect(await runSink(target, 'untagged', settings, [event(0)])).toHaveLength(1)
  const strict = { ...settings, 's3.object.behavior.on.tagging.error': 'fail' }
  await startSink(target, 'tagged', strict, [event(0)])
  expect(await failureOf(target.k, 'tagged')).toContain('InvalidTag')
})

it.concurrent('skips stored records when another task replays them with other rotations', async () => {
  const records = range(0, 7).map((id) => event(id))
  const files = await runSink(target, 'replay', { ...SCHEDULE, 'flush.size': '2' }, records)
  const config = await target.k.connect.request('GET', 'connectors/replay/config')
  await createConnector(target.k, 'again', {
    ...(config as object),
    name: 'again',
    'flush.size': '3',
  })
  await waitForCommit(target.k, 'again', records.length)
  expect(await download(target, 'topics/replay')).toEqual(files)
})

const CUSTOMER_KEY = Buffer.alloc(32, 7).toString('base64')
const SSE = 'x-amz-server-side-encryption'

it.concurrent.each([
  [
    'kms',
    { 's3.ssea.name': 'aws:kms', 's3.sse.kms.key.id': 'key-1', 's3.acl.canned': 'private' },
    { [SSE]: 'aws:kms', [`${SSE}-aws-kms-key-id`]: 'key-1', 'x-amz-acl': 'private' },
  ],
  [
    'customer',
    { 's3.ssea.name': 'AES256', 's3.sse.customer.key': CUSTOMER_KEY },
    { [`${SSE}-customer-algorithm`]: 'AES256', [`${SSE}-customer-key`]: CUSTOMER_KEY },
  ],
])('sends the %s encryption headers, and retries SlowDown', async (name, settings, expected) => {
  const uploads: IncomingHttpHeaders[] = []
  using stub = await startStub((request, response) => {
    const isFirstUpload = request.method === 'PUT' && uploads.push(request.headers) === 1
    response.statusCode = isFirstUpload ? 503 : 200
    request
      .resume()
      .on('end', () => response.end(isFirstUpload ? '<Error><Code>SlowDown</Code></Error>' : ''))
  })
  await startSink(target, name, { ...settings, 'store.url': stub.url }, [event(0)])
  await waitForCommit(target.k, name, 1)
  expect(uploads).toMatchObject([expected, expected])
})

it.concurrent('closes its connection to a frozen server when it stops', async () => {
  const upload = Promise.withResolvers<{ closed: Promise<unknown> }>()
  using stub = await startStub((request, response) => {
    if (request.method === 'PUT') upload.resolve({ closed: once(response, 'close') })
    else response.end()
  })
  const settings = { 'store.url': stub.url, 'shutdown.timeout.ms': '50' }
  await startSink(target, 'frozen', settings, [event(0)])
  const { closed } = await upload.promise
  let isClosed = false
  void closed.then(() => (isClosed = true))
  await target.k.connect.remove('frozen')
  // Less than the request timeout.
  await vi.waitFor(() => expect(isClosed).toBe(true), { timeout: 20_000 })
})

it.concurrent.each([
  [
    'wrong-secret',
    { 'aws.secret.access.key': 'not-the-secret' },
    'Check aws.access.key.id and aws.secret',
  ],
  ['no-bucket', { 's3.bucket.name': 'missing' }, 'S3 bucket "missing": NoSuchBucket'],
])('names the problem of %s in the status', async (name, settings, message) => {
  await startSink(target, name, settings, [event(0)])
  const trace = await failureOf(target.k, name)
  expect(trace).toContain(message)
  expect(trace).not.toMatch(/not-the-secret|dummy-secret/)
})

it.concurrent.each([
  ['not-s3', 404, 'page not found', 'status 404 and is not from the S3 API. Check store.url.'],
  ['with-path', 404, '<Error><Code>NoSuchKey</Code></Error>', 'Remove the bucket name'],
  ['no-conditions', 501, '<Error><Code>NotImplemented</Code></Error>', 'conditional.writes=false'],
])('explains the response of %s', async (name, status, body, message) => {
  using stub = await startStub(({ method }, response) => {
    if (method === 'HEAD') response.writeHead(404).end()
    else if (method === 'GET' && status === 501) response.end()
    else response.writeHead(status).end(body)
  })
  await startSink(target, name, { ...SCHEDULE, 'store.url': stub.url }, [event(0)])
  expect(await failureOf(target.k, name)).toContain(message)
})

it('stores each record once although the workers, a broker and MinIO are killed', async () => {
  await expectExactlyOnceAcrossKills(target, SCHEDULE)
})
