import { describe, expect, it } from 'vitest'
import { runCampaign } from '../../../../../scenarios/campaigns/campaign/campaign.ts'
import { WorkerProcess } from '../../../../../scenarios/campaigns/campaign/worker-process.ts'

const RUNNER = new URL('../../../../support/simulator/fake-seed-runner.ts', import.meta.url).href

describe('runCampaign', () => {
  it('reports a worker that exits, hangs or throws as a harness error of that seed only', async () => {
    const { outcomes } = await runCampaign({
      swarm: { profile: 'data', size: 'full' },
      seeds: [1, 902, 903, 904, 2, 901],
      createWorker: () => new WorkerProcess({ wallLimitMs: 4000, runner: RUNNER }),
      done: [],
      workers: 2,
      keepGoing: false,
      onOutcome: () => undefined,
      signal: new AbortController().signal,
    })
    expect(outcomes.map(({ verdict }) => verdict)).toEqual([
      'pass',
      'harness-error',
      'harness-error',
      'harness-error',
      'pass',
      'fail',
    ])
    const [, died, hung, threw] = outcomes
    expect(died?.reason).toMatch(/^the worker process ended with exit code 9/)
    expect(hung?.reason).toBe('the worker process did not respond within 4000 ms and was killed')
    expect(threw?.reason).toBe('no such seed')
  })
})
