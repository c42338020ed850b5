import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Distribution } from '../../fixture/launch/index.ts'
import { startWorker } from '../support/measured-worker.ts'
import { runRounds } from '../support/pairs.ts'
import { residentMib } from '../support/process-figures.ts'

const IDLE_MS = 1000

export interface Start {
  readonly readyMs: number
  readonly idleMib: number
}

/** Returns the starts of each distribution. One more pair runs first, and fills the caches. */
export async function compareStarts(
  distributions: readonly Distribution[],
  bootstrapServers: string,
  directory: string,
  pairs: number,
): Promise<readonly (readonly Start[])[]> {
  const starts = await runRounds(distributions, pairs + 1, async (distribution, round) => {
    const group = `start-${round}-${distributions.indexOf(distribution)}`
    const started = await startWorker(distribution, join(directory, group), bootstrapServers, group)
    await using worker = started.worker
    await pause(IDLE_MS)
    return { readyMs: started.readyMs, idleMib: residentMib(worker.pid) }
  })
  return starts.map((own) => own.slice(1))
}
