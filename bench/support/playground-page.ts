import { setTimeout as sleep } from 'node:timers/promises'
import type { Browser, CDPSession, Page } from 'playwright-core'
import { median, rounded, type NamedFigures } from './figures.ts'
import { showProgress } from './progress.ts'

const VIEWPORT = { width: 1366, height: 768 }
const WARM_UP_MS = 3000
const MEMORY_SAMPLES = 10
const MIB = 2 ** 20

type Table = Record<string, NamedFigures>

interface HeapUsage {
  readonly usedSize: number
  /** The bytes of array buffers, which hold the simulated disks. */
  readonly backingStorageSize: number
}

/** Sends a command of the DevTools protocol. */
type Send = (method: 'HeapProfiler.collectGarbage' | 'Runtime.getHeapUsage') => Promise<unknown>

/** From the navigation until the prepared cluster has been painted, with empty browser caches. */
export async function measureStart(browser: Browser, url: string, rounds: number): Promise<Table> {
  const table: Table = {}
  for (const [name, fragment] of Object.entries({ 'first visit': '', sandbox: '#flow?sandbox' })) {
    const timesMs: number[] = []
    for (let round = 0; round < rounds; round += 1) {
      await using page = await browser.newPage({ viewport: VIEWPORT })
      await page.addInitScript(`window.running = new Promise((resolve) => {
        const status = () => document.querySelector('header [role=status]')?.textContent
        const check = () => /Running|Waiting/.test(status()) && document.querySelector('.replica')
          ? setTimeout(() => resolve(performance.now()))
          : requestAnimationFrame(check)
        requestAnimationFrame(check)
      })`)
      await page.goto(url + fragment)
      timesMs.push(await page.evaluate<number>('window.running'))
    }
    table[name] = {
      'running after ms': Math.round(median(timesMs)),
      'running after ms, max': Math.round(Math.max(...timesMs)),
    }
  }
  return table
}

/** A frame counts only if the playhead has moved and the picture has changed since the last one. */
export async function measureFrames(
  browser: Browser,
  url: string,
  seconds: number,
): Promise<Table> {
  await using page = await openSandbox(browser, url)
  const before = await readProgress(page)
  const { gapsMs, frames } = await page.evaluate<{
    gapsMs: number[]
    frames: number
  }>(`(async () => {
    const slider = document.querySelector('.scrubber input')
    let hasChanged = false
    new MutationObserver(() => (hasChanged = true)).observe(document.querySelector('.canvas'), {
      subtree: true, childList: true, attributes: true, characterData: true,
    })
    const [gapsMs, startMs] = [[], await new Promise(requestAnimationFrame)]
    let [frames, lastMs, playhead] = [0, startMs, slider.value]
    for (let nowMs = startMs; nowMs < startMs + ${seconds * 1000}; frames += 1) {
      nowMs = await new Promise(requestAnimationFrame)
      if (!hasChanged || slider.value === playhead) continue
      gapsMs.push(nowMs - lastMs)
      ;[hasChanged, lastMs, playhead] = [false, nowMs, slider.value]
    }
    return { gapsMs, frames }
  })()`)
  const sorted = gapsMs.toSorted((a, b) => a - b)
  return {
    sandbox: {
      'frames/s that advanced': rounded(gapsMs.length / seconds),
      'animation frames/s': rounded(frames / seconds),
      'gap ms, p99': rounded(sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN),
      ...ratesBetween(before, await readProgress(page)),
    },
  }
}

/** Each row is measured after a garbage collection. The rates are those since the previous row. */
export async function measureMemory(
  browser: Browser,
  url: string,
  minutes: number,
): Promise<Table> {
  await using page = await openSandbox(browser, url)
  const session = await page.context().newCDPSession(page)
  const sendToWorker = await attachToWorker(session)
  const table: Table = {}
  const startMs = performance.now()
  let before = await readProgress(page)
  for (let sample = 1; sample <= MEMORY_SAMPLES; sample += 1) {
    const minute = (minutes * sample) / MEMORY_SAMPLES
    showProgress(`Playing until minute ${minute} of ${minutes}`)
    await sleep(Math.max(0, startMs + minute * 60_000 - performance.now()))
    const progress = await readProgress(page)
    table[`minute ${minute}`] = {
      'page MiB': await settledMiB((method) => session.send(method)),
      'worker MiB': await settledMiB(sendToWorker),
      'DOM nodes': (await session.send('Memory.getDOMCounters')).nodes,
      ...ratesBetween(before, progress),
    }
    before = progress
  }
  showProgress('')
  return table
}

/** The sandbox has three brokers, a consumer, and a producer that is set to 20 records per second. */
async function openSandbox(browser: Browser, url: string): Promise<Page> {
  const page = await browser.newPage({ viewport: VIEWPORT })
  await page.goto(`${url}#flow?sandbox`)
  await page.locator('header').getByText('Running').waitFor()
  await page.getByRole('button', { name: 'More actions for producer-1' }).click()
  await page.getByRole('group', { name: 'Records per second' }).getByText('20').click()
  await page.keyboard.press('Escape')
  await sleep(WARM_UP_MS)
  return page
}

type Progress = Readonly<Record<'realMs' | 'simulatedMs' | 'acknowledged', number>>

function readProgress(page: Page): Promise<Progress> {
  return page.evaluate<Progress>(`({
    realMs: performance.now(),
    simulatedMs: document.querySelector('.scrubber input').valueAsNumber,
    acknowledged: Number(document.querySelector('.counter dd').textContent.replaceAll(',', '')),
  })`)
}

/** These show whether the cluster kept up with real time. */
function ratesBetween(before: Progress, after: Progress): NamedFigures {
  const realMs = after.realMs - before.realMs
  return {
    'simulated / real time': rounded((after.simulatedMs - before.simulatedMs) / realMs),
    'records/s': rounded(((after.acknowledged - before.acknowledged) * 1000) / realMs),
  }
}

async function settledMiB(send: Send): Promise<number> {
  await send('HeapProfiler.collectGarbage')
  const { usedSize, backingStorageSize } = (await send('Runtime.getHeapUsage')) as HeapUsage
  return rounded((usedSize + backingStorageSize) / MIB)
}

/** Playwright has no session for a worker, so the commands are passed through the page's. */
async function attachToWorker(session: CDPSession): Promise<Send> {
  const { targetInfos } = await session.send('Target.getTargets')
  const worker = targetInfos.find(({ type }) => type === 'worker')
  if (worker === undefined) throw new Error('The page has no worker')
  const { sessionId } = await session.send('Target.attachToTarget', { targetId: worker.targetId })
  let id = 0
  return async (method) => {
    const reply = new Promise<string>((resolve) => {
      session.once('Target.receivedMessageFromTarget', ({ message }) => resolve(message))
    })
    const message = JSON.stringify({ id: (id += 1), method })
    await session.send('Target.sendMessageToTarget', { sessionId, message })
    const { result } = JSON.parse(await reply) as { readonly result?: unknown }
    if (result === undefined) throw new Error(`The worker did not run ${method}: ${await reply}`)
    return result
  }
}
