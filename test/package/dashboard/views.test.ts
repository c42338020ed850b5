// The other views of the installed package, in Chromium. User text contains markup throughout.
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { checkPage, MARKUP, openPage } from '../support/browser.ts'
import { startDashboard } from '../support/dashboard.ts'

const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

/** The text of one column of a table. */
const column = (page: Page, table: string, index: number) =>
  page
    .getByRole('table', { name: table, exact: true })
    .locator(`tbody td:nth-child(${index})`)
    .allInnerTexts()
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()

it('creates a topic, produces to it and browses it by offset, time and key', async () => {
  const { url, control } = await startDashboard('--brokers 1')
  const page = await openPage(`${url}/#topics`, { timezoneId: 'UTC' })
  await page.getByLabel('Name').fill('orders')
  await page.getByLabel('Partitions').fill('1')
  await click(page, 'Create')
  await page.getByText('No record was found.').waitFor()
  const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 3_600_000
  const records = Array.from({ length: 60 }, (_, index) => ({
    key: `key-${index % 20}`,
    value: `order ${index}`,
    timestampMs: startMs + index * 1000,
  }))
  await control('POST', 'topics/orders/records', { records })
  await page.getByText('order 59').waitFor()

  await page.getByLabel('Key', { exact: true }).fill(MARKUP)
  await page.getByLabel('Value').fill(MARKUP)
  await click(page, 'Produce')
  await page.getByText('Written to partition 0 at offset 60.').waitFor()
  const values = () => column(page, 'records', 5)
  await expect.poll(async () => (await values()).slice(0, 2)).toEqual([MARKUP, 'order 59'])

  const find = async (mode: string, label: string, text: string) => {
    await page.getByLabel('Show', { exact: true }).selectOption(mode)
    await page.getByLabel(label, { exact: true }).fill(text)
    await click(page, 'Find')
  }
  await find('offset', 'Offset', '8')
  await expect.poll(async () => (await values())[0]).toBe('order 8')
  await click(page, 'Continue')
  await expect.poll(values).toEqual(['order 58', 'order 59', MARKUP])
  await find('key', 'Exact key', 'key-7')
  await expect.poll(values).toEqual(['order 7', 'order 27', 'order 47'])
  await find('time', 'Time', new Date(startMs + 57_000).toISOString().slice(0, 19))
  await expect.poll(values).toEqual(['order 57', 'order 58', 'order 59', MARKUP])
  await expect.poll(() => column(page, 'configs', 1)).toContain('cleanup.policy')
  await checkPage(page, 'topic')

  await page.getByLabel('Headers').fill('trace = a=1, source=')
  await click(page, 'Produce')
  await page.getByText('2 headers').click()
  await page.getByText('trace: a=1').waitFor()

  await page.getByRole('link', { name: 'All topics' }).click()
  await expect.poll(() => column(page, 'topics', 4)).toEqual(['62'])
  await checkPage(page, 'topics')
})

