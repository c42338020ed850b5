// Tests a Connect pipeline that turns each line of a file into a record, then into an HTTP request.
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, vi } from 'vitest'
import { clusterTest } from 'kafkette/vitest'

const test = clusterTest({ brokers: 3, connect: { workers: 2 } })

const folder = mkdtempSync(join(tmpdir(), 'orders-'))
const file = join(folder, 'orders.txt')
const received: string[] = []
const shop = createServer((request, response) => {
  request.setEncoding('utf8').on('data', (text: string) => received.push(text))
  request.on('end', () => response.end())
})
beforeAll(() => new Promise<void>((resolve) => void shop.listen(0, '127.0.0.1', resolve)))
afterAll(() => {
  shop.close()
  rmSync(folder, { recursive: true })
})

test('delivers orders after a worker is killed', async ({ k }) => {
  appendFileSync(file, 'two books\n')
  await k.connect.run({
    name: 'orders-from-file',
    'connector.class': 'FileStreamSource',
    file,
    topic: 'orders',
    transforms: 'name',
    'transforms.name.type': 'org.apache.kafka.connect.transforms.HoistField$Value',
    'transforms.name.field': 'order',
  })
  const { tasks } = await k.connect.run({
    name: 'orders-to-shop',
    'connector.class': 'HttpSink',
    topics: 'orders',
    'http.api.url': `http://127.0.0.1:${(shop.address() as AddressInfo).port}/orders`,
  })
  await vi.waitFor(() => expect(received).toContain('{"order":"two books"}'), 10_000)

  const owner = k.connect.workers.find(({ url }) => url.endsWith(tasks[0]?.worker_id ?? '?'))
  await owner?.kill()
  appendFileSync(file, 'a lamp\n')

  await vi.waitFor(() => expect(received).toContain('{"order":"a lamp"}'), 30_000)
})
