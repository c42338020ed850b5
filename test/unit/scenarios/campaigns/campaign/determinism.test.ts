// The determinism check detects and explains each kind of divergence. The processes are stubs.
import { describe, expect, it } from 'vitest'
import {
  checkDeterminism,
  firstDifference,
  PLAIN,
  totalRuns,
  VARIANTS,
  type DeterminismOptions,
} from '../../../../../scenarios/campaigns/campaign/determinism.ts'
import type { Environment } from '../../../../../scenarios/campaigns/campaign/determinism.ts'

const SEEDS = [1, 2, 3, 4, 5, 6, 7]

/** Computes a run's hash from its seed, the earlier seeds in its process, and its environment. */
type HashOf = (seed: number, before: readonly number[], where: Environment) => string

async function check(hashOf: HashOf, environments: readonly Environment[] = VARIANTS) {
  const runTask: DeterminismOptions['runTask'] = async ({ seeds, rows }, where) =>
    seeds.map((seed, index) => {
      const hash = hashOf(seed, seeds.slice(0, index), where)
      const shown = rows?.fromRow === 10_000 ? ['equal', `row of ${hash}`] : ['wrong window']
      return { seed, hash, checkpoints: ['same', hash], rows: shown }
    })
  const options: DeterminismOptions = {
    swarm: { profile: 'data', size: 'full' },
    seeds: SEEDS,
    workers: 2,
    environments,
    runTask,
    onRuns: () => undefined,
    onDifference: () => undefined,
    signal: new AbortController().signal,
  }
  const result = await checkDeterminism(options)
  return { ...result, total: totalRuns(options) }
}

describe('checkDeterminism', () => {
  it('passes if every run of a seed has the same hash', async () => {
    const { differences, runs, seeds, total } = await check((seed) => `h${seed}`)
    expect({ differences, seeds }).toEqual({ differences: [], seeds: SEEDS.length })
    expect(runs).toBe(total)
  })

  it.each<readonly [string, RegExp, HashOf]>([
    [
      'in the second run of a process',
      /a second run in one process/,
      (seed, before) => `h${seed}${before.includes(seed) && before.at(-1) === seed ? 'x' : ''}`,
    ],
    [
      'after another seed',
      /a run after another seed/,
      (seed, before) => `h${seed}${before.includes(seed) && before.at(-1) !== seed ? 'x' : ''}`,
    ],
    [
      'when others came before',
      /a fresh process/,
      (seed, before) => `h${seed}${before.includes(seed + 1) && !before.includes(seed) ? 'x' : ''}`,
    ],
    [
      'in another time zone',
      /TZ=Asia\/Kolkata/,
      (seed, _, where) => `h${seed}${where.env['TZ'] === undefined ? '' : 'x'}`,
    ],
    ['without a compiler', /--jitless/, (seed, _, where) => `h${seed}${where.isSlow ? 'x' : ''}`],
  ])('finds a seed that differs %s', async (_, where, hashOf) => {
    const { differences } = await check(hashOf)
    expect(differences.length).toBeGreaterThan(0)
    for (const difference of differences) expect(difference.where).toMatch(where)
    expect(differences[0]?.explanation).toEqual([
      'the first row that differs is 10001',
      '    equal',
      expect.stringMatching(/^ {2}- row of h\d$/),
      expect.stringMatching(/^ {2}\+ row of h\dx$/),
    ])
  })

  it('reports a failed process as a difference, and continues', async () => {
    const { differences, runs, total } = await check((seed, _, where) => {
      if (where.isSlow) throw new Error('no WebAssembly\n  at line 3')
      return `h${seed}`
    })
    expect(differences).toEqual([
      {
        seed: 1,
        where: 'the process of --jitless',
        explanation: ['no WebAssembly', '  at line 3'],
      },
    ])
    expect(runs).toBe(total)
  })

  it('reports a difference that does not recur', async () => {
    let calls = 0
    const { differences } = await check(
      (seed) => {
        calls += 1
        return calls === 2 ? 'odd' : `h${seed}`
      },
      [PLAIN],
    )
    expect(differences[0]?.explanation[0]).toMatch(/did not recur/)
  })
})

describe('firstDifference', () => {
  it('reports a trace that ends early', () => {
    expect(firstDifference(['a', 'b'], ['a'], 0)).toEqual([
      'the first row that differs is 1',
      '    a',
      '  - b',
    ])
    expect(firstDifference(['a'], ['a'], 5)).toEqual(['no retained row from 5 onwards differs'])
  })
})
