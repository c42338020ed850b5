import type { Browser, Locator, Page } from 'playwright-core'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { Producer } from '../../src/client/index.ts'
import { until } from '../../src/real/until.ts'
import { median, rounded, type NamedFigures } from './figures.ts'
import type { Contender } from './paired-starts.ts'
import { showProgress } from './progress.ts'

export const VIEWPORT = { width: 1920, height: 1080 }
const EVENTS_PER_SECOND = 10_000
const TICK_MS = 100
const POLL_MS = 250
const TIMEOUT_MS = 30_000
const CLICK_GAP_MS = 230

/** The selectors of the elements that each view draws for a producer's load. */
const DRAWN = { map: 'main a[aria-label^="Service"]', flow: '.flow .replica' }

type WatchedView = keyof typeof DRAWN

interface View {
  readonly partition: string
  /** A control that redraws the partitions. */
  readonly control: (page: Page, click: number) => Locator
}

const VIEWS = {
  flow: {
    partition: DRAWN.flow,
    control: (page) => page.getByRole('button', { name: 'Next partitions' }),
  },
  cluster: {
    partition: 'article.partition',
    control: (page, click) =>
      page.getByRole('button', { name: `${click % 2 ? 'Previous' : 'Next'} partitions` }),
  },
} satisfies Record<string, View>

type ViewName = keyof typeof VIEWS

/** Measures a small idle cluster, and one with 1,000 partitions that all change ten times a second. */
export async function measurePage(
  browser: Browser,
  rounds: number,
): Promise<Record<string, NamedFigures>> {
  const table: Record<string, NamedFigures> = {}
  for (const partitions of [24, 1000]) {
    await using k = await startCluster({
      brokers: 3,
      dashboard: true,
      topics: { load: { partitions } },
    })
    for (const view of ['flow', 'cluster'] as const) {
      const name = `${view} view, ${partitions} partitions`
      showProgress(name)
      await using load = partitions === 1000 ? await startLoad(k, partitions) : null
      const loadsMs: number[] = []
      for (let round = 0; round < rounds; round += 1) {
        await using page = await browser.newPage({ viewport: VIEWPORT })
        loadsMs.push(await timeLoad(page, k.dashboardUrl!, view))
      }
      await using page = await browser.newPage({ viewport: VIEWPORT })
      await timeLoad(page, k.dashboardUrl!, view)
      const clicksMs = await timeClicks(page, VIEWS[view], 2 * rounds)
      table[name] = {
        'events/s': Math.round(load?.eventsPerSecond() ?? 0),
        'usable ms': Math.round(median(loadsMs)),
        'usable ms, max': Math.round(Math.max(...loadsMs)),
        'click to paint ms': rounded(median(clicksMs)),
        'click to paint ms, max': rounded(Math.max(...clicksMs)),
        elements: await page.locator('*').count(),
      }
    }
  }
  showProgress('')
  return table
}

/**
 * Returns a function that opens a view, or no page. Its result tells whether the view has drawn the
 * load, and the sender of a sampled Produce request has reached the page.
 */
export async function viewWatcher(
  page: Page,
  view: WatchedView,
): Promise<NonNullable<Contender['watch']>> {
  await page.addInitScript(`window.hasProduce = false; window.EventSource = class extends EventSource {
    constructor(url) {
      super(url)
      this.addEventListener('message', ({ data }) => (hasProduce ||= data.includes('"produces":["load"]')))
    }
  }`)
  return async (url) => {
    await page.goto('about:blank')
    if (url === undefined) return () => Promise.resolve(true)
    await page.goto(`${url}/#${view}`)
    return () =>
      page.evaluate<boolean>(`hasProduce && document.querySelector('${DRAWN[view]}') !== null`)
  }
}

/** From the navigation until a partition has been painted, with an empty browser cache. */
async function timeLoad(page: Page, url: string, view: ViewName): Promise<number> {
  await page.addInitScript(`window.usable = null; {
    const check = () => document.querySelector('${VIEWS[view].partition}') === null
      ? requestAnimationFrame(check)
      : setTimeout(() => (usable = performance.now()))
    requestAnimationFrame(check)
  }`)
  await page.goto(`${url}/#${view}`)
  return valueOf(page, 'usable')
}

/** The time includes the input's wait for the main thread. */
async function timeClicks(page: Page, view: View, count: number): Promise<readonly number[]> {
  await page.evaluate(`window.clicks = []; addEventListener('click', ({ timeStamp }) =>
    requestAnimationFrame(() => setTimeout(() => clicks.push(performance.now() - timeStamp))))`)
  for (let click = 0; click < count; click += 1) {
    await view.control(page, click).click()
    await page.waitForTimeout(CLICK_GAP_MS)
  }
  return valueOf(page, `clicks.length === ${count} && clicks`)
}

/** Waits until an expression gives a value. `page.evaluate` alone has no timeout. */
function valueOf<T>(page: Page, expression: string): Promise<T> {
  const what = `\`${expression}\` in ${page.url()}`
  const options = { what, timeoutMs: TIMEOUT_MS, everyMs: POLL_MS, abandonsProbe: true }
  return until(options, () => page.evaluate<T | null | false>(expression))
}

/**
 * Writes to every partition, and adds synthetic elections to the event stream, because no real
 * workload sustains that many. Brokers do not sample the fixture's own client, so it has another.
 */
async function startLoad(
  k: Cluster,
  partitions: number,
): Promise<AsyncDisposable & { eventsPerSecond(): number }> {
  const producer = new Producer({ 'bootstrap.servers': k.bootstrapServers }, realPorts())
  const records = Array.from({ length: partitions }, (_, partition) => ({ partition, value: 'x' }))
  const write = (): Promise<unknown> =>
    Promise.all(records.map((record) => producer.send({ topic: 'load', ...record })))
  await write()
  const { events } = k.components
  const startMs = performance.now()
  let emitted = 0
  let writing: Promise<unknown> | null = null
  const timer = setInterval(() => {
    writing ??= write().finally(() => (writing = null))
    for (; emitted < ((performance.now() - startMs) * EVENTS_PER_SECOND) / 1000; emitted += 1) {
      const fields = { topic: 'load', partition: emitted % partitions, leader: 1, isUnclean: false }
      events.add({ atMs: 0, node: 'broker-1', kind: 'controller.leader-elected', fields })
    }
  }, TICK_MS)
  return {
    eventsPerSecond: () => (emitted * 1000) / (performance.now() - startMs),
    async [Symbol.asyncDispose]() {
      clearInterval(timer)
      await producer.close()
    },
  }
}
