// @module-tag core
import { expect, it } from 'vitest'
import { checkPage, openDrawer, openPage } from '../support/browser.ts'
import { startDashboard } from '../support/dashboard.ts'

const TOKEN = 'a+b/c='

it('asks for the token, and logs in through the form or a link', async () => {
  const { url } = await startDashboard('--token-file token', { token: TOKEN })
  const page = await openPage(`${url}/#topics`)
  const logIn = async (token: string) => {
    await page.getByLabel('Token').fill(token)
    await page.getByRole('button', { name: 'Log in' }).click()
  }
  await logIn('wrong')
  await page.getByText('The token is wrong.').waitFor()
  await checkPage(page, 'login')
  await logIn(TOKEN)
  await page.getByRole('button', { name: 'Create topic', exact: true }).waitFor()

  const linked = await openPage(`${url}/login#token=${TOKEN}`)
  await linked.getByText('Live', { exact: true }).waitFor()
  expect(linked.url()).toBe(`${url}/`)
  expect(await linked.evaluate('document.cookie')).toBe('')
  await openDrawer(linked)
  await linked.getByRole('link', { name: 'Cluster' }).click()
  await linked.getByRole('button', { name: 'Pause broker 1' }).click()
  await linked.getByText('Broker 1 is paused').first().waitFor()
})
