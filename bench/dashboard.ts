// Measures how soon the dashboard is usable, how it responds under load, and what it costs the
// cluster. It needs Chromium.
//
//   npm run bench dashboard [page|throughput] [ROUNDS]
import { buildPackage } from './support/contenders.ts'
import { launchChromium } from './support/chromium.ts'
import { measurePage } from './support/dashboard-page.ts'
import { positiveInteger } from './support/options.ts'
import { comparePairs } from './support/paired-starts.ts'

const [part, rounds = '24'] = process.argv.slice(3)
if (part !== undefined && part !== 'page' && part !== 'throughput') {
  throw new Error(`Expected "page" or "throughput", not "${part}"`)
}
buildPackage()
await using browser = await launchChromium()
if (part !== 'throughput') console.table(await measurePage(browser, positiveInteger(rounds)))
if (part !== 'page') {
  // The flow view is open in Chromium, on the same cores as the broker.
  await using page = await browser.newPage({ viewport: { width: 1920, height: 1080 } })
  const beforeRun = async (url: string | undefined): Promise<void> => {
    await page.goto(url ?? 'about:blank')
    if (url !== undefined) await page.locator('article.block').first().waitFor()
  }
  const sides = { plain: { flags: [], beforeRun }, changed: { flags: ['--dashboard'], beforeRun } }
  console.table(await comparePairs(sides, positiveInteger(rounds), { pairsPerStart: 6, slices: 1 }))
}
