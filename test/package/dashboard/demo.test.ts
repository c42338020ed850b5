// The lesson panel of the installed `kafkette demo`. Tests without a browser run every lesson.
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { checkPage, openPage } from '../support/browser.ts'
import { UserProject } from '../support/user-project.ts'

const SMALL = { viewport: { width: 1366, height: 768 } }
const TABLET = { viewport: { width: 820, height: 1180 } }
const LESSON = `import { defineLesson } from 'kafkette/lesson'
export default defineLesson({
  name: 'careless', title: 'Careless', summary: 'Forgets to await a call that fails',
  prepare: async (env) => [{
    context: 'c', question: 'q', choices: ['a', 'b'], action: 'Go', explanation: 'e',
    act: async () => { env.read('missing'); await env.sleep(20_000); return { answer: 'a', facts: [] } },
  }],
})
`

let demo: ReturnType<UserProject['start']>
let url: string

beforeAll(async () => {
  const project = await UserProject.shared()
  project.write('careless.mjs', LESSON)
  demo = project.start('kafkette demo careless.mjs')
  await eventually(() => expect(demo.output).toContain('bootstrap servers'))
  url = /http:\S+/.exec(demo.output)![0]
  return () => demo[Symbol.asyncDispose]()
})

const panel = (page: Page) => page.getByRole('region', { name: 'Lesson', exact: true })
const button = (page: Page, name: string) => panel(page).getByRole('button', { name })
const openCatalogue = (page: Page) => page.getByRole('button', { name: /^Lessons/ }).click()

async function start(page: Page, title: string) {
  await openCatalogue(page)
  await page.getByRole('dialog').getByRole('button', { name: title }).click()
  await panel(page).getByRole('heading', { name: title }).waitFor()
}

/** Returns the text of the result, or of the failure. */
async function predict(page: Page, choice: string) {
  await panel(page).getByRole('radio', { name: choice, exact: true }).check()
  await panel(page).getByRole('form').getByRole('button').dblclick()
  return panel(page).locator('.result, .problem').first().innerText()
}

const get = async (page: Page, path: string) =>
  (await page.request.get(`${url}/api/${path}`)).json() as Promise<unknown>

it('opens on a moving cluster, whose clients end when the course starts', CORE, async () => {
  await using own = (await UserProject.shared()).start('kafkette demo')
  await eventually(() => expect(own.output).toContain('bootstrap servers'))
  const page = await openPage(/http:\S+/.exec(own.output)![0], SMALL)
  const picture = () => page.getByRole('main').innerText()
  await expect.poll(picture).toContain('kitchen')
  await expect.poll(picture).not.toBe(await picture())
  await checkPage(page, 'demo-welcome')

  await page.getByRole('button', { name: 'Start the course' }).click()
  expect(await predict(page, '0, 1, 2')).toContain('Your prediction was right')
  await expect.poll(picture).not.toMatch(/cafe|kitchen/)
})

it('is usable with the keyboard, and marks a wrong prediction', async () => {
  const page = await openPage(url, SMALL)
  await start(page, 'Keys and partitions')
  await panel(page).getByRole('radio').first().waitFor()
  await panel(page).getByRole('heading', { name: 'Keys and partitions' }).focus()
  for (const key of ['Tab', 'Tab', 'ArrowDown', 'ArrowDown']) await page.keyboard.press(key)
  await page.keyboard.press('Enter')
  expect(await panel(page).getByRole('group', { name: 'Result' }).innerText()).toMatch(
    /Observed: 1 partition\s+✗ You predicted: 3 partitions/,
  )
  await checkPage(page, 'demo-wrong')
  for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key)
  await panel(page).getByText('2 of 2').waitFor()
  await checkPage(page, 'demo-question')
})

