import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { CODE_VARIANTS } from '../../support/lessons/round-code.ts'
import { checkPage, openPage } from '../support/browser.ts'
import { atBothSizes, button, whenStatus } from '../support/playground.ts'
import { UserProject } from '../support/user-project.ts'

const MARKUP = 'send("<img src=x onerror=alert(1)>") // <b>'
const LESSON = `
import { defineLesson } from 'kafkette/lesson'
export default defineLesson({
  name: 'mine', title: 'Mine', summary: 'Mine',
  prepare: async () => [{
    context: 'C', question: 'Q', choices: ['a', 'b'], action: 'Act', explanation: 'E',
    code: { java: '${MARKUP}' },
    act: async () => ({ answer: 'a', facts: [] }),
  }],
})`

it("shows and copies a round's code in the remembered language", async () => {
  const { rounds } = CODE_VARIANTS.find(({ change }) => change === 'hasty-shop.acks=all')!
  const { javascript, python } = rounds[0]!
  const project = await UserProject.shared()
  project.write('mine.mjs', LESSON)
  await project.run('kafkette demo ./mine.mjs --html page.html')

  const { href } = pathToFileURL(join(project.path, 'page.html'))
  const page = await openPage(`${href}#flow?lesson=failover&set.hasty-shop.acks=all`, {
    permissions: ['clipboard-read', 'clipboard-write'],
  })
  const code = page.getByRole('group', { name: 'Client code' })
  const lines = () => code.getByRole('tabpanel').locator('pre').textContent()
  const clipboard = () => page.evaluate('navigator.clipboard.readText()')
  await whenStatus(page, 'Waiting')
  expect(await lines()).toBe(javascript.lines)

  await code.getByRole('tab', { name: 'JavaScript' }).press('ArrowRight')
  await expect.poll(lines).toBe(python.lines)
  await button(page, 'Copy code').click()
  await expect.poll(clipboard).toBe(python.lines)

  await button(page, 'Full program').click()
  await button(page, 'Copy program').click()
  await expect.poll(clipboard).toBe(python.program)
  await atBothSizes(page, (width) => checkPage(page, `client-code-${width}`))

  await page.reload()
  await expect.poll(lines).toBe(python.lines)

  await page.goto(`${href}#flow?lesson=mine`)
  await expect.poll(lines).toBe(MARKUP)
  expect(await code.getByRole('tab').allInnerTexts()).toEqual(['Java'])
  expect(await button(page, 'Full program').count()).toBe(0)
})
