// Takes the docs' screenshots of the playground and the map. It needs Chromium.
//
//   node tools/dashboard-picture.ts && pngquant --force --ext .png docs/pictures/{flow,map}.png
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { launchChromium } from '../bench/support/chromium.ts'
import { renderPlayground } from '../dashboard/page/render-page.ts'
import { encodeLink } from '../teaching/playground/link.ts'
import { ROOT } from './build/manifest.ts'
import { ensureDashboard } from './build/on-demand.ts'
import { startShop } from './shop-application.ts'

const consumer = {
  kind: 'add-consumer',
  topic: 'orders',
  group: 'billing',
  protocol: 'classic',
} as const
const link = encodeLink({
  setup: { kind: 'sandbox' },
  seed: 1,
  actions: [
    [8_000_000, consumer],
    [8_000_000, consumer],
    [14_000_000, { kind: 'set', target: 'producer-1', name: 'rate', value: '5' }],
    [21_000_000, { kind: 'kill', target: 'b3' }],
  ],
})
const SETTLE_MS = 1000
/** After this long, the map's rates no longer include the application's start. */
const WARM_UP_MS = 12_000
const MAX_STEPS = 200

ensureDashboard()
using directory = mkdtempDisposableSync(join(tmpdir(), 'kafkette-'))
const file = join(directory.path, 'playground.html')
writeFileSync(file, renderPlayground({ title: 'Playground' }, ''))
await using browser = await launchChromium()
const page = await browser.newPage({ viewport: { width: 1366, height: 768 } })
await page.goto(`${pathToFileURL(file).href}#flow?run=${link}&at=27000`)
await page.getByText('0:27.000').waitFor({ timeout: 120_000 })
await page.getByText('Paused', { exact: true }).waitFor()
// Steps to a moment at which several records are on their way.
for (let step = 0; (await page.locator('.token .chip').count()) < 2; step += 1) {
  if (step === MAX_STEPS) throw new Error('The sandbox has too little traffic for the picture')
  await page.getByRole('button', { name: 'Next message' }).click()
  await page.waitForTimeout(SETTLE_MS)
}
await page.keyboard.press('Escape')
await page.getByRole('button', { name: 'Next message' }).blur()
await page.mouse.move(0, 0)
await page.screenshot({ path: join(ROOT, 'docs/pictures/flow.png') })

await using shop = new AsyncDisposableStack()
const { dashboardUrl } = await startShop(shop)
await page.goto(`${dashboardUrl}/#map`)
await page.getByRole('link', { name: 'Service checkout' }).waitFor()
await page.waitForTimeout(WARM_UP_MS)
await page.screenshot({ path: join(ROOT, 'docs/pictures/map.png') })