it('steps through an action, shares the progress and runs again with another setting', async () => {
  const page = await openPage(url, SMALL)
  await start(page, 'Leader failover')
  const result = await predict(page, '3 records')
  expect(result).toContain('Your prediction was right')
  await page.reload()
  expect(await panel(page).locator('.result').innerText()).toBe(result)

  await button(page, 'Step through it').click()
  await page.getByText(/step 1 of/).waitFor()
  const picture = () => page.getByRole('main').innerText()
  expect(await picture()).not.toMatch(/risk-1|killed|Worker|connect-group/)
  await page.getByRole('button', { name: /^Fault at .*Broker 1 was killed/ }).click()
  await expect.poll(picture).toMatch(/killed.*risk-1/s)
  await checkPage(page, 'demo-replay')

  const other = await openPage(url, TABLET)
  await button(other, 'Continue').dblclick()
  await panel(page).getByText('2 of 2').waitFor()
  await page.getByText('Live', { exact: true }).waitFor()
  await other.close()

  await button(page, 'Lesson options').click()
  await button(page, 'Settings').click()
  await panel(page).getByRole('combobox', { name: 'hasty-shop acks' }).selectOption('all')
  await button(page, 'Run again with these settings').click()
  await panel(page).getByText('1 of 2').waitFor()
  expect(await predict(page, '3 records')).toContain('Observed: 5 records')

  await page.getByRole('button', { name: 'More actions for hasty-shop' }).waitFor()
  expect(await page.getByRole('button', { name: /^Send a record/ }).count()).toBe(0)
  await page.getByRole('button', { name: /^Start broker/ }).click()
  await expect.poll(() => page.getByRole('button', { name: /^Kill broker/ }).count()).toBe(3)
})

it("reports the student's faults and a lesson's errors, and recovers", async () => {
  const page = await openPage(url, SMALL)
  await start(page, 'Careless')
  expect(await predict(page, 'a')).toMatch(/^The lesson failed.*Topic missing does not exist\.$/)
  await checkPage(page, 'demo-failed')

  await start(page, 'Log compaction')
  await panel(page).getByRole('radio').first().waitFor()
  await page.request.post(`${url}/control/brokers/2/stop`)
  expect(await predict(page, '1, 4, 5')).toContain('Observed: 1, 4, 5')
  expect(await panel(page).locator('.problem').innerText()).toContain('Broker 2 is stopped')
  await button(page, 'Continue').click()
  await predict(page, 'Only the tombstone')
  await openCatalogue(page)
  await page.getByRole('button', { name: 'Log compaction ✓ Done' }).waitFor()
  await checkPage(page, 'demo-list')
  await page.keyboard.press('Escape')
  await button(page, 'Next lesson').click()
  await panel(page).getByText(/^1 of/).waitFor()
  await expect.poll(() => page.getByRole('main').innerText()).not.toContain('stopped')
})

it('shows the views of the lessons that need Node', async () => {
  const page = await openPage(url, TABLET)
  await start(page, 'Schema evolution')
  await predict(page, 'Only a schema ID')
  await page.getByRole('row', { name: '00 00 00 00 01 06 74 65 61 08' }).waitFor()
  await checkPage(page, 'demo-schemas')

  await start(page, 'Windows and commits')
  await predict(page, 'One per click')
  const chart = page.getByRole('article', { name: 'No cache' }).getByRole('img')
  await expect.poll(() => chart.locator('.final').allTextContents()).toEqual(['10', '10'])
  expect(await chart.locator('.intermediate').count()).toBe(18)
  expect(await get(page, 'windows')).toMatchObject({ runs: [{ windows: [{}, {}] }] })
  await checkPage(page, 'demo-windows')

  await start(page, 'Mirroring and failover')
  await predict(page, 'primary.orders')
  await page.getByRole('article', { name: 'Cluster backup' }).getByText('primary.orders').waitFor()
  expect(await get(page, 'mirror')).toMatchObject({ mirror: { link: 'running' } })
  expect(await get(page, 'windows')).toEqual({ runs: [] })
  await checkPage(page, 'demo-mirror')
})

it('has printed nothing but its addresses', () => {
  expect(demo.output).toMatch(/^The demo is ready.*\n( +\w.* {2,}\S+\n)+$/)
})
