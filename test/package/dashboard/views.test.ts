// The other views of the installed package, in Chromium. User text contains markup throughout.
// @module-tag core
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

it('shows a group, its lag, an open transaction and their requests', async () => {
  const { url, control, kafka } = await startDashboard('--brokers 3')
  await control('PUT', 'topics/orders', { partitions: 2, records: ['a'] })
  const page = await openPage(`${url}/#groups`)
  const client = kafka(MARKUP)
  const consumer = client.consumer({ groupId: MARKUP, maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => undefined })
  await expect.poll(() => column(page, 'groups', 7)).toEqual(['OK'])
  await page.getByRole('link', { name: MARKUP }).click()
  await expect.poll(() => column(page, 'members', 2)).toEqual(['orders-0, orders-1'])
  expect(await column(page, 'members', 1)).toEqual([MARKUP])
  await expect
    .poll(() => column(page, 'rebalance steps', 2))
    .toContain('Stable, generation 1, members: 1')

  await consumer.stop()
  const records = [0, 0, 0, 1, 1, 1].map((partition) => ({ partition, value: 'b' }))
  await control('POST', 'topics/orders/records', { records })
  await page.getByText(/^Lag over time: now 3 records/).waitFor()
  await expect
    .poll(() => column(page, 'partitions', 4))
    .toContainEqual(expect.stringMatching(/STOP|STALL/))
  await checkPage(page, 'group')
  await page.goBack()
  await expect.poll(() => column(page, 'groups', 6)).toEqual(['3'])
  await expect.poll(() => column(page, 'groups', 7)).toEqual(['ERR'])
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
  await page.goto(`${url}/#topics?id=orders&tab=partitions`)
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
  await expect.poll(() => page.locator('td.record-value').allInnerTexts()).toEqual([MARKUP])
  expect(await page.locator('td.record-error').innerText()).toContain('orders-0 at 1')
  await checkPage(page, 'connect')

  await page.getByRole('button', { name: 'Faults and events' }).click()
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
  const page = await openPage(`${url}/#flow`)
  await page.getByRole('button', { name: 'Faults and events' }).click()
  await click(page, 'Start sample producer')
  await page.getByRole('button', { name: 'Stop sample producer' }).waitFor()
  await click(page, 'View')
  await page
    .getByRole('button', { name: /Produce request/ })
    .first()
    .click()
  const inspector = page.getByRole('region', { name: 'Message', exact: true })
  await inspector.getByText(/- offsetDelta: 0.*value: "order-/s).waitFor()
  await checkPage(page, 'live-message')
  await inspector.getByRole('button', { name: 'Close' }).click()
  await inspector.waitFor({ state: 'detached' })
})
