import type { Page } from 'playwright-core'
import { WORKER_SCRIPT_ID } from '../../dashboard/model/page-data.ts'
import type { ScenarioState } from '../../teaching/model/playground.ts'

/** Runs in the page. It has its own worker, so that nothing is drawn. */
const PLAY = `async (name, seed) => {
  const packed = atob(document.getElementById('${WORKER_SCRIPT_ID}').textContent)
  const { body } = new Response(Uint8Array.from(packed, (character) => character.charCodeAt(0)))
  const script = await new Response(body.pipeThrough(new DecompressionStream('gzip'))).text()
  const worker = new Worker(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })))
  const call = (method, ...args) => new Promise((resolve, reject) => {
    worker.onerror = ({ message }) => reject(new Error(message))
    worker.onmessage = ({ data }) => 'error' in data ? reject(new Error(data.error)) : resolve(data.result)
    worker.postMessage({ id: 0, method, args })
  })
  try {
    let update = await call('start', { kind: 'scenario', name }, seed)
    while (!update.activity?.scenario.outcome) {
      if (update.error !== null) throw new Error(update.error)
      update = await call('advance', 10000)
    }
    return update.activity.scenario
  } finally {
    worker.terminate()
  }
}`

export interface PageRun {
  readonly verdict: string | undefined
  readonly traceHash: string | undefined
  /** How the run differs from `kafkette scenario`. */
  readonly notes: readonly string[]
}

/** Plays a scenario to its verdict with the worker script of an open playground. */
export async function playScenario(page: Page, name: string, seed: number): Promise<PageRun> {
  const call = `(${PLAY})(${JSON.stringify(name)}, ${seed})`
  const { outcome, notes } = await page.evaluate<ScenarioState>(call)
  return { verdict: outcome?.verdict, traceHash: outcome?.traceHash, notes }
}
