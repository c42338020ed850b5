import type { Browser, Page } from 'playwright-core'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { median, rounded, type Figures } from './figures.ts'

const VIEWPORT = { width: 1920, height: 1080 }
const EVENTS_PER_SECOND = 10_000
const TICK_MS = 100
const CLICK_GAP_MS = 230

/** Measures a small idle cluster, and one with 1,000 partitions that all change ten times a second. */
export async function measurePage(
  browser: Browser,
  rounds: number,
): Promise<Record<string, Figures>> {
  const table: Record<string, Figures> = {}
  for (const partitions of [24, 1000]) {
    await using k = await startCluster({
      brokers: 3,
      dashboard: true,
      topics: { load: { partitions } },
    })
    const stop = partitions === 1000 ? await startLoad(k, partitions) : null
    const loadsMs: number[] = []
    for (let round = 0; round < rounds; round += 1) {
      await using page = await browser.newPage({ viewport: VIEWPORT })
      loadsMs.push(await timeLoad(page, k.dashboardUrl!))
    }
    await using page = await browser.newPage({ viewport: VIEWPORT })
    await timeLoad(page, k.dashboardUrl!)
    const clicksMs = await timeClicks(page, 2 * rounds)
    table[`${partitions} partitions`] = {
      'events/s': Math.round((await stop?.()) ?? 0),
      'usable ms': Math.round(median(loadsMs)),
      'usable ms, max': Math.round(Math.max(...loadsMs)),
      'click to paint ms': rounded(median(clicksMs)),
      'click to paint ms, max': rounded(Math.max(...clicksMs)),
      elements: await page.locator('*').count(),
    }
  }
  return table
}

/** From the navigation until a partition has been painted, with an empty browser cache. */
async function timeLoad(page: Page, url: string): Promise<number> {
  await page.addInitScript(`window.usable = new Promise((resolve) => {
    const check = () => document.querySelector('article.partition') === null
      ? requestAnimationFrame(check)
      : setTimeout(() => resolve(performance.now()))
    requestAnimationFrame(check)
  })`)
  await page.goto(`${url}/#cluster`)
  return page.evaluate<number>('window.usable')
}

/** Turns the pages of the partitions. The time includes the input's wait for the main thread. */
async function timeClicks(page: Page, count: number): Promise<readonly number[]> {
  await page.evaluate(`window.clicks = []; addEventListener('click', ({ timeStamp }) =>
    requestAnimationFrame(() => setTimeout(() => clicks.push(performance.now() - timeStamp))))`)
  for (let click = 0; click < count; click += 1) {
    await page
      .getByRole('button', { name: `${click % 2 ? 'Previous' : 'Next'} partitions` })
      .click()
    await page.waitForTimeout(CLICK_GAP_MS)
  }
  return page.evaluate<number[]>('window.clicks')
}

/**
 * Writes to every partition, and adds synthetic elections to the event stream, because no real
 * workload sustains that many. The returned function stops it and gives the achieved event rate.
 */
async function startLoad(k: Cluster, partitions: number): Promise<() => Promise<number>> {
  const records = Array.from({ length: partitions }, (_, partition) => ({ partition, value: 'x' }))
  await k.produce('load', records)
  const { events } = k.components
  const startMs = performance.now()
  let emitted = 0
  let writing: Promise<unknown> | null = null
  const timer = setInterval(() => {
    writing ??= k.produce('load', records).finally(() => (writing = null))
    for (; emitted < ((performance.now() - startMs) * EVENTS_PER_SECOND) / 1000; emitted += 1) {
      const fields = { topic: 'load', partition: emitted % partitions, leader: 1, isUnclean: false }
      events.add({ atMs: 0, node: 'broker-1', kind: 'controller.leader-elected', fields })
    }
  }, TICK_MS)
  return async () => {
    clearInterval(timer)
    const rate = (emitted * 1000) / (performance.now() - startMs)
    await writing
    return rate
  }
}
