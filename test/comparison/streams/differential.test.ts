// Feeds seeded random input through each topology in Java's TopologyTestDriver and in ours, and
// compares every record that they write. Digests of Java's results for the default seed are recorded,
// and Java runs again to explain a difference. For a longer campaign, which always runs Java:
//
//   STREAMS_SEEDS=100 STREAMS_FIRST_SEED=2 npm run compare:streams -- -t differential
// @module-tag core
import { beforeAll, describe, expect, it } from 'vitest'
import { removeDirectory } from '../../../src/real/data-directory.ts'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { digest, Recording, type Responses } from '../../../tools/recording.ts'
import { CASES } from './cases.ts'
import { drive, firstDifference } from './drive.ts'
import { integerVariable } from './integer-variable.ts'
import { JavaRunner, stateDirectory } from './java-runner.ts'
import { randomRun } from './random-run.ts'
import { topologyFromSpec } from './topology-from-spec.ts'
import {
  NAMINGS,
  type ProducedTopics,
  type Run,
  type StreamSpec,
  type TopologySpec,
} from './topology-spec.ts'

const FIRST_SEED = integerVariable('STREAMS_FIRST_SEED', 1)
const SEEDS = integerVariable('STREAMS_SEEDS', 1)
/** Rules out a run that matches only because it produces next to nothing. */
const MIN_RESULTS_PER_SEED = 5

interface Digests {
  readonly descriptions: string
  readonly topics: string
}

let runner: JavaRunner | undefined
let recorded: Responses<Digests> = {}
let stateDir: string

async function java(): Promise<JavaRunner> {
  return (runner ??= new JavaRunner(await ApacheKafka.find(), 'off'))
}

function specsOf(topology: StreamSpec): readonly TopologySpec[] {
  return NAMINGS.map((naming) => ({ topology, naming, tickMs: 1 }))
}

async function describeWithJava(topology: StreamSpec): Promise<readonly string[]> {
  const descriptions: string[] = []
  for (const spec of specsOf(topology)) descriptions.push(await (await java()).describe(spec))
  return descriptions
}

function replayFirstSeed(): Promise<Responses<Digests>> {
  const runs = CASES.map(([name, topology]) => [name, randomRun(name, topology, 1)] as const)
  const recording = new Recording<Digests>({
    name: 'streams',
    command: 'npm run compare:streams',
    sources: ['test/comparison/streams/{TopologyRunner.java,java-runner.ts}'],
    cases: runs.map(([name, run]) => [name, run, specsOf(run.topology)]),
  })
  return recording.replay(async () => {
    const digests: Record<string, Digests> = {}
    for (const [name, run] of runs) {
      const descriptions = digest(await describeWithJava(run.topology))
      digests[name] = { descriptions, topics: digest(await (await java()).drive(run)) }
    }
    return digests
  })
}

/** Compares the run in memory and on LMDB, and returns its number of results. */
async function compareRun(run: Run, seed: number, recordedDigest?: string): Promise<number> {
  const { topology: _topology, steps: _steps, ...settings } = run
  let expected: ProducedTopics | undefined
  let actual: ProducedTopics = {}
  for (const directory of [undefined, stateDir]) {
    const label = `Seed ${seed} ${directory === undefined ? 'in memory' : 'on LMDB'} with ${JSON.stringify(settings)}`
    try {
      actual = drive(run, directory)
      if (digest(actual) === recordedDigest) continue
      expected ??= await (await java()).drive(run)
      const difference = firstDifference(run, expected, actual)
      if (difference !== null) throw new Error(difference)
      if (recordedDigest !== undefined) throw new Error('Java no longer matches its recording')
    } catch (error) {
      if (error instanceof Error) error.message = `${label}: ${error.message}`
      throw error
    }
  }
  return actual['out']?.filter(([, , value]) => value !== null).length ?? 0
}

describe('differential test', { timeout: 120_000 + SEEDS * 5000 }, () => {
  beforeAll(async () => {
    await using stack = new AsyncDisposableStack()
    stack.defer(() => runner?.[Symbol.asyncDispose]())
    stateDir = stack.adopt(stateDirectory(), removeDirectory)
    if (FIRST_SEED === 1 && SEEDS === 1) recorded = await replayFirstSeed()
    const owned = stack.move()
    return () => owned.disposeAsync()
  })

  it.for(CASES)('%s', async ([name, topology]) => {
    const descriptions = specsOf(topology).map((spec) =>
      topologyFromSpec(spec).describe().toString(),
    )
    const isAsRecorded = digest(descriptions) === recorded[name]?.descriptions
    expect(descriptions).toEqual(isAsRecorded ? descriptions : await describeWithJava(topology))
    let results = 0
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1) {
      results += await compareRun(randomRun(name, topology, seed), seed, recorded[name]?.topics)
    }
    expect(results).toBeGreaterThanOrEqual(MIN_RESULTS_PER_SEED * SEEDS)
  })
})
