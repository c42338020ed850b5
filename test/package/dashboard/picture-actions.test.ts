// Acts in the picture of the playground and of a live cluster, in Chromium.
import type { Locator, Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { listChallenges } from '../../../teaching/playground/challenges/challenge-activity.ts'
import { encodeLink } from '../../../teaching/playground/link.ts'
import { set, SOLUTIONS, type TimedActions } from '../../support/playground/challenge-solutions.ts'
import { challengeVerdict, performAction } from '../../support/playground/sandbox-panel.ts'
import { checkPage, MARKUP, openPage } from '../support/browser.ts'
import { startDashboard, waitForFirstMessage } from '../support/dashboard.ts'
import {
  atBothSizes,
  button,
  checkVisible,
  expectSameRunInNode,
  openPlayground,
  playheadMs,
  setSpeed,
  textOf,
  whenStatus,
} from '../support/playground.ts'

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }
const PANEL = ['.sandbox h2', '.counter', '.guide-action']
/** A paused sandbox whose producer sends only the viewer's records. */
const QUIET = `#flow?at=12000&run=${encodeLink({
  setup: { kind: 'sandbox' },
  seed: 1,
  actions: [[11_000_000, set('producer-1', 'rate', '0')]],
})}`

const INPUTS = [
  { name: 'mouse', options: {}, press: (control: Locator) => control.click() },
  { name: 'touch', options: PHONE, press: (control: Locator) => control.tap() },
  { name: 'keyboard', options: {}, press: pressByKeyboard },
]

const focused = (control: Locator) => control.and(control.page().locator(':focus'))
const box = (page: Page, name: string) => page.getByRole('article', { name })

it.each(INPUTS)('sends, cuts and kills by $name', async ({ name, options, press }) => {
  const page = await openPlayground(QUIET, options)
  await whenStatus(page, 'Paused')
  await setSpeed(page, 20)

  await press(button(page, 'Send a record from producer-1'))
  await press(button(page, 'More actions for producer-1'))
  await page.getByLabel('Key', { exact: true }).fill(name)
  await page.getByLabel('Value').fill(MARKUP)
  if (name === 'touch') await checkPage(page, 'picture-menu-phone')
  await press(button(page, 'Send'))
  await focused(button(page, 'More actions for producer-1')).waitFor()
  await playFor(page, 1000)

  await press(button(page, 'Cut the link between broker 1 and producer-1'))
  await button(page, 'Heal the link between broker 1 and producer-1').waitFor()
  await whenStatus(page, 'Paused')
  await press(button(page, 'Kill broker 3'))
  await button(page, 'Start broker 3').waitFor()
  await whenStatus(page, 'Paused')
  expect(await page.getByRole('dialog').count()).toBe(0)

  await playFor(page, 5000)
  await focused(button(page, 'Start broker 3')).waitFor()
  if (name === 'touch') await checkPage(page, 'picture-faults-phone')

  const { frame } = await expectSameRunInNode(page)
  expect(frame.nodes.find(({ id }) => id === 3)).toMatchObject({
    process: 'killed',
    isFenced: true,
  })
  expect(frame.cuts.map(({ id }) => id).sort()).toEqual(['b1>producer-1', 'producer-1>b1'])
  const received = frame.clients.find(({ id }) => id === 'consumer-1')!.received!.records
  expect(received.map(({ key }) => key)).toEqual(expect.arrayContaining(['you', name]))

  await press(button(page, 'Heal the link between broker 1 and producer-1'))
  await button(page, 'Cut the link between broker 1 and producer-1').waitFor()
})

it('keeps a rejected record in its form, and changes the cluster from the panel', async () => {
  const page = await openPlayground(QUIET)
  await whenStatus(page, 'Paused')
  await setSpeed(page, 20)

  await box(page, 'producer-1').getByText('producer-1').click()
  await page.getByLabel('Value').fill('x'.repeat(101))
  await button(page, 'Send').click()
  await page.getByText('The value has 101 characters; the limit is 100.').waitFor()
  expect(await page.getByLabel('Value').inputValue()).toHaveLength(101)
  await page.keyboard.press('Escape')

  await performAction(page, { kind: 'add-broker' })
  await performAction(page, { kind: 'add-partitions', topic: 'orders', partitions: 4 })
  await performAction(page, {
    kind: 'add-consumer',
    topic: 'orders',
    group: 'queue',
    protocol: 'share',
  })
  await button(page, 'Kill consumer-1').click()
  await playFor(page, 12_000)
  await focused(button(page, 'Start consumer-1')).waitFor()
  await page.getByText('Broker 4', { exact: true }).waitFor()
  await page.locator('.counts').getByText('queue').waitFor()

  await button(page, 'Topics').click()
  await page.getByRole('dialog').getByText('4 partitions,').waitFor()
  await checkPage(page, 'sandbox-topics')
})

it('offers a crash, and then its repair, as the primary action of the sandbox', async () => {
  const page = await openPlayground(QUIET)
  const primary = (text: string) => page.locator('.primary', { hasText: text })
  await whenStatus(page, 'Paused')

  await primary('Continue').click()
  await primary('Crash broker 1').click()
  await button(page, 'Start broker 1').waitFor()
  await primary('Repair everything').click()
  await button(page, 'Kill broker 1').waitFor()

  expect(await page.locator('.primary').count()).toBe(1)
})

