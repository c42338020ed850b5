import { expect, it } from 'vitest'
import { checkPage, openPage } from '../support/browser.ts'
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
  await page.getByRole('button', { name: 'Create', exact: true }).waitFor()

  const linked = await openPage(`${url}/login#token=${TOKEN}`)
  await linked.getByText('Live', { exact: true }).waitFor()
  expect(linked.url()).toBe(`${url}/`)
  expect(await linked.evaluate('document.cookie')).toBe('')
  await linked
    .getByRole('button', { name: /^Pause/ })
    .first()
    .click()
  await linked.getByText('Broker 1 is paused').first().waitFor()
})
