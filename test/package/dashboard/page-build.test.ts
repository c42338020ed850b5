// What `kafkette demo --html` puts into a page: Node's own code, and a teacher's files.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { playScenario } from '../../../tools/page-hashes/scenario-in-page.ts'
import { eventually } from '../../support/eventually.ts'
import { MARKUP, openPage } from '../support/browser.ts'
import { UserProject } from '../support/user-project.ts'
import { workspace } from '../support/workspace.ts'

/** KIP-848 groups, transactions, and distributed Connect workers. */
const SCENARIOS = ['rebalance-storm', 'read-uncommitted-vs-committed', 'connect-task-throws']

async function openHtml(project: UserProject, args = '') {
  await project.run(`kafkette demo ${args} --html page.html`)
  return openPage(pathToFileURL(join(project.path, 'page.html')).href, { offline: true })
}

async function withExample() {
  const project = await UserProject.shared()
  project.copy('examples/lesson')
  const shop = project.read('shop.ts')
  project.write('shop.ts', shop.replace("'tom'", JSON.stringify(MARKUP)))
  return project
}

/** Plays both rounds of the example, and returns the text of the results. */
async function playExample(page: Page, afterAction = async () => {}) {
  const results: string[] = []
  for (const action of ['Add partitions', 'Send the second orders']) {
    if (results.length > 0) await page.getByRole('button', { name: 'Continue' }).click()
    await page.getByRole('form', { name: 'Prediction' }).getByRole('radio').first().check()
    await page.getByRole('button', { name: action }).click()
    await afterAction()
    results.push(await page.getByRole('group', { name: 'Result' }).innerText())
  }
  return results
}

function expectResults([first, second]: readonly string[]) {
  expect(first).toContain('Observed: 0 records')
  expect(second).toContain('Observed: No')
  expect(second).toContain(`${MARKUP}: partition`)
}

it('gives the trace hashes of `kafkette scenario` in Chromium', async () => {
  const project = await UserProject.shared()
  const page = await openHtml(project)
  for (const name of SCENARIOS) {
    const [inPage, output] = await Promise.all([
      playScenario(page, name, 1),
      project.run(`kafkette scenario ${name} --mode sim --seed 1 --json`),
    ])
    const { traceHash } = JSON.parse(output) as { traceHash: string }
    expect(traceHash).toMatch(/^[\da-f]{64}$/)
    expect({ name, ...inPage }).toEqual({ name, verdict: 'pass', traceHash, notes: [] })
  }
})

it("packs a teacher's files into a page that opens with their lesson", async () => {
  const project = await withExample()
  const page = await openHtml(project, './adding-partitions.ts')
  expectResults(await playExample(page, () => page.keyboard.press('End')))
  const html = project.read('page.html')
  const packed = await page.locator('#worker-script').textContent()
  const script = gunzipSync(Buffer.from(packed!, 'base64')).toString()
  expect(script).toContain('Send the second orders')
  expect(html + script).not.toContain(project.path)
  expect(html).toMatch(
    /"default-src 'none'; script-src 'sha256-\S+'; style-src \S+; worker-src blob:;/,
  )
  expect(html).toMatch(/<template id="third-party-notices">[^<]*\nre2js [^<]*<\/template>/)
})

it("runs a teacher's lesson live, and serves its playground without the token", async () => {
  const project = await withExample()
  await using _demo = project.start(
    'tail -f /dev/null | KAFKETTE_CONTROL_TOKEN=secret kafkette demo ./adding-partitions.ts --host localhost --json >ready',
  )
  const { dashboardUrl, playgroundUrl } = await eventually(
    () => JSON.parse(project.read('ready')) as { dashboardUrl: string; playgroundUrl: string },
  )
  expect(dashboardUrl).toMatch(/^http:\/\/localhost:/)
  expect((await fetch(`${dashboardUrl}/api/lessons`)).status).toBe(401)

  const teacher = await openPage(`${dashboardUrl}/login#token=secret`)
  expectResults(await playExample(teacher))
  const link = await teacher.getByRole('link', { name: 'Playground' }).getAttribute('href')
  expect(new URL(link!, teacher.url()).href).toBe(playgroundUrl)

  const student = await openPage(dashboardUrl)
  await student.getByRole('link', { name: 'playground' }).click()
  await student.getByRole('button', { name: 'Add partitions' }).waitFor()
})

it('provides kafkette/lesson to a CommonJS file outside an installation', async () => {
  const project = await UserProject.empty()
  project.write(
    'mine.js',
    `const { defineLesson } = require('kafkette/lesson')
    module.exports = defineLesson({ name: 'mine', title: 'Mine', summary: 'Mine', prepare() {} })`,
  )
  const command = workspace('shared/node_modules/.bin/kafkette')
  expect(await project.run(`'${command}' demo mine.js --list`)).toMatch(/T\.1 +mine +Mine\n/)
})
