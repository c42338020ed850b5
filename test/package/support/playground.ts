// Opens the page of the installed `kafkette demo --html` in Chromium, and operates its toolbar.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BrowserContextOptions, Locator, Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { PagePlayer } from '../../../teaching/app/playground/player.ts'
import { parseRunRequest } from '../../../teaching/app/playground/run-request.ts'
import { Playground } from '../../../teaching/playground/playground.ts'
import { openPage } from './browser.ts'
import { UserProject } from './user-project.ts'

const LAPTOP = { width: 1366, height: 768 }
const PHONE = { width: 390, height: 844 }
/** What the same phone's browser leaves to a page while it shows its bars. */
const SHORT_PHONE = { width: 390, height: 664 }

type SizeCheck = (width: number) => Promise<void>

let written: Promise<string> | undefined

/** The path of the page, which is written once per test file. */
export function playgroundFile() {
  return (written ??= UserProject.shared().then(async (project) => {
    await project.run('kafkette demo --html playground.html')
    return join(project.path, 'playground.html')
  }))
}

/** Opens the page from its file, offline. Any request or console message fails the test. */
export async function openPlayground(fragment = '', options: BrowserContextOptions = {}) {
  const { href } = pathToFileURL(await playgroundFile())
  const page = await openPage('about:blank', { offline: true, viewport: LAPTOP, ...options })
  const problems: string[] = []
  page.on('console', (message) => problems.push(message.text()))
  page.context().on('request', (request) => {
    const isPage = request.isNavigationRequest() && request.url().startsWith(href)
    if (!isPage && !/^(blob|data):/.test(request.url())) problems.push(request.url())
  })
  onTestFinished(() => expect(problems).toEqual([]))
  await page.goto(href + fragment)
  return page
}

export const button = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true })

export const slider = (page: Page) => page.getByRole('slider', { name: 'Playhead' })

export async function playheadMs(page: Page) {
  return Number(await slider(page).inputValue())
}

export function whenStatus(page: Page, status: 'Running' | 'Paused' | 'Waiting' | 'Failed') {
  return page.locator('header [role=status]').getByText(status).waitFor()
}

export function setSpeed(page: Page, speed: number) {
  return page.getByRole('combobox', { name: 'Speed' }).selectOption(String(speed))
}

/** Chooses the entry of the catalogue that has this title. */
export async function choose(page: Page, kind: string, title: string) {
  await button(page, 'Lessons and more').click()
  await page
    .locator(`dialog a[href^="#flow?${kind}"]`)
    .filter({ has: page.getByText(title, { exact: true }) })
    .click()
  await expect.poll(() => page.title()).toBe(`${title} · Kafkette`)
}

export async function chooseRunOption(page: Page, name: string) {
  await button(page, 'Run options').click()
  await button(page, name).click()
}

/** Pauses, and returns the trace hash that the page shows and the URL of that moment. */
export async function readTrace(page: Page) {
  await chooseRunOption(page, 'Seed and shortcuts')
  await button(page, 'Show the trace hash').click()
  const hash = await page.locator('.trace-hash').innerText()
  await page.keyboard.press('Escape')
  const atMs = await playheadMs(page)
  await expect.poll(() => Number(queryOf(page.url()).get('at'))).toBeCloseTo(atMs, 4)

  // An action on a paused run changes the link but not the playhead, and the page writes it a moment
  // later. Leaving the window writes it at once.
  const url = await page.evaluate<string>("dispatchEvent(new Event('blur')), location.href")
  return { hash, url }
}

/** Repeats the page's link in Node, expects the page's trace hash, and returns Node's state. */
export async function expectSameRunInNode(page: Page) {
  const { hash, url } = await readTrace(page)
  const player = new PagePlayer(new Playground())
  await player.load(parseRunRequest(queryOf(url))!)
  expect(await player.traceHash(), `the trace hash of ${url}`).toBe(hash)
  expect(player.state.run).toMatchObject({ error: null, warning: null })
  return player.state
}

/** Runs the check at the size of a phone, and then of a laptop. */
export function atBothSizes(page: Page, check: SizeCheck) {
  return atSizes(page, [PHONE, LAPTOP], check)
}

/** A lesson must also fit a short phone. */
export function atLessonSizes(page: Page, check: SizeCheck) {
  return atSizes(page, [SHORT_PHONE, PHONE, LAPTOP], check)
}

async function atSizes(page: Page, sizes: readonly (typeof PHONE)[], check: SizeCheck) {
  for (const size of sizes) {
    await page.setViewportSize(size)
    await nextFrames(page)
    await check(size.width)
  }
}

/**
 * Expects each element to be entirely visible without scrolling. If SCREENSHOTS names a directory,
 * it also saves a screenshot there.
 */
export async function checkVisible(page: Page, name: string, selectors: readonly string[]) {
  const { width, height } = page.viewportSize()!
  const directory = process.env['SCREENSHOTS']
  if (directory !== undefined) {
    await page.screenshot({
      path: join(directory, `${name}-${width}x${height}.png`),
      animations: 'disabled',
    })
  }

  const hidden = await page.evaluate(`(${FIND_HIDDEN})(${JSON.stringify(selectors)})`)
  expect.soft(hidden, `not visible in ${name} at ${width} by ${height}`).toEqual([])
}

/** Lets the page lay out its picture and paint it. */
export async function nextFrames(page: Page) {
  await page.evaluate(`(async () => {
    for (let count = 0; count < 3; count += 1) await new Promise(requestAnimationFrame)
  })()`)
}

export function textOf(locator: Locator) {
  return locator.innerText().then((text) => text.replaceAll(/\s+/g, ' ').trim())
}

/** An intersection observer also accounts for the ancestors that clip an element. */
const FIND_HIDDEN = `async (selectors) => {
  const shareOf = (element) => new Promise((resolve) => {
    const observer = new IntersectionObserver(([entry]) => {
      observer.disconnect()
      resolve(entry.boundingClientRect.height > 0 ? entry.intersectionRatio : 0)
    })
    observer.observe(element)
  })
  const results = await Promise.all(selectors.map(async (selector) => {
    const shares = await Promise.all([...document.querySelectorAll(selector)].map(shareOf))
    return shares.length === 0 || shares.some((share) => share < 0.99) ? [selector] : []
  }))
  return results.flat()
}`

function queryOf(url: string) {
  return new URLSearchParams(new URL(url).hash.split('?')[1])
}
