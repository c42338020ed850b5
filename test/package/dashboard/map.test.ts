// The map of the installed package, on a live cluster with kafkajs clients, in Chromium.
// @module-tag core
import type { Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { checkPage, MARKUP, openPage } from '../support/browser.ts'
import { startDashboard } from '../support/dashboard.ts'

type Dashboard = Awaited<ReturnType<typeof startDashboard>>

const CHAIN = ['Service shop', 'Topic orders', 'Service billing', 'Topic invoices']

const nodeOf = (page: Page, name: string) => page.getByRole('link', { name: `${name},` })

/** `billing` turns three orders into invoices and stops. Two more orders then wait for it. */
async function runShop({ control, kafka }: Dashboard) {
  await control('PUT', 'topics/orders', { partitions: 12 })
  await control('PUT', 'topics/invoices', {})

  const shop = kafka('shop').producer()
  const billing = kafka('billing').producer()
  const hostile = kafka(MARKUP).producer()
  const consumer = kafka('billing').consumer({ groupId: 'billers', maxWaitTimeInMs: 50 })
  for (const client of [shop, billing, hostile, consumer]) {
    onTestFinished(() => client.disconnect())
    await client.connect()
  }

  const order = { partition: 10, value: 'tea' }
  const committed = new Promise(
    (resolve) => void consumer.on(consumer.events.COMMIT_OFFSETS, resolve),
  )
  await shop.send({ topic: 'orders', messages: [order, order, order] })
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message: { value } }) => {
      await billing.send({ topic: 'invoices', messages: [{ value }] })
    },
  })
  await committed
  await consumer.disconnect()
  await shop.send({ topic: 'orders', messages: [order, order] })

  const large = { topic: 'invoices', messages: [{ value: Buffer.alloc(1_100_000) }] }
  await expect(hostile.send(large)).rejects.toMatchObject({ type: 'MESSAGE_TOO_LARGE' })
}

async function expectChain(page: Page, axis: 'x' | 'y') {
  const isOrdered = async () => {
    const boxes = await Promise.all(CHAIN.map((name) => nodeOf(page, name).boundingBox()))
    return boxes.slice(1).every((box, index) => box![axis] > boxes[index]![axis] + 50)
  }
  await expect.poll(isOrdered).toBe(true)
}

it('opens on the map, which draws the application and opens a topic', async () => {
  const dashboard = await startDashboard('')
  const page = await openPage(dashboard.url, { viewport: { width: 1366, height: 768 } })
  const orders = nodeOf(page, 'Topic orders')
  const billing = nodeOf(page, 'Service billing')

  await page.getByText(/^(127\.0\.0\.1|localhost):\d+$/).waitFor()
  await checkPage(page, 'map-empty')
  await page.getByRole('button', { name: 'Start sample clients' }).click()
  await nodeOf(page, 'Service sample-consumer').waitFor()

  await runShop(dashboard)
  await page.getByText('MESSAGE_TOO_LARGE').waitFor()
  await billing.getByText('no members').waitFor()
  await expect
    .poll(() => billing.getAttribute('aria-description'))
    .toMatch(/billing reads orders: \S+ lag 2, billing writes invoices/)
  await expectChain(page, 'x')

  await orders.press('Enter')
  const partitions = page.getByRole('table', { name: 'partitions' })
  await expect
    .poll(() => partitions.getByRole('link').allInnerTexts())
    .toEqual(Array.from({ length: 12 }, (_, index) => String(index)))
  await partitions.getByRole('row', { name: /^10 1 1 5 \S+ 2$/ }).waitFor()
  expect(await page.getByRole('link', { name: 'Watch the flow' }).getAttribute('href')).toBe(
    '#flow?id=topic%3Aorders',
  )
  await checkPage(page, 'map-topic')
  await page.keyboard.press('Escape')
  await orders.and(page.locator(':focus')).waitFor()

  const { width } = (await orders.boundingBox())!
  await page.getByRole('button', { name: 'Zoom in' }).click()
  await expect.poll(async () => (await orders.boundingBox())!.width).toBeGreaterThan(width)

  await page.setViewportSize({ width: 390, height: 844 })
  await expectChain(page, 'y')
  const names = () => page.locator('.map-node').locator('strong').allInnerTexts()
  await page.getByRole('searchbox', { name: 'Filter by name' }).fill('invoices')
  await expect
    .poll(async () => (await names()).sort())
    .toEqual([MARKUP, 'billing', 'invoices'].sort())
  await checkPage(page, 'map-phone')

  await billing.click()
  await page.getByRole('link', { name: 'billers' }).waitFor()
  await checkPage(page, 'map-service-phone')
  await page.getByRole('link', { name: 'Focus' }).click()
  await expect.poll(names).toEqual(['orders', 'billing', 'invoices'])

  for (let table = 0; table < 6; table += 1) {
    await dashboard.control('PUT', `topics/table-${table}`, { records: ['row'] })
  }
  await page.goto(`${dashboard.url}/#map`)
  await nodeOf(page, 'Stack 6 topics').press('Enter')
  await page.getByRole('link', { name: 'table-5', exact: true }).waitFor()
  await checkPage(page, 'map-stack-phone')
})
