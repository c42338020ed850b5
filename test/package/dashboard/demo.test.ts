// Completes every lesson of the installed `kafkette demo` in Chromium.
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { checkPage, openPage } from '../support/browser.ts'
import { UserProject } from '../support/user-project.ts'

/** What Kafka does in a round: the answer, the view that shows it, and the reported facts. */
type Outcome = [answer: string, view: string, ...facts: (string | RegExp)[]]

const ORDERS = '#cluster?id=orders'
const ORDER_RECORDS = '#topics?id=orders'
const BILLING = '#groups?id=billing'
const OUTCOMES: Record<string, Outcome[]> = {
  'Keys and partitions': [
    ['1 partition', ORDER_RECORDS, 'alice: partition 0', 'dave: partition 1'],
    [
      'Some keys switch partition; their old records stay',
      ORDER_RECORDS,
      'alice: old orders in partition 0, new in 1',
      'carol: old orders in partition 2, new in 2',
    ],
  ],
  Acknowledgements: [
    ['acks=0', ORDERS, 'acks=1: MESSAGE_TOO_LARGE', 'The leader has 0 records'],
    ['acks=0 and acks=1', ORDERS, 'acks=all: REQUEST_TIMED_OUT', 'the high watermark is 0'],
    ['3 records', ORDERS, 'The high watermark is 3'],
  ],
  'In-sync replicas': [
    ['The write succeeds', ORDERS, 'The ISR is [1, 2]', 'The leader has 4 records'],
    ['The leader rejects the write', ORDERS, 'ISR is [1]', 'NOT_ENOUGH_REPLICAS', 'has 5 records'],
    ['3 replicas', ORDERS, 'The ISR is [1, 2, 3]', 'acks=all: success'],
  ],
  'Leader failover': [
    ['3 records', ORDERS, 'Broker 2 replaced broker 1', /safe-1, safe-2, safe-3$/],
    ['The old leader deletes them', ORDERS, 'from offset 5 to 3', /safe-3, new-1$/],
  ],
  'Consumer groups': [
    ['3 members', BILLING, /consumer-\d: idle/],
    ['3 members', BILLING, /consumer-\d was removed/, 'partition 0', 'partition 1', 'partition 2'],
  ],
  'Committed offsets': [
    ['6 records', '#groups?id=shipping', 'offsets 0, 1, 2, 3, 4, 5.'],
    ['Offset 6', '#cluster?id=__consumer_offsets', 'of __consumer_offsets-0'],
    ['3 records', BILLING, 'offsets 6, 7, 8.', 'committed offset 9'],
  ],
  'Consumer lag': [
    ['20 records', BILLING, 'High watermark: 30', 'processed 10 records'],
    ['20 records', BILLING, 'Committed offset: 10', 'processed 30 records'],
    ['0 records', BILLING, 'Committed offset: 30'],
  ],
  'Retries and duplicates': [
    ['2 times', '#topics?id=payments', '2 Produce requests', /payment-1: 0, 1$/],
    ['1 time', '#topics?id=payments', '2 Produce requests', /payment-2: 2$/],
  ],
  Transactions: [
    ['1 record', '#cluster?id=payments', 'last stable offset is 1, and the high watermark is 4'],
    ['2 records', '#cluster?id=payments', 'read_committed: plain-1, plain-2', 'transactional-2'],
  ],
  'Delivery guarantees': [
    ['0 receipts', '#topics?id=at-most-once', 'resumed at payment-4', 'payment-2, payment-4'],
    ['2 receipts', '#topics?id=at-least-once', 'resumed at payment-3', 'payment-3, payment-3'],
    ['1 receipt', '#topics?id=exactly-once', 'resumed at payment-3', '1 aborted receipt'],
  ],
  'Log compaction': [
    ['1, 4, 5', '#topics?id=addresses', 'Offset 5: alice = Tokyo'],
    ['Only the tombstone', '#topics?id=addresses', 'Offset 6: bob = null'],
  ],
  'Schema evolution': [
    ['Only a schema ID', ORDER_RECORDS, 'ID 1: 00 00 00 00 01', 'values: 06 74 65 61 08'],
    [
      'The registry rejects it',
      ORDER_RECORDS,
      '409: READER_FIELD_MISSING_DEFAULT_VALUE',
      /'currency'.* needs a default/,
    ],
    ['The registry accepts it', ORDER_RECORDS, 'Latest version: 2'],
    ['2 schemas', ORDER_RECORDS, 'ID 1: {"item":"tea","price":4}', /ID 2: .*"currency":"USD"/],
    ['Consumers first', ORDER_RECORDS, '2 cannot read records of version 3: TYPE_MISMATCH'],
    ['Producers first', ORDER_RECORDS, 'version 3 can read records of version 4'],
  ],
  'Losing a Connect worker': [
    ['4 tasks', '#connect', 'Tasks on worker 1: 0, 1, 2, 3'],
    ['2 tasks', '#connect', /worker 1: \d, \d\n/, /worker 2: \d, \d$/],
  ],
  'Windows and commits': [
    ['One per click', '#windows', '0–1 s: 1, 2, 3, 4, 5, 6, 7, 8, 9, 10\n', 'has 20 records'],
    ['One per commit', '#windows', /0–1 s: (\d, )*10\n/, /1–2 s: (\d, )*10\n/],
    ['No, some are still intermediate', '#windows', /s: \d, 10\n/],
    ['After the next click', '#windows', '0–1 s: 10\n', '1–2 s: 10\n', 's: none', 'has 2 records'],
  ],
  'Mirroring and failover': [
    ['primary.orders', '#mirror', 'mm2-offsets.primary.internal', 'primary.checkpoints.internal'],
    ['Offset 0', '#mirror', 'order-4: offset 103 on primary, 3 on backup'],
    ['Offset 4', '#mirror', 'committed offset 104', 'translates offset 104 to 4'],
    [
      'They are acknowledged',
      '#mirror',
      'order-8: acknowledged, lag 1',
      'order-11: acknowledged, lag 4',
    ],
    ['Offset 4', '#mirror', 'committed offset 106', 'MirrorMaker read is offset 104'],
    [
      '4 orders lost, 2 processed twice',
      '#mirror',
      'offsets 4, 5, 6 on backup',
      'twice: order-5, order-6\n',
      /Never processed: order-8, order-9, order-10, order-11$/,
    ],
  ],
}
/** Between them, these lessons open every view that the lessons use. */
const AUDITED = new Set([
  'Log compaction',
  'Leader failover',
  'Consumer groups',
  'Schema evolution',
  'Losing a Connect worker',
  'Windows and commits',
  'Mirroring and failover',
])
const SMALL = { viewport: { width: 1280, height: 720 } }
const LARGE = { viewport: { width: 1920, height: 1080 } }