it('encodes and decodes records with registered schemas', async () => {
  const { url, control } = await startDashboard('--brokers 1 --registry')
  const { url: registryUrl } = (await control('GET', 'registry')) as { url: string }
  const register = async (subject: string, schema: string, schemaType = 'AVRO') => {
    const response = await fetch(
      `${registryUrl}/subjects/${encodeURIComponent(subject)}/versions`,
      {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ schema, schemaType }),
      },
    )
    expect(response.status).toBe(200)
  }
  const id = { name: 'id', type: 'long', doc: MARKUP }
  const order = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
  await register('orders-key', '"string"')
  await register('orders-value', order(id))
  await register(MARKUP, 'syntax = "proto3"; message A {} message B { int32 n = 1; }', 'PROTOBUF')
  await control('PUT', 'topics/orders', { partitions: 1, records: [{ base64: 'AAAAAGMB' }] })
  const page = await openPage(`${url}/#topics?id=orders`)
  await page.getByText(`Schema registry: ${registryUrl}`).waitFor()
  await page.getByLabel('Value version').waitFor()
  await register('orders-value', order(id, { name: 'note', type: 'string', default: '' }))
  const form = page.getByRole('form', { name: 'New record' })
  await form.getByText('"name":"note"').waitFor()

  const produce = async (value: string) => {
    await page.getByLabel('Value', { exact: true }).fill(value)
    await click(page, 'Produce')
  }
  const newest = async () => (await column(page, 'records', 5))[0]
  await page.getByLabel('Key', { exact: true }).fill('"alice"')
  await produce('{"id":"x","note":""}')
  await page
    .getByRole('alert')
    .getByText(/version 2: .*\bid\b/)
    .waitFor()
  const value = `{"id":9223372036854775807,"note":${JSON.stringify(MARKUP)}}`
  await produce(value)
  await expect
    .poll(newest)
    .toBe(`{\n  "id": 9223372036854775807,\n  "note": ${JSON.stringify(MARKUP)}\n} Avro · ID 4`)
  await page.getByLabel('Value version').selectOption('1')
  await produce('{"id":1}')
  await expect.poll(newest).toBe('{"id":1} Avro · ID 2')
  await page.getByLabel('Value subject').selectOption(MARKUP)
  await page.getByLabel('Value message').fill('B')
  await produce('{"n":7}')
  await expect.poll(newest).toBe('{"n":7} Protobuf · ID 3')
  await expect.poll(() => column(page, 'versions of orders-value', 1)).toEqual(['2', '1'])
  await expect.poll(() => page.getByText('Compatibility: BACKWARD').count()).toBe(2)
  await checkPage(page, 'topic-schemas')

  await page.getByLabel('Value subject').selectOption('')
  await produce('plain')
  await expect.poll(newest).toBe('plain')
  expect((await column(page, 'records', 4))[0]).toBe('"alice" Avro · ID 1')
  expect((await column(page, 'records', 5)).at(-1)).toMatch(
    /^0x000000006301\s+Not decoded: Schema 99 not found$/,
  )
})

it('shows a group, its lag, an open transaction and their requests', async () => {
  const { url, control, kafka } = await startDashboard('--brokers 3')
  await control('PUT', 'topics/orders', { partitions: 2, records: ['a'] })
  const page = await openPage(`${url}/#groups`)
  const client = kafka(MARKUP)
  const consumer = client.consumer({ groupId: MARKUP, maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => undefined })
  await page.getByRole('link', { name: MARKUP }).click()
  await expect.poll(() => column(page, 'members', 2)).toEqual(['orders-0, orders-1'])
  expect(await column(page, 'members', 1)).toEqual([MARKUP])
  await expect.poll(() => column(page, 'groups', 7)).toEqual(['OK'])
  await expect
    .poll(() => column(page, 'rebalance steps', 2))
    .toContain('Stable, generation 1, members: 1')

  await consumer.stop()
  const records = [0, 0, 0, 1, 1, 1].map((partition) => ({ partition, value: 'b' }))
  await control('POST', 'topics/orders/records', { records })
  await page.getByText(/^Lag over time: now 3 records/).waitFor()
  await expect.poll(() => column(page, 'groups', 6)).toEqual(['3'])
  await expect.poll(() => column(page, 'groups', 7)).toEqual(['ERR'])
  await expect
    .poll(() => column(page, 'partitions', 4))
    .toContainEqual(expect.stringMatching(/STOP|STALL/))
  await checkPage(page, 'groups')
  await consumer.disconnect()

  const producer = client.producer({ transactionalId: MARKUP })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ partition: 1, value: 'c' }] })
  await page.getByRole('link', { name: 'Transactions' }).click()
  await expect.poll(() => column(page, 'transactions', 2)).toEqual(['Ongoing'])
  expect(await column(page, 'transactions', 1)).toEqual([MARKUP])
  await expect.poll(() => column(page, 'partitions', 1)).toEqual(['orders-1'])
  await checkPage(page, 'transactions')
  await transaction.abort()
  await producer.disconnect()
  await expect.poll(() => column(page, 'transactions', 2)).toEqual(['CompleteAbort'])
  await page.goto(`${url}/#topics?id=orders`)
  await expect.poll(async () => (await column(page, 'records', 5))[0]).toBe('abort marker')
  expect(await page.locator('s').allInnerTexts()).toEqual(['none', 'c'])
  await page.getByRole('link', { name: 'Show its replicas' }).click()
  await page.getByTitle('c (aborted transaction)').first().waitFor()
  await page.getByText(`Committed offsets: ${MARKUP} at 1`).waitFor()
  await checkPage(page, 'cluster-aborted')

  await page.getByRole('link', { name: 'Requests' }).click()
  await expect.poll(() => column(page, 'requests', 4)).toContain(MARKUP)
  await checkPage(page, 'requests')
  await page.getByRole('main').getByLabel('API').selectOption('Produce')
  await expect
    .poll(async () => [...new Set(await column(page, 'requests', 5))])
    .toEqual(['orders [1]'])
  await page.getByLabel('Client ID').fill('nobody')
  await page.getByText('No request matches.').waitFor()
})

