import {
  appendFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { CampaignState } from '../../../../../scenarios/campaigns/campaign/campaign-state.ts'
import { attempt } from '../../../../../src/base/attempt.ts'
import { outcome } from '../../../../support/simulator/fake-seed-runner.ts'

const HEADER = { profile: 'data', size: 'full', commit: 'abc' } as const
let folder = ''

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'campaign-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

describe('CampaignState', () => {
  it('does not replace another file that has its name', () => {
    const path = join(folder, 'seeds.jsonl')
    appendFileSync(path, '{"plant":"oak"}\n')

    expect(() => CampaignState.create(folder, HEADER)).toThrow('--out would overwrite')
    expect(readFileSync(path, 'utf8')).toBe('{"plant":"oak"}\n')
  })

  it('resumes with the stored outcomes', async () => {
    const state = CampaignState.create(folder, HEADER)
    state.add(outcome(1))
    state.add(outcome(2, { verdict: 'fail', invariant: 'log-matching' }))
    const { done } = await CampaignState.resume(folder, HEADER)
    expect(done).toEqual([outcome(1), outcome(2, { verdict: 'fail', invariant: 'log-matching' })])
  })

  it('drops a partially written line, and appends after the complete ones', async () => {
    const state = CampaignState.create(folder, HEADER)
    state.add(outcome(1))
    appendFileSync(state.path, '{"seed":2,"verd')
    const resumed = await CampaignState.resume(folder, HEADER)
    expect(resumed.done.map(({ seed }) => seed)).toEqual([1])
    resumed.state.add(outcome(3))
    expect(readFileSync(state.path, 'utf8').split('\n')).toHaveLength(4)
    expect((await CampaignState.resume(folder, HEADER)).done.map(({ seed }) => seed)).toEqual([
      1, 3,
    ])
  })

  it('reads lines that are longer than its buffer', async () => {
    const state = CampaignState.create(folder, HEADER)
    const long = outcome(1, { verdict: 'fail', reason: 'ä'.repeat(1_500_000) })
    state.add(long)
    state.add(outcome(2))
    expect((await CampaignState.resume(folder, HEADER)).done).toEqual([long, outcome(2)])
    expect((await CampaignState.resume(folder, HEADER)).done).toHaveLength(2)
  })

  it('starts empty without a state file, or without --resume', async () => {
    expect((await CampaignState.resume(join(folder, 'new'), HEADER)).done).toEqual([])
    CampaignState.create(folder, HEADER).add(outcome(1))
    CampaignState.create(folder, HEADER)
    expect((await CampaignState.resume(folder, HEADER)).done).toEqual([])
  })

  // Windows cannot replace a file that is open. The close is a race, so it gets many chances.
  it.runIf(process.platform === 'linux')('closes the file before it replaces it', async () => {
    CampaignState.create(folder, HEADER)

    for (let count = 0; count < 100; count += 1) {
      await CampaignState.resume(folder, HEADER)
      const paths = readdirSync('/proc/self/fd').map((fd) =>
        attempt(() => readlinkSync(`/proc/self/fd/${fd}`)),
      )
      expect(paths.filter((path) => path?.includes(folder))).toEqual([])
    }
  })

  it('rejects the state of another profile, size or commit', async () => {
    CampaignState.create(folder, HEADER)
    await expect(CampaignState.resume(folder, { ...HEADER, commit: 'def' })).rejects.toThrow(
      /contains profile data at commit abc, not profile data at commit def/,
    )
    await expect(CampaignState.resume(folder, { ...HEADER, profile: 'all' })).rejects.toThrow(
      /not profile all at/,
    )
    await expect(CampaignState.resume(folder, { ...HEADER, size: 'small' })).rejects.toThrow(
      /contains profile data at commit abc, not profile data \(small\) at commit abc/,
    )
  })
})
