// The cluster view and the fault buttons of the installed package, in Chromium.
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { CORE } from '../../support/tiers/core-tests.ts'
import { checkPage, openDrawer, openPage } from '../support/browser.ts'
import { startDashboard } from '../support/dashboard.ts'

const openCluster = async (url: string) => openDrawer(await openPage(`${url}/#cluster`))
const card = (page: Page, name: string) => page.getByRole('article', { name, exact: true })
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
const faults = (page: Page) => page.getByRole('region', { name: 'Active faults' }).locator('li')
const feed = (page: Page) => page.getByRole('region', { name: 'Events' })

async function leaderOf(page: Page, partition: string) {
  const row = card(page, partition)
    .getByRole('row')
    .filter({ has: page.getByText('leader', { exact: true }) })
  return Number((await row.getByRole('rowheader').innerText()).replace('Broker ', ''))
}

/** The log end offset, high watermark and last stable offset of a replica. */
async function offsetsOf(page: Page, partition: string, broker: number) {
  const row = card(page, partition).getByRole('row', { name: `Broker ${broker}` })
  return (await row.locator('td.number').allInnerTexts()).map(Number)
}

async function inject(page: Page, name: string, choices: Record<string, string> = {}) {
  await page.locator('summary', { hasText: name }).click()
  const form = page.getByRole('form', { name })
  for (const [label, value] of Object.entries(choices)) {
    await form.getByLabel(label, { exact: true }).selectOption(value)
  }
  await form.getByRole('button').click()
}

it.each(['inline', 'process'])(
  'kills a leader by button and shows its successor (%s)',
  async (isolation) => {
    const { url, control } = await startDashboard(`--brokers 3 --isolation ${isolation}`)
    await control('PUT', 'topics/orders', { partitions: 1, records: ['a', 'b', 'c'] })
    const page = await openCluster(url)
    const killed = await leaderOf(page, 'orders-0')
    await expect.poll(() => offsetsOf(page, 'orders-0', killed)).toEqual([3, 3, 3])
    expect(await page.getByText('active controller', { exact: true }).count()).toBe(1)

    await button(page, `Kill broker ${killed}`).click()
    await expect.poll(() => leaderOf(page, 'orders-0')).not.toBe(killed)
    const successor = await leaderOf(page, 'orders-0')
    expect(await control('POST', 'until/leader', { topic: 'orders', partition: 0 })).toBe(successor)
    await card(page, 'orders-0').getByText(`broker ${successor} elected`).waitFor()
    await feed(page).getByText(`Broker ${successor} was elected leader of orders-0`).waitFor()
    await card(page, `Broker ${killed}`).getByText('fenced').waitFor()
    expect(await offsetsOf(page, 'orders-0', killed)).toEqual([3, 3, 3])
    if (isolation === 'inline') await checkPage(page, 'cluster-failover')

    await button(page, `Undo Broker ${killed} was killed`).click()
    await page.getByText('All in sync').waitFor()
    expect(await faults(page).count()).toBe(0)
  },
)

it('shows an isolated leader diverge, and truncate when the partition is undone', async () => {
  const { url, control, kafka } = await startDashboard('--brokers 3')
  await control('PUT', 'topics/orders', { partitions: 1, records: ['a', 'b'] })
  const page = await openCluster(url)
  const isolated = await leaderOf(page, 'orders-0')
  const producer = kafka('shop').producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'c' }] })

  await inject(page, 'Partition the network', { Between: String(isolated) })
  await faults(page).getByText(`between broker ${isolated} and the other brokers`).waitFor()
  await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'x' }, { value: 'y' }] })
  await producer.disconnect()
  await card(page, 'orders-0').getByText('stale leader').waitFor()
  await control('POST', 'topics/orders/records', { records: ['d'] })
  await expect.poll(() => offsetsOf(page, 'orders-0', isolated)).toEqual([5, 3, 3])
  const titles = (offset: number) => card(page, 'orders-0').getByTitle(`Offset ${offset}:`)
  await expect.poll(async () => (await titles(3).allInnerTexts()).sort()).toEqual(['d', 'd', 'x'])
  await card(page, 'orders-0').getByText('Latest records').click()
  await checkPage(page, 'cluster-diverged')

  await faults(page).getByRole('button').click()
  await card(page, 'orders-0')
    .getByText(`Broker ${isolated} truncated its log from offset 5 to 3. It removed x, y.`)
    .waitFor()
  await expect.poll(() => offsetsOf(page, 'orders-0', isolated)).toEqual([4, 4, 4])
  await checkPage(page, 'cluster-truncated')
})

