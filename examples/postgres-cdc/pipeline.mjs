// Captures the changes of a PostgreSQL table. OpenSearch gets the current rows, and S3 every change.
import { readFileSync } from 'node:fs'
import {
  CreateBucketCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  S3Client,
} from '@aws-sdk/client-s3'
import { startCluster } from 'kafkette'
import pg from 'pg'

const TOPIC = 'shop.public.example_orders'
const Bucket = 'example-orders'
const { OPENSEARCH_URL, S3_URL, S3_ACCESS_KEY, S3_SECRET_KEY } = process.env
if (S3_URL === undefined) throw new Error('Run: node --env-file=servers.env pipeline.mjs')

// Start from an empty table, index and bucket, so that the example can run again.
const database = new pg.Client()
await database.connect()
await database.query(`
  DROP TABLE IF EXISTS example_orders;
  CREATE TABLE example_orders (id BIGINT PRIMARY KEY, item TEXT NOT NULL, price NUMERIC(8, 2));
  INSERT INTO example_orders VALUES (1, 'two books', 24.90), (2, 'a lamp', 59.00);
`)
await fetch(`${OPENSEARCH_URL}/${TOPIC}`, { method: 'DELETE' })
const s3 = new S3Client({
  endpoint: S3_URL,
  region: 'us-east-1',
  credentials: { accessKeyId: S3_ACCESS_KEY, secretAccessKey: S3_SECRET_KEY },
  forcePathStyle: true,
})
await s3.send(new CreateBucketCommand({ Bucket })).catch((error) => {
  if (error.name !== 'BucketAlreadyOwnedByYou') throw error
})

const k = await startCluster({
  topics: { [TOPIC]: {} },
  connect: {
    properties: {
      'config.providers': 'env',
      'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    },
  },
})
for (const file of ['orders-source.json', 'orders-search.json', 'orders-archive.json']) {
  const { name, config } = JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'))
  await k.connect.run({ name, ...config })
}

// The snapshot has the first two rows, and these changes are streamed.
await k.read(TOPIC, { count: 2 })
await database.query(`DELETE FROM example_orders WHERE id = 2`)
await database.query(`INSERT INTO example_orders VALUES (3, 'crème brûlée', 6.50)`)
await database.query(`UPDATE example_orders SET price = 19.90 WHERE id = 1`)
await database.end()

// The topic has five change events and the delete's tombstone.
for (const group of ['connect-orders-search', 'connect-orders-archive']) {
  await k.until.offsetsCommitted(group, [{ topic: TOPIC, partition: 0, offset: 6 }])
}
await k.stop()

await fetch(`${OPENSEARCH_URL}/${TOPIC}/_refresh`, { method: 'POST' })
const { hits } = await (await fetch(`${OPENSEARCH_URL}/${TOPIC}/_search?sort=id`)).json()
console.log('Documents in OpenSearch:')
for (const { _source } of hits.hits) console.log(JSON.stringify(_source))

for (const { Key } of (await s3.send(new ListObjectsV2Command({ Bucket }))).Contents) {
  console.log(`Changes in ${Key}:`)
  const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key }))
  for (const line of (await Body.transformToString()).trim().split('\n')) {
    const { op, before, after } = JSON.parse(line)
    console.log(op, JSON.stringify(after ?? before))
  }
}
s3.destroy()
