// The record browser of the installed package, in Chromium. Each test has its own topics.
import { randomUUID } from 'node:crypto'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { CORE } from '../../support/tiers/core-tests.ts'
import events from '../../vectors/connect/debezium-events.json' with { type: 'json' }
import { checkPage, MARKUP, openPage } from '../support/browser.ts'
import { shareDashboard } from '../support/dashboard.ts'

const LAPTOP = { width: 1366, height: 768 }
const PHONE = { width: 390, height: 844 }

const dashboard = shareDashboard('--brokers 1 --registry')

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true })
const part = (page: Page, name: string) => page.getByRole('group', { name, exact: true })
const toggle = (page: Page, offset: number) =>
  button(page, `Offset ${offset} of partition 0`).click()
const values = (page: Page) => page.locator('td.record-value').allTextContents()
const newest = async (page: Page) => (await values(page))[0]

async function openTopic(topic: string, records: readonly unknown[]) {
  const { url, control } = dashboard()
  await control('PUT', `topics/${topic}`, { partitions: 1, records })
  return openPage(`${url}/#topics?id=${topic}`, {
    viewport: LAPTOP,
    timezoneId: 'UTC',
    permissions: ['clipboard-read', 'clipboard-write'],
  })
}

async function copy(page: Page, label: string) {
  await page.evaluate('navigator.clipboard.writeText("")')
  await button(page, label).click()
  const read = () => page.evaluate<string>('navigator.clipboard.readText()')
  await expect.poll(read).not.toBe('')
  return read()
}

async function search(page: Page, text: string) {
  await page.getByLabel('Search text').fill(text)
  await button(page, 'Search').click()
}

it('tails, pages and searches a topic', CORE, async () => {
  const page = await openTopic('orders', [])
  const produce = (records: unknown[]) =>
    dashboard().control('POST', 'topics/orders/records', { records })
  await page.getByText('No records', { exact: true }).waitFor()

  const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 3_600_000
  await button(page, 'Live tail').click()
  await produce(
    Array.from({ length: 60 }, (_, index) => ({
      key: randomUUID(),
      value: `order ${index}`,
      headers: { city: index === 3 ? 'Zürich' : 'Lisbon' },
      timestampMs: startMs + index * 1000,
    })),
  )
  await button(page, 'Live tail').click()
  await page.getByText('the tail skipped 10 offsets').waitFor()

  await toggle(page, 59)
  await produce([{ key: MARKUP, value: MARKUP }])
  await part(page, 'Headers').getByText('Lisbon').waitFor()
  expect(await button(page, 'Live tail').getAttribute('aria-pressed')).toBe('false')
  expect(await newest(page)).toBe('order 59')
  await toggle(page, 59)
  await expect.poll(() => newest(page)).toBe(MARKUP)
  await button(page, 'Load older records').click()
  await expect.poll(() => values(page)).toHaveLength(61)

  await page.getByLabel('Start at').selectOption('offset')
  await page.getByLabel('Offset', { exact: true }).fill('8')
  await expect.poll(() => newest(page)).toBe('order 8')
  await page.getByLabel('Start at').selectOption('time')
  await page.getByLabel('Local time').fill(new Date(startMs + 58_000).toISOString().slice(0, 19))
  await expect.poll(() => values(page)).toEqual(['order 58', 'order 59', MARKUP])
  await page.getByLabel('Start at').selectOption('oldest')
  await expect.poll(() => newest(page)).toBe('order 0')

  await search(page, 'ZÜRICH')
  await expect.poll(() => values(page)).toEqual(['header city: Zürichorder 3'])
  await checkPage(page, 'record-search')
  await page.getByLabel('Search in').selectOption('value')
  await page.getByText('No match in the 61 records searched').waitFor()

  // This request gets no response, so the search runs until it is cancelled.
  await page.route('**/api/records/query', () => undefined, { times: 1 })
  await Promise.all([page.waitForRequest('**/api/records/query'), search(page, 'order 42')])
  await page.getByRole('progressbar').waitFor()
  await Promise.all([page.waitForEvent('requestfailed'), button(page, 'Cancel').click()])
  await page.getByText('Nothing was read').waitFor()
  await page.unrouteAll()
  await button(page, 'Continue').click()
  await expect.poll(() => values(page)).toEqual(['order 42'])
})

