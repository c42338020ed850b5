// The playground's time controls and links, in Chromium.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { decodeLink, encodeLink } from '../../../teaching/playground/link.ts'
import { performAction } from '../../support/playground/sandbox-panel.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { checkPage, collectTexts, MARKUP, openPage } from '../support/browser.ts'
import {
  button,
  choose,
  chooseRunOption,
  expectSameRunInNode,
  nextFrames,
  openPlayground,
  playgroundFile,
  playheadMs,
  readTrace,
  setSpeed,
  slider,
  textOf,
  whenStatus,
} from '../support/playground.ts'

const SANDBOX = encodeLink({ setup: { kind: 'sandbox' }, seed: 1, actions: [] })
/** The sandbox, paused when its clients have been at work for a while. */
const BUSY = `#flow?run=${SANDBOX}&at=12000`
/** A run at this speed cannot end before the test skips to its result. */
const SLOWEST_SPEED = 0.0005

const inspector = (page: Page) => page.getByRole('region', { name: 'Message', exact: true })
const notice = (page: Page) => page.locator('.notice p')
const goTo = (page: Page, fragment: string) =>
  page.evaluate(`location.hash = ${JSON.stringify(fragment)}`)
const seedOf = (page: Page) => decodeLink(/run=([\w-]+)/.exec(page.url())?.[1] ?? '').seed
const historyLength = (page: Page) => page.evaluate<number>('history.length')

/** Presses a key that steps, and returns the time and the message at which the step ended. */
async function step(page: Page, key: string) {
  const shown = () => inspector(page).allInnerTexts().then(String)
  const before = await shown()
  await page.keyboard.press(key)
  await expect.poll(shown).not.toBe(before)
  return { atMs: await playheadMs(page), text: await shown() }
}

/** Steps forward to a message with this title, and returns the text of each message on the way. */
async function stepUntil(page: Page, title: string) {
  const texts: string[] = []
  while (texts.length < 100) {
    const { text } = await step(page, 'ArrowRight')
    texts.push(text)
    if (text.startsWith(title)) return texts
  }
  throw new Error(`No step reached a ${title}`)
}

it('steps through messages in both directions, and shows each one', async () => {
  const page = await openPlayground(BUSY)
  await whenStatus(page, 'Paused')
  const [first, second] = [await step(page, 'ArrowRight'), await step(page, 'ArrowRight')]
  expect(first.atMs).toBeGreaterThan(12_000)
  expect(second.atMs).toBeGreaterThan(first.atMs)
  expect(await step(page, 'ArrowLeft')).toEqual(first)
  await expectSameRunInNode(page)

  const texts = await stepUntil(page, 'Produce request')
  expect(texts.at(-1)).toMatch(/From producer-1 to broker \d[^]+acks: -1/)
  expect(texts.filter((text) => text.includes('Heartbeat re'))).toEqual([])
  await checkPage(page, 'playground-message')
  await button(page, 'Run options').click()
  await page.getByRole('checkbox', { name: 'Routine messages' }).check()
  await page.keyboard.press('Escape')
  await stepUntil(page, 'BrokerHeartbeat re')
  await page.keyboard.press('Escape')
  await inspector(page).waitFor({ state: 'detached' })
})

it('plays at a chosen speed, pauses for a clicked message, and seeks', async () => {
  const page = await openPlayground(BUSY)
  await whenStatus(page, 'Paused')
  const entries = await historyLength(page)
  await setSpeed(page, 0.25)
  await page.keyboard.press('-')
  expect(await page.getByRole('combobox', { name: 'Speed' }).inputValue()).toBe('0.1')
  const startedMs = performance.now()
  await page.keyboard.press('Space')
  await whenStatus(page, 'Running')
  await page.locator('.token').first().dispatchEvent('pointerdown')
  await inspector(page).getByRole('group', { name: 'Decoded message' }).waitFor()
  await whenStatus(page, 'Paused')
  expect((await playheadMs(page)) - 12_000).toBeLessThan((performance.now() - startedMs) / 9)

  const [end, counted] = [await readTrace(page), await textOf(page.locator('.counter'))]
  await slider(page).press('Home')
  await expect.poll(() => textOf(page.locator('.counter'))).not.toBe(counted)
  await slider(page).press('End')
  await expect.poll(() => textOf(page.locator('.counter'))).toBe(counted)
  expect(await readTrace(page)).toEqual(end)
  expect(await historyLength(page)).toBe(entries)

  await goTo(page, `#flow?run=${SANDBOX}&at=80000000`)
  await page.getByRole('progressbar').waitFor()
  await button(page, 'Stop here').click()
  await whenStatus(page, 'Paused')
  expect(await playheadMs(page)).toBeLessThan(80_000_000)
})