it('shows Connect tasks, errors and dead letters, and controls workers and connectors', async () => {
  const { url, control } = await startDashboard('--brokers 1 --connect 2')
  await control('PUT', 'topics/orders', { partitions: 1, records: ['{"id":1}', MARKUP] })
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file: 'orders.txt',
    'key.converter': STRING_CONVERTER,
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
  }
  await control('PUT', 'connect/connectors/tolerant', {
    config: {
      ...config,
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'rejected',
      'errors.deadletterqueue.topic.replication.factor': '1',
      'errors.deadletterqueue.context.headers.enable': 'true',
    },
  })
  await control('PUT', 'topics/refunds', { partitions: 1 })
  await control('PUT', 'connect/connectors/strict', {
    config: { ...config, topics: 'refunds', file: 'refunds.txt' },
  })
  const page = await openPage(`${url}/#connect`)
  await control('POST', 'topics/refunds/records', { records: ['not JSON'] })
  await expect.poll(() => column(page, 'instances of strict', 2)).toEqual(['RUNNING', 'FAILED'])
  expect((await column(page, 'instances of strict', 4))[1]).toContain('Tolerance exceeded')
  await expect.poll(() => column(page, 'dead letters', 2)).toEqual([MARKUP])
  expect(await column(page, 'dead letters', 1)).toEqual(['orders-0 at 1'])
  await checkPage(page, 'connect')

  const failures = page.getByText('Task 0 of connector "strict" failed')
  await click(page, 'Restart connector strict')
  await expect.poll(() => failures.count()).toBe(2)
  const states = () => column(page, 'instances of tolerant', 2)
  await click(page, 'Pause connector tolerant')
  await expect.poll(states).toEqual(['PAUSED', 'PAUSED'])
  await click(page, 'Resume connector tolerant')
  await expect.poll(states).toEqual(['RUNNING', 'RUNNING'])

  const workers = () => column(page, 'instances of tolerant', 3)
  const lost = (await workers())[1]!.toLowerCase()
  const other = lost === 'worker 1' ? 'Worker 2' : 'Worker 1'
  await click(page, `Pause ${lost}`)
  await expect.poll(workers).toEqual([other, other])
  await click(page, `Kill ${lost}`)
  await click(page, `Start ${lost}`)
  await page.getByRole('region', { name: 'Active faults' }).getByText('None.').waitFor()
  await page.goto(`${url}/#groups?id=connect`)
  await expect.poll(() => column(page, 'members', 1)).toHaveLength(2)
})

it('starts sample traffic, and inspects a message', async () => {
  const { url } = await startDashboard('--brokers 1')
  const page = await openPage(url)
  await click(page, 'Start producer')
  await page.getByRole('button', { name: 'Stop producer' }).waitFor()
  await page.getByText('Messages', { exact: true }).click()
  await page
    .getByRole('button', { name: /Produce request/ })
    .first()
    .click()
  const inspector = page.getByRole('region', { name: 'Message', exact: true })
  await inspector.getByText(/- offsetDelta: 0.*value: "order-/s).waitFor()
  await checkPage(page, 'live-message')
  await click(page, 'Close')
  await inspector.waitFor({ state: 'detached' })
})