it('opens, copies and links a Debezium event', async () => {
  const page = await openTopic('customers', events)
  await expect.poll(() => newest(page)).toBe('tombstone')
  expect((await values(page))[2]).toMatch(/^update{"id":2,"name":"Anne"/)

  await toggle(page, 0)
  await part(page, 'Value').getByText('"id": 9223372036854775807').waitFor()
  await part(page, 'Value')
    .getByRole('button', { name: /^"schema"/, expanded: false })
    .waitFor()
  expect(await copy(page, 'Copy value')).toBe(events[0]!.value)
  await checkPage(page, 'record')

  const link = await copy(page, 'Copy link')
  await page.goto(link.replace('offset=0', 'offset=9'))
  await page.getByText('Partition 0 has no record at offset 9.').waitFor()
  await page.setViewportSize(PHONE)
  await page.goto(link)
  await part(page, 'Value').getByText('Zoë Müller').waitFor()
  await checkPage(page, 'record-phone')
})

it('reads a 1 MB record to its end, and resends it to another topic with a new key', async () => {
  const deep = '['.repeat(5000) + ']'.repeat(5000)
  const value = `{"items":[${'1,'.repeat(200_000)}1],\r\n"deep":${deep},"text":"${'x'.repeat(600_000)}","last":${JSON.stringify(MARKUP)}}`
  await dashboard().control('PUT', 'topics/retries', { partitions: 1 })
  const page = await openTopic('large', [{ key: 'old', value, headers: { [MARKUP]: ['a', 'b'] } }])

  await toggle(page, 0)
  await part(page, 'Value').getByText(JSON.stringify(MARKUP)).waitFor()
  expect(await part(page, 'Value').locator('*').count()).toBeLessThan(1000)
  await part(page, 'Value').getByRole('button', { name: 'Hex' }).click()
  await page.getByText('000000  7b 22 69 74').waitFor()

  await button(page, 'Edit and resend').click()
  const partition = page.getByRole('dialog').getByLabel('Partition')
  expect(await partition.inputValue()).toBe('0')
  await field(page, 'Key').fill('other')
  await expect.poll(() => partition.inputValue()).toBe('')

  await page.getByRole('dialog').getByLabel('Topic').selectOption('retries')
  await partition.fill('0')
  await field(page, 'Key').fill('new')
  expect(await partition.inputValue()).toBe('0')
  await page.setViewportSize(PHONE)
  await checkPage(page, 'resend-phone')
  await button(page, 'Produce').click()
  await page.getByRole('link', { name: 'Written to retries-0 at offset 0.' }).click()

  await part(page, 'Key').getByText('new').waitFor()
  expect(await part(page, 'Headers').locator('dt, dd').allTextContents()).toEqual([
    MARKUP,
    'a',
    MARKUP,
    'b',
  ])
  expect(await dashboard().control('GET', 'topics/retries/records')).toMatchObject([{ value }])
})

it('encodes and decodes records with registered schemas', async () => {
  const { url } = (await dashboard().control('GET', 'registry')) as { url: string }
  const register = async (subject: string, schema: string, schemaType = 'AVRO') => {
    const response = await fetch(`${url}/subjects/${encodeURIComponent(subject)}/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema, schemaType }),
    })
    expect(response.status).toBe(200)
  }
  const id = { name: 'id', type: 'long', doc: MARKUP }
  const bill = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'Bill', fields })
  await register('bills-key', '"string"')
  await register('bills-value', bill(id))
  await register('bills-value', bill(id, { name: 'note', type: 'string', default: '' }))
  await register(MARKUP, 'syntax = "proto3"; message A {} message B { int32 n = 1; }', 'PROTOBUF')

  const page = await openTopic('bills', [{ base64: 'AAAAAGMB' }])
  const produce = async (value: string) => {
    await field(page, 'Value').fill(value)
    await button(page, 'Produce').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  await button(page, 'Produce record').click()
  await field(page, 'Key').fill('"alice"')
  await button(page, 'Add header').click()
  await field(page, 'Header 1 name').fill('trace')
  await field(page, 'Header 1').fill('a=1, b')
  await field(page, 'Value').fill('{"id":"x","note":""}')
  await button(page, 'Produce').click()
  await page
    .getByRole('alert')
    .getByText(/does not match subject "bills-value".*\bid\b/)
    .waitFor()
  await checkPage(page, 'produce')

  await page.getByLabel('Value version').selectOption('1')
  await produce('{"id":9223372036854775807}')
  await button(page, 'Produce record').click()
  await page.getByLabel('Value encoding').selectOption(`subject:${MARKUP}`)
  await page.getByLabel('Value message').fill('B')
  await produce('{"n":7}')
  await expect
    .poll(() => values(page))
    .toEqual(['{"n":7}', '{"id":9223372036854775807}', '0x000000006301'])

  await toggle(page, 1)
  await part(page, 'Key').getByText('Avro · ID 1').waitFor()
  await part(page, 'Headers').getByText('a=1, b').waitFor()
  await page.getByText('Registered schema 2').click()
  await part(page, 'Value').getByText('"Bill"').waitFor()
  await button(page, 'Edit and resend').click()
  await produce('{"id": 5}')
  await toggle(page, 1)
  await expect.poll(() => newest(page)).toBe('{"id":5}')

  await toggle(page, 0)
  await page.getByText('Not decoded: Schema 99 not found').waitFor()

  await page.goto(`${dashboard().url}/#topics?id=_schemas&partition=0&offset=0`)
  await page.getByText('Internal, read-only').waitFor()
  await button(page, 'Copy link').waitFor()
  expect(await button(page, 'Edit and resend').count()).toBe(0)
})

it('shows the viewed records of a topic with more partitions than a broker has tails', async () => {
  const { url, control } = dashboard()
  const records = Array.from({ length: 70 }, (_, partition) => ({
    partition,
    value: `v${partition}`,
  }))
  await control('PUT', 'topics/wide', { partitions: records.length, records })

  const page = await openPage(`${url}/#flow?id=partition:wide-69`, { viewport: LAPTOP })
  await expect.poll(() => page.locator('.stage').textContent()).toContain('v69')

  await page.goto(`${url}/#cluster?id=wide-68`)
  await page.getByText('Latest records').click()
  await expect
    .poll(() => page.getByRole('article', { name: 'wide-68' }).textContent())
    .toContain('v68')
})

it('strikes a record through when its transaction aborts', async () => {
  const page = await openTopic('payments', [])
  const producer = dashboard().kafka('till').producer({ transactionalId: 'till' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'payments', messages: [{ value: '€5' }] })
  await expect.poll(() => values(page)).toEqual(['open€5'])

  await transaction.abort()
  await producer.disconnect()
  await expect.poll(() => values(page)).toEqual(['abort marker', 'aborted€5'])
  expect(await page.locator('s').allTextContents()).toEqual(['€5'])

  await page.getByLabel('Committed only').check()
  await page.getByText('No committed records').waitFor()
})

it('searches by a condition, and explains a malformed one', async () => {
  const orders = [450, 90, 1200].map((amount) => ({ value: { amount } }))
  const page = await openTopic('conditions', [...orders, { value: 'if amount > 400' }])

  await search(page, 'amount > 400')
  await expect.poll(() => values(page)).toEqual(['if amount > 400'])
  await button(page, 'Use it as a condition').click()
  await expect.poll(() => values(page)).toEqual(['{"amount":1200}', '{"amount":450}'])
  expect(await page.locator('td.record-value mark').allTextContents()).toEqual(['1200', '450'])
  await checkPage(page, 'record-condition')

  await search(page, `amount ${MARKUP}`)
  await page.getByRole('alert').getByText('Expected "and" or "or"').waitFor()
  await page.setViewportSize(PHONE)
  await checkPage(page, 'record-condition-error')
})
