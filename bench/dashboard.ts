// Measures how soon the dashboard is usable, how it responds under load, and what it costs the
// cluster. It needs Chromium, which runs headless at 1920×1080 with software rendering.
//
// page: Opens the flow view and the cluster view of three brokers ROUNDS times each, with an empty
// cache, and times the first paint of a partition. It then clicks twice as often on the view's pager.
// One cluster is idle. In the other, a producer writes to each of 1,000 partitions up to ten times a
// second, and the events are synthetic elections.
//
// throughput: Compares `kafkette start --dashboard` against `kafkette start`. One broker takes
// acks=all writes on four connections for 1.5 s. The map, and then the flow view, is open on the same
// cores, so the ratio of rates includes the browser, while the ratio of CPU time covers only the
// broker. Each run follows a light load, which continues until the page shows it, and a warm-up of
// 1.5 s at the full rate. ROUNDS pairs alternate their order. The processes are replaced after three
// pairs, and their first pair is also a warm-up.
//
// map: Runs only one comparison of `throughput`: the map, with 1,000 partitions.
//
// search: Searches 1,000,000 records in six partitions ROUNDS times, with the requests that the page
// sends. They have UUID keys and values of 200 bytes, and only the oldest matches. Meanwhile a producer
// times single writes to the same broker, and samples its resident memory without mapped files.
//
//   npm run bench dashboard [page|throughput|map|search] [ROUNDS]
//
// ROUNDS is 9 by default.
import { fileURLToPath } from 'node:url'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { launchChromium } from './support/chromium.ts'
import { measurePage, VIEWPORT, viewWatcher } from './support/dashboard-page.ts'
import { measureSearch } from './support/dashboard-search.ts'
import { printFigures } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'
import { comparePairs } from './support/paired-starts.ts'

const [part, rounds = '9'] = process.argv.slice(3)
if (part !== undefined && !['page', 'throughput', 'map', 'search'].includes(part)) {
  throw new Error(`Expected "page", "throughput", "map" or "search", not "${part}"`)
}
const runs = (name: string): boolean => (part ?? name) === name

buildPackage()
if (runs('search'))
  printFigures(await measureSearch(fileURLToPath(BUILT_MAIN), positiveInteger(rounds)))

await using browser = await launchChromium()
if (runs('page')) console.table(await measurePage(browser, positiveInteger(rounds)))

const method = { pairsPerStart: 3, slices: 1, ...(part === 'map' && { partitions: 1000 }) }
for (const view of ['map', 'flow'] as const) {
  if (!runs('throughput') && part !== view) continue

  console.log(`With the ${view} view open:`)
  await using page = await browser.newPage({ viewport: VIEWPORT })
  const watch = await viewWatcher(page, view)
  const sides = { plain: { flags: [], watch }, changed: { flags: ['--dashboard'], watch } }
  console.table(await comparePairs(sides, positiveInteger(rounds), method))
}