it('injects, lists and undoes the other faults', CORE, async () => {
  const { url, control, kafka } = await startDashboard('--brokers 1')
  await control('PUT', 'topics/orders', { partitions: 1 })
  const page = await openCluster(url)
  const producer = kafka('shop').producer({ retry: { retries: 0 } })
  await producer.connect()
  const send = () => producer.send({ topic: 'orders', messages: [{ value: 'a' }] })

  await inject(page, 'Fail the next request', { Error: 'POLICY_VIOLATION' })
  await faults(page).getByText('Produce request gets POLICY_VIOLATION').waitFor()
  await expect(send()).rejects.toMatchObject({ type: 'POLICY_VIOLATION' })
  await faults(page).getByText('1 hit').waitFor()
  await send()
  await producer.disconnect()

  await inject(page, 'Slow a disk')
  await faults(page).getByText('The disk of broker 1 is 500 ms slower').waitFor()
  await button(page, 'Undo The disk of broker 1 is 500 ms slower').click()
  await expect.poll(() => control('GET', 'disk-faults')).toEqual([])

  await inject(page, 'Advance the clock', { By: '1d' })
  const aheadMs = async () =>
    ((await control('GET', 'clock')) as { nowMs: number }).nowMs - Date.now()
  await expect.poll(aheadMs).toBeGreaterThan(23 * 3_600_000)

  await button(page, 'Pause broker 1').click()
  await faults(page).getByText('Broker 1 is paused').waitFor()
  // No controller is left to record the failure.
  await card(page, 'orders-0').getByText('paused leader').waitFor()
  await page.getByText('1 offline').waitFor()
  await button(page, 'Resume broker 1').click()
  await feed(page).getByText('Broker 1 is running again').waitFor()
  await button(page, 'Restart broker 1').click()
  await feed(page).getByText('The controller unfenced broker 1').first().waitFor()

  await inject(page, 'Partition the network', { And: '1' })
  await page.getByRole('alert').getByText('Choose two different brokers.').waitFor()
  await checkPage(page, 'cluster-error')
})

it('works with the keyboard alone, and keeps the chosen theme', async () => {
  const { url } = await startDashboard('--brokers 3')
  const page = await openPage(`${url}/#cluster`, { colorScheme: 'dark' })
  const theme = () => page.evaluate('document.documentElement.dataset.theme')
  const focused = () =>
    page.evaluate('document.activeElement.ariaLabel ?? document.activeElement.textContent')
  const press = async (name: string) => {
    for (let tabs = 0; tabs < 60 && (await focused()) !== name; tabs += 1) {
      await page.keyboard.press('Tab')
    }
    expect(await focused()).toBe(name)
    await page.keyboard.press('Enter')
  }
  await card(page, 'Broker 3').waitFor()
  expect(await theme()).toBe('dark')
  await press('Faults and events')
  await press('Light theme')
  await press('Kill broker 2')
  await expect.poll(focused).toBe('Start broker 2')
  await press('Undo Broker 2 was killed')
  await expect.poll(() => faults(page).count()).toBe(0)
  expect(await focused()).toBe('Active faults')

  await page.reload()
  await expect.poll(theme).toBe('light')
  await press('Groups')
  await page.getByText('There are no groups').waitFor()
})

it('keeps the page small with 1,000 partitions and a burst of elections', async () => {
  const { url, control } = await startDashboard('--brokers 3 --set broker.session.timeout.ms=9000')
  for (let index = 0; index < 4; index += 1) {
    await control('PUT', `topics/events-${index}`, { partitions: 250 })
  }
  const page = await openCluster(url)
  await page.getByText('1–12 of 1,000 partitions').waitFor()
  await control('POST', 'brokers/2/stop')
  await page.getByText('1,000 under-replicated').waitFor()
  await feed(page)
    .getByText(/^\d{2,} more controller.leader-elected events$/)
    .first()
    .waitFor()
  expect(await page.locator('*').count()).toBeLessThan(2500)
  await checkPage(page, 'cluster-large')

  await page.getByLabel('Filter').fill('events-3-249')
  await card(page, 'events-3-249').waitFor()
  expect(await page.locator('article.partition').count()).toBe(1)
})
