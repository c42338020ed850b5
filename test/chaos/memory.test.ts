// A search runs thousands of schedules in one process.
import { expect, it } from 'vitest'
import { CACHED_RUNS, countRetainedRuns } from '../support/sandbox/retained-runs.ts'
import { RELAY, service } from '../support/simulated-service.ts'
import { CORE } from '../support/tiers/core-tests.ts'

it('frees its runs, also if the service has a combined signal and a database', CORE, async () => {
  const { cwd } = service(`const stopping = new AbortController()
    AbortSignal.any([stopping.signal]).addEventListener('abort', () => consumer.stop())
    const db = new (await import('node:sqlite')).DatabaseSync('shop.db')
    db.function('stop', () => stopping.abort())
    const statement = db.prepare('SELECT stop()')
    process.on('SIGINT', () => statement.run())
    ${RELAY}`)
  const retained = await countRetainedRuns(cwd, ['app.mjs'], { output: 'invoices' })

  expect(retained).toBeLessThanOrEqual(CACHED_RUNS)
})
