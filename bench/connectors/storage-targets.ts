// Each bare loop turns a batch into JSON lines, and sends it as one bulk request or one file.
import * as s3 from '@aws-sdk/client-s3'
import {
  PASSWORD,
  startHdfs,
  startMinio,
  startOpenSearch,
  USER,
} from '../../fixture/launch/servers/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { exchange } from '../../src/real/http-exchange.ts'
import type { Order, SinkTarget } from './orders.ts'

const BULK_ROWS = 2000
const FILE_ROWS = 10_000
const BUCKET = 'orders'
const FULL_JVM = ['-Xms1g', '-Xmx1g']
const S3_FORMATS = {
  json: { 'format.class': 'io.confluent.connect.s3.format.json.JsonFormat' },
  bytes: {
    'format.class': 'io.confluent.connect.s3.format.bytearray.ByteArrayFormat',
    'value.converter': 'org.apache.kafka.connect.converters.ByteArrayConverter',
  },
}

export async function openSearchTarget(): Promise<SinkTarget> {
  const server = await startOpenSearch([], FULL_JVM)
  const index = { settings: { number_of_replicas: 0 } }
  return {
    batchRows: BULK_ROWS,
    needsSchema: false,
    create: (name) => send('PUT', `${server.url}/${name}`, JSON.stringify(index)),
    connector: (name) => ({
      'connector.class': 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
      'connection.url': server.url,
      'key.ignore': 'true',
      'schema.ignore': 'true',
      'batch.size': String(BULK_ROWS),
      'read.timeout.ms': '60000',
      'flush.synchronously': 'true',
      transforms: 'index',
      'transforms.index.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.index.regex': '.+',
      'transforms.index.replacement': name,
    }),
    countRows: async (name) => {
      const { text } = await send('GET', `${server.url}/${name}/_stats/indexing`)
      return Number(/"index_total":(\d+)/.exec(text)?.[1])
    },
    write: async (name, orders) => {
      const lines = orders.map(
        (order) => `{"index":{"_id":"${name}+0+${order.id}"}}\n${JSON.stringify(order)}\n`,
      )
      const { text } = await send('POST', `${server.url}/${name}/_bulk`, lines.join(''))
      if ((JSON.parse(text) as { errors: boolean }).errors) throw new KafketteError('BENCH', text)
    },
    [Symbol.asyncDispose]: () => server.stop(),
  }
}

export async function s3Target(format: keyof typeof S3_FORMATS): Promise<SinkTarget> {
  const server = await startMinio()
  const client = new s3.S3Client({
    endpoint: server.url,
    region: 'us-east-1',
    credentials: { accessKeyId: USER, secretAccessKey: PASSWORD },
    forcePathStyle: true,
    // The automatic mode would query the instance metadata service for its region.
    defaultsMode: 'standard',
  })
  await client.send(new s3.CreateBucketCommand({ Bucket: BUCKET }))
  return {
    batchRows: FILE_ROWS,
    needsSchema: false,
    create: () => Promise.resolve(),
    connector: (name) => ({
      'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
      'store.url': server.url,
      's3.bucket.name': BUCKET,
      's3.region': 'us-east-1',
      'aws.access.key.id': USER,
      'aws.secret.access.key': PASSWORD,
      'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
      ...S3_FORMATS[format],
      'flush.size': String(FILE_ROWS),
      'topics.dir': name,
    }),
    countRows: async (name) => {
      const list = new s3.ListObjectsV2Command({ Bucket: BUCKET, Prefix: `${name}/` })
      return ((await client.send(list)).KeyCount ?? 0) * FILE_ROWS
    },
    write: (name, orders) =>
      client.send(
        new s3.PutObjectCommand({
          Bucket: BUCKET,
          Key: fileOf(name, orders),
          Body: jsonLines(orders),
        }),
      ),
    [Symbol.asyncDispose]: () => {
      client.destroy()
      return server.stop()
    },
  }
}

export async function hdfsTarget(): Promise<SinkTarget> {
  const server = await startHdfs(FULL_JVM)
  const root = `${server.url}/webhdfs/v1`
  return {
    batchRows: FILE_ROWS,
    needsSchema: false,
    create: (name) => send('PUT', `${root}/${name}?op=MKDIRS&user.name=${USER}`),
    connector: (name) => ({
      'connector.class': 'io.confluent.connect.hdfs.HdfsSinkConnector',
      'hdfs.url': `webhdfs://127.0.0.1:${server.port}`,
      'format.class': 'io.confluent.connect.hdfs.json.JsonFormat',
      'flush.size': String(FILE_ROWS),
      'topics.dir': name,
      'logs.dir': `${name}-logs`,
    }),
    countRows: async (name, topic) => {
      const url = `${root}/${name}/${topic}/partition=0?op=GETFILESTATUS&user.name=${USER}`
      const { text } = await send('GET', url, undefined, 404)
      return Number(/"childrenNum":(\d+)/.exec(text)?.[1] ?? 0) * FILE_ROWS
    },
    write: async (name, orders) => {
      const url = `${root}/${fileOf(name, orders)}?op=CREATE&user.name=${USER}`
      const { location = '' } = await send('PUT', url)
      await send('PUT', location, jsonLines(orders))
    },
    [Symbol.asyncDispose]: () => server.stop(),
  }
}

function fileOf(name: string, orders: readonly Order[]): string {
  return `${name}/${orders[0]?.id}.json`
}

function jsonLines(orders: readonly Order[]): Buffer {
  return Buffer.from(orders.map((order) => `${JSON.stringify(order)}\n`).join(''))
}

async function send(
  method: string,
  address: string,
  body?: string | Buffer,
  allowedStatus?: number,
): Promise<{ readonly text: string; readonly location: string | undefined }> {
  const { origin, pathname, search } = new URL(address)
  const request = { method, path: pathname + search, headers: {}, body }
  const options = { server: 'The server', mediaType: 'application/json', timeoutMs: 60_000 }
  const { status, text, headers } = await exchange(new URL(origin), request, options)
  if (status >= 400 && status !== allowedStatus) throw new KafketteError('BENCH', text)
  return { text, location: headers.location }
}