it('keeps the run in its URL across views, a reload and the back button', async () => {
  const page = await openPlayground(BUSY, { permissions: ['clipboard-read', 'clipboard-write'] })
  await whenStatus(page, 'Paused')
  await page.getByRole('link', { name: 'Groups' }).click()
  await page.locator('.flow').waitFor({ state: 'detached' })
  await performAction(page, { kind: 'kill', target: 'b2' })
  await step(page, 'ArrowRight')
  const killed = await readTrace(page)
  expect(killed.url).toMatch(/#groups\?run=[\w-]+&at=[\d.]+$/)
  const labels = await collectTexts(page, '.playground-bar [aria-live]')
  await chooseRunOption(page, 'Copy link')
  await expect.poll(labels).toContain('Copied')
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(killed.url)

  await page.reload()
  await whenStatus(page, 'Paused')
  expect(await readTrace(page)).toEqual(killed)
  // The earlier entry was written before the action, which going back must not undo.
  await page.goBack()
  await button(page, 'Start broker 2').waitFor()
  const inFlow = { ...killed, url: killed.url.replace('#groups', '#flow') }
  expect(await readTrace(page)).toEqual(inFlow)

  await chooseRunOption(page, 'Seed and shortcuts')
  await checkPage(page, 'playground-seed')
  await page.getByLabel('Seed', { exact: true }).fill('7')
  await button(page, 'Restart with this seed').click()
  await expect.poll(() => seedOf(page)).toBe(7)
  await whenStatus(page, 'Running')
  await page.goBack()
  await button(page, 'Start broker 2').waitFor()
  expect(await readTrace(page)).toEqual(inFlow)
})

it('runs a scenario to its verdict, from the catalogue and from a short link', CORE, async () => {
  const page = await openPlayground('?scenario=isr-shrink&seed=3')
  await expect.poll(() => seedOf(page)).toBe(3)
  await expect.poll(() => page.title()).toBe('isr-shrink · Kafkette')
  await button(page, 'Lessons and more').click()
  await page.getByLabel('Search').fill('lose')
  await checkPage(page, 'playground-catalogue')
  await button(page, 'Close').click()
  await setSpeed(page, SLOWEST_SPEED)
  await choose(page, 'scenario', 'zombie-leader')
  await whenStatus(page, 'Running')
  await button(page, 'Skip to the result').click()
  await page.getByText('Verdict: pass').waitFor()
  await whenStatus(page, 'Waiting')
  await checkPage(page, 'playground-scenario')
  expect((await expectSameRunInNode(page)).activity.scenario?.outcome?.verdict).toBe('pass')
})

it('runs a lesson again with a changed setting, which the link keeps', async () => {
  const page = await openPlayground('#flow?lesson=failover&seed=2')
  await whenStatus(page, 'Waiting')
  await button(page, 'Lesson options').click()
  await button(page, 'Settings').click()
  await page.getByRole('combobox', { name: 'hasty-shop acks' }).selectOption('0')
  await checkPage(page, 'playground-settings')
  await button(page, 'Run again with these settings').click()
  await page.locator('.lessons .step').getByText('acks=0').waitFor()
  await setSpeed(page, SLOWEST_SPEED)
  await page.getByRole('radio').first().check()
  await page.locator('.lessons form .primary').click()
  await whenStatus(page, 'Running')
  await button(page, 'Skip to the result').click()
  await page.getByRole('group', { name: 'Result' }).waitFor()
  await page.getByRole('link', { name: 'Topics' }).click()
  const { run, activity } = await expectSameRunInNode(page)
  expect(run).toMatchObject({ seed: 2, setup: { settings: { 'hasty-shop.acks': '0' } } })

  await page.reload()
  await page.getByText(`Observed: ${activity.lesson!.current!.result!.answer}`).waitFor()
  await nextFrames(page)
  await page.getByText('Changed: hasty-shop.acks=0').waitFor()
  expect(await page.locator('nav [aria-current=page]').innerText()).toBe('Topics')
})

it('pauses a lesson at a lost record, and continues to the result', async () => {
  const page = await openPlayground('#flow?lesson=failover')
  await page.getByRole('radio').first().check()
  await setSpeed(page, 20)
  await button(page, 'Send, then kill the leader').click()

  expect(await page.locator('.lessons form .callout').innerText()).toContain('lost')
  await whenStatus(page, 'Paused')
  await button(page, 'Continue').click()
  await page.getByText('Observed: 3 records').waitFor()
})

it('refuses a bad link with a message, and stays usable', async () => {
  const page = await openPlayground(`#topics?run=${SANDBOX.slice(0, -9)}`)
  await notice(page).getByText('This link was refused. The link is damaged').waitFor()
  await button(page, 'Start the course').waitFor()
  await page.locator('.flow').waitFor()
  await checkPage(page, 'playground-refusal')

  await goTo(page, BUSY)
  await whenStatus(page, 'Paused')
  expect(await notice(page).count()).toBe(0)
  const before = await readTrace(page)
  const markup = encodeURIComponent(MARKUP)
  const base64 = (text: string) => Buffer.from(text).toString('base64url')
  const refusals = {
    [`run=${'A'.repeat(500_000)}`]: 'The link has 500000 characters; the limit is 64000',
    [`run=${base64('['.repeat(20_000) + ']'.repeat(20_000))}`]: 'The link is invalid',
    [`run=${SANDBOX}&at=999999999999`]: 'Expected a time from 0 to',
    [`lesson=${markup}`]: '<img src=x',
    [`sandbox&seed=${markup}${'9'.repeat(100_000)}`]: MARKUP,
    [`lesson=acks&set.__proto__=1`]: '__proto__',
    '%E0%A4%A=1': 'Expected exactly one of the parameters',
  }
  for (const [query, message] of Object.entries(refusals)) {
    await goTo(page, `#flow?${query}`)
    const text = await notice(page).innerText()
    expect(text).toContain(message)
    expect(text.length).toBeLessThan(500)
    await button(page, 'Dismiss').click()
  }
  expect(await readTrace(page)).toEqual(before)
  expect(await page.locator('img').count()).toBe(0)

  const impossible = [[11_000_000, { kind: 'kill', target: 'b9' }]] as const
  await goTo(
    page,
    `#flow?run=${encodeLink({ setup: { kind: 'sandbox' }, seed: 1, actions: impossible })}`,
  )
  await notice(page).getByText('Action 1 of the link cannot be repeated').waitFor()
  await button(page, 'Restart the run').click()
  await whenStatus(page, 'Running')
})

it('shows the text of a record and of a link as text', async () => {
  const send = { kind: 'send', target: 'producer-1', key: MARKUP, value: MARKUP } as const
  const quiet = { kind: 'set', target: 'producer-1', name: 'rate', value: '0' } as const
  const actions = [[11_000_000, quiet] as const, [12_000_000, send] as const]
  const link = encodeLink({ setup: { kind: 'sandbox' }, seed: 1, actions })
  const page = await openPlayground(`#flow?id=${encodeURIComponent(MARKUP)}&run=${link}`)
  await page.locator('.canvas').getByText(`There is no topic ${MARKUP}.`).waitFor()
  await page.getByRole('link', { name: 'Flow' }).click()
  await whenStatus(page, 'Paused')
  expect((await stepUntil(page, 'Produce request')).at(-1)).toContain('</script><img src=x')
  await page.locator('.cell .key', { hasText: '</' }).first().waitFor()
  await checkPage(page, 'playground-sandbox')
  expect(await page.title()).toBe('Sandbox · Kafkette')
})

it('moves messages only if the viewer accepts motion', async () => {
  const page = await openPlayground(BUSY)
  await whenStatus(page, 'Paused')
  await setSpeed(page, 0.05)
  await button(page, 'Play').click()
  /** The most places at which one message was drawn, while three were drawn for several frames. */
  const countPlaces = () =>
    page.evaluate<number>(`(async () => {
      const seen = new Map()
      while ([...seen.values()].filter((places) => places.length > 3).length < 3) {
        await new Promise(requestAnimationFrame)
        for (const token of document.querySelectorAll('.token')) {
          seen.set(token, [...(seen.get(token) ?? []), token.style.transform])
        }
      }
      return Math.max(...[...seen.values()].map((places) => new Set(places).size))
    })()`)
  // On a busy machine, the playhead does not move in every frame.
  await expect.poll(countPlaces).toBeGreaterThan(2)
  await page.emulateMedia({ reducedMotion: 'reduce' })
  // The page learns of the change from an event, which may arrive some frames later.
  await expect.poll(countPlaces).toBe(1)
  expect(await page.evaluate('document.getAnimations().length')).toBe(0)
})

it('runs from a static host, and says so if its worker is blocked or fails', async () => {
  const html = readFileSync(await playgroundFile())
  const paths: string[] = []
  const server = createServer(({ url = '' }, response) => {
    paths.push(url)
    response.writeHead(200, { 'content-type': 'text/html' }).end(html)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const page = await openPage(`http://127.0.0.1:${port}/course/kafka.html${BUSY}`)
  await whenStatus(page, 'Paused')
  await expectSameRunInNode(page)
  expect(paths).toEqual(['/course/kafka.html'])

  // Other hosts than this one have the clipboard only with HTTPS.
  await page.evaluate('delete Navigator.prototype.clipboard')
  await chooseRunOption(page, 'Copy link')
  expect(await page.getByRole('textbox', { name: 'Text to copy' }).inputValue()).toBe(page.url())
  await page.keyboard.press('Escape')

  await page.workers()[0]!.evaluate("setTimeout(() => { throw new Error('Out of memory') })")
  await notice(page)
    .getByText(/Web Worker .* has failed .*Out of memory/)
    .waitFor()
  await page.addInitScript('delete window.Worker')
  await button(page, 'Reload').click()
  await notice(page)
    .getByText(/Web Worker .* could not start/)
    .waitFor()
  await whenStatus(page, 'Failed')
})
