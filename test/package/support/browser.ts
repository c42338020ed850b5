import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import axe from 'axe-core'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, expect, onTestFinished } from 'vitest'
import { launchChromium } from '../../../bench/support/chromium.ts'

const TIMEOUT_MS = 60_000
const THEMES = ['light', 'dark']

/** Text that would run a script or add an element if a page treated it as markup. */
export const MARKUP = `</script><img src=x onerror="document.title='hacked'"><!--&amp;`

let browser: Promise<Browser> | undefined
afterAll(async () => (await browser)?.close())

/** Opens a page until the test ends. A script error or a request to another origin fails it. */
export async function openPage(url: string, options: BrowserContextOptions = {}) {
  browser ??= launchChromium()
  const context = await (
    await browser
  ).newContext({ viewport: { width: 1440, height: 900 }, ...options })
  context.setDefaultTimeout(TIMEOUT_MS)
  const page = await context.newPage()
  const problems: string[] = []
  page.on('pageerror', (error) => problems.push(error.stack ?? error.message))
  page.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) problems.push(message.text())
  })
  page.on('request', (request) => {
    if (new URL(request.url()).origin !== new URL(url).origin) problems.push(request.url())
  })
  onTestFinished(async () => {
    await context.close()
    expect(problems).toEqual([])
  })
  await page.goto(url)
  return page
}

/** Opens the drawer that lists the active faults and the events. */
export async function openDrawer(page: Page) {
  await page.getByRole('button', { name: 'Faults and events', expanded: false }).click()
  return page
}

/**
 * Collects every text that the selected elements have from now on, and returns a function that
 * lists them. A locator polls, so it can miss a text that is shown only for a moment.
 */
export async function collectTexts(page: Page, selector: string) {
  const texts = await page.evaluateHandle<Set<string>>(`(() => {
    const texts = new Set()
    const observer = new MutationObserver(() => {
      for (const element of document.querySelectorAll(${JSON.stringify(selector)})) {
        texts.add(element.textContent)
      }
    })
    observer.observe(document.body, { childList: true, characterData: true, subtree: true })
    return texts
  })()`)

  return () => texts.evaluate((all) => [...all])
}

/**
 * Runs axe in both themes, and checks that the page needs no horizontal scrolling and has no element
 * from `MARKUP`. If SCREENSHOTS names a directory, it also saves a screenshot of each theme there.
 */
export async function checkPage(page: Page, name: string) {
  await page.evaluate(axe.source)
  const before = await page.evaluate<string>('document.documentElement.dataset.theme')
  for (const theme of THEMES) {
    await page.evaluate(`document.documentElement.dataset.theme = '${theme}'`)
    const directory = process.env['SCREENSHOTS']
    if (directory !== undefined) {
      mkdirSync(directory, { recursive: true })
      await page.screenshot({ path: join(directory, `${name}-${theme}.png`), fullPage: true })
    }
    // Only the contrast depends on the theme.
    const rules = theme === THEMES[0] ? {} : { runOnly: ['color-contrast'] }
    const { violations } = await page.evaluate<axe.AxeResults>(
      `axe.run(${JSON.stringify({ resultTypes: ['violations'], ...rules })})`,
    )
    const found = violations.map(
      ({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join()}`,
    )
    expect(found, `axe on ${name} in the ${theme} theme`).toEqual([])
  }
  await page.evaluate(`document.documentElement.dataset.theme = '${before}'`)
  expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true)
  expect(await page.locator('img').count()).toBe(0)
}
