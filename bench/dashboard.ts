// Measures how soon the dashboard is usable, how it responds under load, and what it costs the
// cluster. It needs Chromium.
//
//   npm run bench dashboard [page|throughput] [ROUNDS]
import { buildPackage } from './support/contenders.ts'
import { launchChromium } from './support/chromium.ts'
import { measureCost } from './support/dashboard-cost.ts'
import { measurePage } from './support/dashboard-page.ts'
import { positiveInteger } from './support/options.ts'

const [part, rounds = '24'] = process.argv.slice(3)
if (part !== undefined && part !== 'page' && part !== 'throughput') {
  throw new Error(`Expected "page" or "throughput", not "${part}"`)
}
buildPackage()
await using browser = await launchChromium()
if (part !== 'throughput') console.table(await measurePage(browser, positiveInteger(rounds)))
if (part !== 'page') console.table(await measureCost(browser, positiveInteger(rounds)))