let demo: ReturnType<UserProject['start']>
let url: string

beforeAll(async () => {
  demo = (await UserProject.shared()).start('kafkette demo')
  await eventually(() => expect(demo.output).toContain('bootstrap servers'))
  url = /http:\S+/.exec(demo.output)![0]
  return () => demo[Symbol.asyncDispose]()
})

const panel = (page: Page) => page.getByRole('region', { name: 'Lesson', exact: true })
const button = (page: Page, name: string) => panel(page).getByRole('button', { name })

async function start(page: Page, title: string) {
  await panel(page).getByRole('button').first().waitFor()
  if (await button(page, 'All lessons').isVisible()) await button(page, 'All lessons').click()
  await panel(page)
    .getByRole('button', { name: new RegExp(`^${title}`) })
    .click()
  await panel(page).getByRole('heading', { name: title }).waitFor()
}

/** Returns the text of the result, or of the failure. */
async function predict(page: Page, choice: string) {
  await panel(page).getByRole('radio', { name: choice, exact: true }).check()
  await panel(page).getByRole('form').getByRole('button').dblclick()
  return panel(page).locator('.outcome, .problem').first().innerText()
}

async function checkWindowsView(page: Page) {
  const chart = (title: string) => page.getByRole('article', { name: title }).getByRole('img')
  const suppressed = chart('Cache and suppress')
  await expect
    .poll(() => suppressed.getAttribute('aria-label'))
    .toMatch(/emitted 10\..* emitted 10\..* 1 input record, emitted nothing\./)
  expect(await suppressed.locator('.intermediate').count()).toBe(0)
  expect(await chart('No cache').locator('.input').count()).toBe(20)
  expect(await chart('No cache').locator('.intermediate').count()).toBe(18)
  expect(await chart('No cache').locator('.final').allTextContents()).toEqual(['10', '10'])
}

it('is usable with the keyboard, and marks a wrong prediction', async () => {
  const page = await openPage(url, SMALL)
  await button(page, 'Keys and partitions').waitFor()
  await checkPage(page, 'demo-list')
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await panel(page).getByRole('radio').first().waitFor()
  for (const key of ['Tab', 'ArrowDown', 'ArrowDown']) await page.keyboard.press(key)
  await checkPage(page, 'demo-question')
  await page.keyboard.press('Enter')
  expect(await panel(page).getByRole('group', { name: 'Result' }).innerText()).toMatch(
    /Observed: 1 partition\s+✗ You predicted: 3 partitions/,
  )
  await checkPage(page, 'demo-wrong')
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await panel(page).getByText('2 of 2').waitFor()
})

