// Feeds seeded random input through each topology in Java's TopologyTestDriver and in ours, and
// compares every record that they write. Skipped without Java and Maven. For a longer campaign:
//
//   STREAMS_SEEDS=100 STREAMS_FIRST_SEED=2 npm run compare:streams -- -t differential
import { beforeAll, describe, expect, it } from 'vitest'
import { removeDirectory } from '../../../src/real/data-directory.ts'
import { findKafka } from '../find-kafka.ts'
import { CASES } from './cases.ts'
import { drive, firstDifference } from './drive.ts'
import { integerVariable } from './integer-variable.ts'
import { JavaRunner, stateDirectory } from './java-runner.ts'
import { randomRun } from './random-run.ts'
import { topologyFromSpec } from './topology-from-spec.ts'
import { NAMINGS } from './topology-spec.ts'

const FIRST_SEED = integerVariable('STREAMS_FIRST_SEED', 1)
const SEEDS = integerVariable('STREAMS_SEEDS', 1)
/** Rules out a run that matches only because it produces next to nothing. */
const MIN_RESULTS_PER_SEED = 5

const kafka = await findKafka()
let java: JavaRunner
let stateDir: string

describe.skipIf(kafka === null)('differential test', { timeout: 120_000 + SEEDS * 5000 }, () => {
  beforeAll(() => {
    java = new JavaRunner(kafka!, 'off')
    stateDir = stateDirectory()
    return async () => {
      await java[Symbol.asyncDispose]()
      removeDirectory(stateDir)
    }
  })

  it.for(CASES)('%s', async ([name, topology]) => {
    for (const naming of NAMINGS) {
      const spec = { topology, naming, tickMs: 1 }
      expect(topologyFromSpec(spec).describe().toString()).toBe(await java.describe(spec))
    }
    let results = 0
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1) {
      const run = randomRun(name, topology, seed)
      const { topology: _topology, steps: _steps, ...settings } = run
      const expected = await java.drive(run)
      for (const directory of [undefined, stateDir]) {
        const label = `Seed ${seed} ${directory === undefined ? 'in memory' : 'on LMDB'} with ${JSON.stringify(settings)}`
        try {
          const difference = firstDifference(run, expected, drive(run, directory))
          if (difference !== null) throw new Error(difference)
        } catch (error) {
          if (error instanceof Error) error.message = `${label}: ${error.message}`
          throw error
        }
      }
      results += expected['out']?.filter(([, , value]) => value !== null).length ?? 0
    }
    expect(results).toBeGreaterThanOrEqual(MIN_RESULTS_PER_SEED * SEEDS)
  })
})
