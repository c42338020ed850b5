import { expect, it, vi } from 'vitest'
import {
  ZombieFencer,
  type ZombieFencerOptions,
} from '../../../../../connect/herder/distributed/zombie-fencer.ts'

it('fences a new generation of tasks although the round of the previous one is going to fail', async () => {
  let state = {
    isFencingPending: true,
    taskGeneration: 1,
    taskCountRecord: 2,
    taskConfigs: [{}, {}],
  }
  const fenced = Promise.withResolvers<void>()
  const fenceZombies = vi.fn(() => fenced.promise)
  const putTaskCountRecord = vi.fn()
  const loop = {
    queue: { add: (job: () => Promise<void>) => job() },
    refresh: () => Promise.resolve(true),
  }
  const fencer = new ZombieFencer({
    configs: { state: () => ({ connectors: new Map([['source', state]]) }) },
    worker: { fenceZombies },
    writes: { requireLeader: vi.fn(), putTaskCountRecord },
    loop: () => loop,
    isSource: () => true,
  } as unknown as ZombieFencerOptions)

  const first = fencer.fence('source')
  await vi.waitUntil(() => fenceZombies.mock.calls.length === 1, { interval: 1 })
  state = { ...state, taskGeneration: 2, taskConfigs: [{}, {}, {}] }
  const outcomes = Promise.allSettled([first, fencer.fence('source')])
  // The second call only awaits settled promises before it starts or joins a round.
  await new Promise(setImmediate)
  fenced.resolve()
  expect((await outcomes).map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
  expect(putTaskCountRecord.mock.calls).toEqual([['source', 3]])
})