it('keeps the progress across reloads and tabs', async () => {
  const page = await openPage(url, LARGE)
  await start(page, 'Transactions')
  const result = await predict(page, '1 record')
  await page.reload()
  expect(await panel(page).locator('.outcome').innerText()).toBe(result)
  await checkPage(page, 'demo-large')
  const other = await openPage(url, SMALL)
  await button(other, 'Continue').dblclick()
  await panel(page).getByText('The producer will now abort').waitFor()
})

it("reports the viewer's faults, and recovers from a failure", async () => {
  const page = await openPage(url, SMALL)
  await start(page, 'Log compaction')
  await panel(page).getByRole('radio').first().waitFor()
  await page.request.post(`${url}/control/brokers/3/stop`)
  expect(await predict(page, '1, 4, 5')).toContain('Observed: 1, 4, 5')
  expect(await panel(page).locator('.problem').innerText()).toContain('Broker 3 is stopped')

  await start(page, 'Acknowledgements')
  await panel(page).getByRole('radio').first().waitFor()
  await page.request.delete(`${url}/control/topics/orders`)
  expect(await predict(page, 'acks=0')).toContain('Topic orders does not exist any more')
  await checkPage(page, 'demo-failed')
  await button(page, 'Restart').click()
  expect(await predict(page, 'acks=0')).toContain('Observed: acks=0\n')
})

it.each(Object.entries(OUTCOMES))('teaches %s', async (title, outcomes) => {
  const page = await openPage(url, SMALL)
  await start(page, title)
  for (const [index, [answer, view, ...facts]] of outcomes.entries()) {
    if (index > 0) await button(page, 'Continue').click()
    const result = await predict(page, answer)
    expect(result).toContain(`Observed: ${answer}\n`)
    expect(result).toContain('Your prediction was right')
    for (const fact of facts) expect(result).toMatch(fact)
    expect(await panel(page).locator('.problem').count()).toBe(0)
    await expect.poll(() => new URL(page.url()).hash).toBe(view)
  }
  if (title === 'Windows and commits') await checkWindowsView(page)
  if (AUDITED.has(title)) await checkPage(page, `demo-${title.replaceAll(' ', '-')}`)
})

it('shows both clusters as the mirroring lesson left them', async () => {
  const page = await openPage(`${url}/#mirror`, SMALL)
  const card = (name: string) => page.getByRole('article', { name }).innerText()
  expect(await card('Cluster primary')).toMatch(/down.*orders.*100.*106/s)
  expect(await card('MirrorMaker')).toMatch(/link cut.*4 records.*104 → 4/s)
  expect(await card('Cluster backup')).toMatch(/running.*primary\.orders.*0.*7/s)
  const rows = await page.getByRole('row').allInnerTexts()
  expect(rows.slice(4, 10).map((row) => row.trim().replaceAll(/\s+/g, ' '))).toEqual([
    '103 order-4 processed mirrored → 3 order-4',
    '104 order-5 processed mirrored → 4 order-5 reprocessed translated offset',
    '105 order-6 processed mirrored → 5 order-6 reprocessed',
    '106 order-7 committed offset mirrored → 6 order-7 processed',
    '107 order-8 lost 7 end of log committed offset',
    '108 order-9 lost',
  ])
})

it('has marked every lesson as completed, and printed nothing else', async () => {
  const page = await openPage(url, LARGE)
  await button(page, 'All lessons').click()
  const rows = await panel(page).locator('li .heading').allTextContents()
  expect(rows).toEqual(Object.keys(OUTCOMES).map((title) => `${title} ✓ Done`))
  await checkPage(page, 'demo-completed')
  expect(demo.output).toMatch(
    /^The demo is ready.*\n +dashboard .*\n +bootstrap servers .*\n +schema registry .*\n$/,
  )
})

it('shows the new records when an action changes the open topic', async () => {
  const page = await openPage(url, SMALL)
  await start(page, 'Log compaction')
  const records = page.getByRole('table', { name: 'records' })
  await records.getByText('Oslo').waitFor()
  await predict(page, '1, 4, 5')
  await expect.poll(() => records.locator('tbody tr').count()).toBe(3)
})
