// Measures the page of `kafkette demo --html`, opened from a file. It needs Chromium, which runs
// headless at 1366×768 with software rendering and an empty cache.
//
// start: The time from the navigation until the running cluster of the first screen, or of the
// sandbox, is painted.
//
// frames: Plays the sandbox with three brokers and 20 records per second. A frame counts only if
// the playhead has moved and the picture has changed.
//
// memory: Plays the same sandbox, and reads the JavaScript heap and its buffers after a garbage
// collection, ten times. The ratio of simulated to real time shows whether the simulation kept up.
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { gzipSync } from 'node:zlib'
import { launchChromium } from './support/chromium.ts'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { rounded } from './support/figures.ts'
import { countOption, parseMeasurements } from './support/options.ts'
import { measureFrames, measureMemory, measureStart } from './support/playground-page.ts'

const { names, options } = parseMeasurements<Record<'rounds' | 'seconds' | 'minutes', number>>(
  'playground',
  ['size', 'start', 'frames', 'memory'],
  { rounds: 1, seconds: 3, minutes: 1 },
  [
    countOption('--rounds <count>', 'how often to open the page', 9),
    countOption('--seconds <count>', 'how long to count frames', 30),
    countOption('--minutes <count>', 'how long to watch the memory', 30),
  ],
)

buildPackage()
using directory = mkdtempDisposableSync(join(tmpdir(), 'kafkette-playground-'))
const file = join(directory.path, 'playground.html')
execFileSync(process.execPath, [fileURLToPath(BUILT_MAIN), 'demo', '--html', file])
const { href } = pathToFileURL(file)

if (names.includes('size')) {
  const html = readFileSync(file)
  console.table({
    page: { MB: rounded(html.length / 1e6), 'MB gzipped': rounded(gzipSync(html).length / 1e6) },
  })
}
await using browser = await launchChromium()
if (names.includes('start')) console.table(await measureStart(browser, href, options.rounds))
if (names.includes('frames')) console.table(await measureFrames(browser, href, options.seconds))
if (names.includes('memory')) console.table(await measureMemory(browser, href, options.minutes))