it("names a student's fault in the result of a lesson", async () => {
  const page = await openPlayground('#flow?lesson=failover')
  await whenStatus(page, 'Waiting')

  // A cut that lasted for seconds would shrink the ISR, and change the lesson.
  await setSpeed(page, 0.05)
  await button(page, 'Cut the link between broker 1 and broker 3').click()
  await button(page, 'Heal the link between broker 1 and broker 3').click()
  await button(page, 'Cut the link between broker 1 and broker 3').waitFor()
  await whenStatus(page, 'Running')

  await page.getByRole('radio').first().check()
  await page.locator('.guide .primary').click()
  await setSpeed(page, 20)
  await playUntil(page, `document.querySelector('.guide [aria-label=Result]') !== null`)

  expect(await textOf(page.locator('.guide'))).toContain(
    'Broker 1 is cut off from broker 3 (ended)',
  )
  await expectSameRunInNode(page)
})

it('solves every challenge, with the trace that Node has', { timeout: 600_000 }, async () => {
  const challenges = listChallenges()
  const solutions: Readonly<Record<string, TimedActions>> = SOLUTIONS
  const page = await openPlayground(`#flow?challenge=${challenges[0]!.name}`)

  for (const [index, { name, title }] of challenges.entries()) {
    if (index > 0) await button(page, 'Next challenge').click()
    await page.getByRole('heading', { name: title }).waitFor()
    expect(await textOf(page.locator('.primary'))).toMatch(/^(Show a hint|Run the test)$/)
    await button(page, 'Pause').click()
    expect(await textOf(challengeVerdict(page))).toBe('Not solved yet')
    expect(await button(page, 'Kill broker 1').count()).toBe(name === 'survive-the-faults' ? 0 : 1)
    await atBothSizes(page, () =>
      checkVisible(page, `challenge-${name}`, [...PANEL, '.sandbox .verdict']),
    )

    await setSpeed(page, 5)
    for (const [afterMs, action] of solutions[name]!) {
      await playFor(page, afterMs)
      await performAction(page, action)
    }
    await setSpeed(page, 20)
    await playUntil(page, `document.querySelector('.verdict').textContent.startsWith('Solved')`)

    const { sandbox } = (await expectSameRunInNode(page)).activity
    const { acknowledged, lost, duplicated } = sandbox!.counts
    expect(sandbox?.challenge).toMatchObject({ title, verdict: 'solved' })
    expect(await page.locator('.counter dd').allInnerTexts()).toEqual(
      [acknowledged, lost, duplicated].map(String),
    )
    await atBothSizes(page, () =>
      checkVisible(page, `challenge-${name}-solved`, [...PANEL, '.sandbox .verdict']),
    )
    await setSpeed(page, 1)
  }

  await checkPage(page, 'playground-challenge')
  await button(page, /^Lessons/).click()
  await expect.poll(() => page.locator('dialog').getByText('Done').count()).toBe(challenges.length)
})

it('sends, cuts and kills on a live cluster', async () => {
  const { url, control, kafka } = await startDashboard('--brokers 3')
  await control('PUT', 'topics/orders', { partitions: 1, replicationFactor: 3 })
  const page = await openPage(`${url}#flow`)
  await waitForFirstMessage(url)

  // The control API would read this client ID as all brokers.
  const producer = kafka('brokers').producer()
  onTestFinished(() => producer.disconnect())
  await producer.connect()
  const send = () => producer.send({ topic: 'orders', messages: [{ value: 'own' }] })
  await send()

  await button(page, 'Send a record to a topic of brokers').click()
  await button(page, 'Send').click()
  await expect
    .poll(() => control('GET', 'topics/orders/records'))
    .toMatchObject([{ value: 'own' }, { key: null, value: 'hello' }])

  // A client leaves the picture after 30 seconds of silence.
  await send()
  await button(page, 'More actions for brokers').click()
  await button(page, 'everything').click()
  const heal = button(page, /^Heal the link/)
  await heal.first().waitFor()
  const blocked = send()
  await expect.poll(() => control('GET', 'cuts')).not.toMatchObject([{ hits: 0 }])
  expect(await button(page, /^Heal the link between broker \d and broker \d/).count()).toBe(0)
  await heal.first().click()
  await blocked
  await expect.poll(() => control('GET', 'cuts')).toEqual([])

  await button(page, 'Kill broker 3').click()
  await button(page, 'Start broker 3').waitFor()
  expect(await control('GET', 'brokers')).toMatchObject(
    [true, true, false].map((isRunning) => ({ isRunning })),
  )
})

/** Moves the focus to the control with Tab, and presses Space. */
async function pressByKeyboard(control: Locator) {
  const { keyboard } = control.page()
  await control.waitFor()

  for (let count = 0; count < 100; count += 1) {
    const position = await control.evaluate((element) =>
      element.compareDocumentPosition(element.ownerDocument.activeElement ?? element.ownerDocument),
    )
    if (position === 0) return keyboard.press('Space')

    const isFocusAfter = (position & 4) !== 0
    await keyboard.press(isFocusAfter ? 'Shift+Tab' : 'Tab')
  }
  throw new Error(`Tab does not reach ${String(control)}`)
}

/** Plays for at least this much simulated time. */
async function playFor(page: Page, ms: number) {
  if (ms === 0) return

  const untilMs = (await playheadMs(page)) + ms
  await playUntil(page, `document.querySelector('.scrubber input').valueAsNumber >= ${untilMs}`)
}

/**
 * Plays through any incident, without moving the focus. The page pauses itself, because a round trip
 * to the test may take seconds of simulated time.
 */
async function playUntil(page: Page, condition: string) {
  await page.evaluate(`(async () => {
    const press = (name) => document.querySelector('.toolbar [aria-label=' + name + ']')?.click()
    while (!(${condition})) {
      press('Play')
      await new Promise(requestAnimationFrame)
    }
    press('Pause')
  })()`)
  await button(page, 'Play').waitFor()
}
