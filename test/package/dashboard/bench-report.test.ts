import { it } from 'vitest'
import { htmlReport } from '../../../bench/report/html-report.ts'
import { caseResult } from '../../../bench/report/report.ts'
import { reportOf, side } from '../../unit/bench/report/reports.ts'
import { checkPage, MARKUP, openPage } from '../support/browser.ts'

it.each([1440, 390])('shows an accessible benchmark report at a width of %d', async (width) => {
  const sides = [side('ours', [200, 300]), side('theirs', [100, 100])]
  const cases = ['produce', MARKUP].map((name) => caseResult({ name, settings: {} }, sides))
  const page = await openPage('about:blank', { viewport: { width, height: 900 } })

  await page.setContent(htmlReport(reportOf(cases)))
  await page.getByText('Details of each case').click()
  await checkPage(page, `bench-report-${width}`)
})
