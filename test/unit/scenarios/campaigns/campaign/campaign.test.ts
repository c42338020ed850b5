// Every seed gets an outcome, however its worker behaves. The workers are stubs.
import { describe, expect, it } from 'vitest'
import {
  MAX_FAILURES,
  runCampaign,
  type CampaignOptions,
} from '../../../../../scenarios/campaigns/campaign/campaign.ts'
import { type SeedWorker } from '../../../../../scenarios/campaigns/campaign/worker-process.ts'
import { outcome, runSeed } from '../../../../support/simulator/fake-seed-runner.ts'

function options(given: Partial<CampaignOptions>): CampaignOptions {
  return {
    swarm: { profile: 'data', size: 'full' },
    seeds: [1, 2, 3],
    done: [],
    workers: 2,
    keepGoing: false,
    createWorker: () => ({ run: (seed) => runSeed({ seed }), close: () => undefined }),
    onOutcome: () => undefined,
    signal: new AbortController().signal,
    ...given,
  }
}

describe('runCampaign', () => {
  it('returns the outcomes in seed order, whichever finishes first', async () => {
    const seeds = [905, 1, 2, 3]
    const observed: number[] = []
    const result = await runCampaign(
      options({ seeds, onOutcome: ({ seed }) => void observed.push(seed) }),
    )
    expect(result.outcomes.map(({ seed }) => seed)).toEqual(seeds)
    expect(observed).toEqual([1, 2, 3, 905])
    expect(result).toMatchObject({ ending: 'complete', ranNow: 4 })
  })

  it('skips finished seeds and keeps their outcomes', async () => {
    const done = [outcome(2, { traceHash: 'from before' })]
    const result = await runCampaign(options({ done }))
    expect(result.outcomes.map(({ traceHash }) => traceHash)).toEqual([
      'hash of 1',
      'from before',
      'hash of 3',
    ])
    expect(result.ranNow).toBe(2)
  })

  it('replaces a worker that exits, and loses no other seed', async () => {
    let made = 0
    const createWorker = (): SeedWorker => {
      made += 1
      return {
        run: async (seed) => {
          if (seed === 2) throw new Error('the worker died')
          return outcome(seed)
        },
        close: () => undefined,
      }
    }
    const { outcomes } = await runCampaign(options({ createWorker, workers: 1 }))
    expect(outcomes.map(({ verdict }) => verdict)).toEqual(['pass', 'harness-error', 'pass'])
    expect(outcomes[1]?.reason).toBe('the worker died')
    expect(made).toBe(2)
  })

  it('stops after many failures unless keepGoing is set', async () => {
    const seeds = Array.from({ length: 3 * MAX_FAILURES }, (_, index) => index)
    const createWorker = (): SeedWorker => ({
      run: async (seed) => outcome(seed, { verdict: 'stuck' }),
      close: () => undefined,
    })
    const ended = await runCampaign(options({ seeds, createWorker, workers: 1 }))
    expect(ended.ending).toBe('too-many-failures')
    expect(ended.outcomes).toHaveLength(MAX_FAILURES)
    const all = await runCampaign(options({ seeds, createWorker, keepGoing: true }))
    expect(all.ending).toBe('complete')
  })

  it('abandons running seeds when it is aborted, and reports the finished ones', async () => {
    const interrupt = new AbortController()
    const result = await runCampaign(
      options({
        seeds: [1, 903, 3],
        workers: 1,
        signal: interrupt.signal,
        createWorker: () => {
          const end = Promise.withResolvers<never>()
          return {
            run: (seed) => {
              if (seed !== 903) return runSeed({ seed })
              interrupt.abort()
              return end.promise
            },
            close: () => end.reject(new Error('closed')),
          }
        },
      }),
    )
    expect(result.ending).toBe('interrupted')
    expect(result.outcomes.map(({ seed }) => seed)).toEqual([1])
  })
})
