// The record browser of the installed package, in Chromium. User text contains markup throughout.
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { checkPage, MARKUP, openPage } from '../support/browser.ts'
import { startDashboard } from '../support/dashboard.ts'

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
