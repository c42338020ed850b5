// The flow view of the installed package, on a live cluster with kafkajs clients, in Chromium.
import { expect, it, onTestFinished } from 'vitest'
import { checkPage, collectTexts, MARKUP, openPage } from '../support/browser.ts'
import { startDashboard, waitForFirstMessage } from '../support/dashboard.ts'

it('draws clients, records, transactions, offsets, messages and a killed broker', async () => {
  const { url, control, kafka } = await startDashboard('--brokers 3')
  await control('PUT', 'topics/orders', { partitions: 3 })
  const page = await openPage(url, { viewport: { width: 1366, height: 768 } })
  const partition = page.getByRole('article', { name: 'Partition orders-0' })
  const leader = partition.getByRole('img', { name: /, leader:/ })
  const legend = page.getByRole('list', { name: 'Legend' })
  await leader.waitFor()

  const [shop, till] = [kafka('shop').producer(), kafka('till').producer({ transactionalId: 't' })]
  const consumer = kafka(MARKUP).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  const clients = [shop, till, consumer]
  const disconnect = async () => void (await Promise.all(clients.map((each) => each.disconnect())))
  onTestFinished(disconnect)
  await Promise.all(clients.map((each) => each.connect()))
  const record = (key: string, value: string | null) => ({
    topic: 'orders',
    messages: [{ partition: 0, key, value }],
  })
  const tokens = await collectTexts(page, '.token')
  // The first frame does not wait for a broker that is slow to start sampling.
  await waitForFirstMessage(url)
  await shop.send(record('alice', MARKUP))
  await expect.poll(tokens).toEqual(expect.arrayContaining(['alice', 'alice @0', '✓ ack @0']))
  const transaction = await till.transaction()
  await transaction.send(record('bob', 'tea'))
  await shop.send(record('alice', null))
  await partition
    .getByRole('img', { name: 'leader: log end offset 3, high watermark 3, last stable offset 1' })
    .waitFor()
  await transaction.abort()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: async () => {} })
  await partition.getByText(/billing committed [34]/).waitFor()
  await page
    .getByRole('article', { name: 'Group billing' })
    .getByText('partitions 0, 1, 2')
    .waitFor()

  await leader.focus()
  await expect
    .poll(() => partition.getByRole('listitem').allInnerTexts())
    .toEqual([
      expect.stringContaining('offset 0, key alice, value </script><img'),
      'offset 1, key bob, value tea, aborted transaction',
      'offset 2, key alice, null value, tombstone',
      'offset 3, abort marker',
    ])
  const style = (offset: number, property: string) =>
    page.evaluate(
      `getComputedStyle(document.querySelector('.leader .cell[title^="offset ${offset},"]')).${property}`,
    )
  expect(await style(1, 'textDecorationLine')).toBe('line-through')
  expect(await style(0, 'backgroundColor')).toBe(await style(2, 'backgroundColor'))
  expect(await legend.innerText()).toMatch(/aborted.*transaction marker.*tombstone/s)

  await page.locator('summary', { hasText: 'Messages' }).press('Enter')
  await shop.send(record('carol', 'cake'))
  await page.getByRole('button', { name: /Produce request from shop.*key carol/ }).press('Enter')
  await page.getByText(/^Produce request v\d+/).waitFor()
  await checkPage(page, 'flow')
  await page.keyboard.press('Escape')

  await disconnect()
  const killed = /on broker (\d)/.exec((await leader.getAttribute('aria-label'))!)![1]
  await page.getByRole('button', { name: `Kill broker ${killed}` }).click()
  await partition.getByText('new leader').waitFor()
  await partition.getByRole('img', { name: `on broker ${killed}, killed` }).waitFor()
  await page.getByRole('combobox', { name: 'Subject' }).selectOption('quorum')
  await page.getByText('active controller', { exact: true }).waitFor()
  await checkPage(page, 'flow-quorum')
})
