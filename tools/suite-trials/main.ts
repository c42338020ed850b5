// Shuffles the suite of examples/order-service, makes one test fail or time out, and checks that no
// other test fails. It uses the build, and the client that KAFKA_CLIENT names.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { buildConfluentClient } from '../../fixture/launch/confluent-client.ts'
import { ROOT } from '../build/manifest.ts'

interface Outcome {
  readonly title: string
  readonly status: string
}

interface Report {
  readonly testResults: readonly { readonly assertionResults: readonly Outcome[] }[]
}

const { values } = parseArgs({
  options: { first: { type: 'string', default: '1' }, count: { type: 'string', default: '100' } },
})
const directory = temporaryDirectory()
const project = join(directory, 'order-service')
try {
  await createProject()
  process.exitCode = (await runTrials(Number(values.first), Number(values.count))) ? 0 : 1
} finally {
  removeDirectory(directory)
}

async function createProject(): Promise<void> {
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'))
  cpSync(join(ROOT, 'examples/order-service'), project, { recursive: true })
  cpSync(join(import.meta.dirname, 'fail-one-test.mjs'), join(project, 'fail-one-test.mjs'))
  for (const name of ['dist', 'package.json']) {
    cpSync(join(ROOT, name), join(project, 'node_modules/kafkette', name), { recursive: true })
  }

  if (process.env['KAFKA_CLIENT'] === 'confluent') {
    const link = join(project, 'node_modules/@confluentinc/kafka-javascript')
    mkdirSync(dirname(link))
    symlinkSync(await buildConfluentClient(dirname(process.execPath)), link)
  }

  const test = { testTimeout: 5000, setupFiles: ['./fail-one-test.mjs'] }
  writeFileSync(join(project, 'vitest.config.mjs'), `export default ${JSON.stringify({ test })}`)
}

/** Consecutive seeds choose each test in turn. */
async function runTrials(first: number, count: number): Promise<boolean> {
  const tests = (await runSuite(0, '')).toSorted((a, b) => a.title.localeCompare(b.title))
  if (tests.some(({ status }) => status !== 'passed')) throw new Error('The suite does not pass')

  let rightCount = 0
  for (let seed = first; seed < first + count; seed += 1) {
    const victim = tests[seed % tests.length]?.title ?? ''
    const outcomes = await runSuite(seed, victim)
    const failed = outcomes.filter(({ status }) => status !== 'passed').map(({ title }) => title)

    const isRight = outcomes.length === tests.length && failed.join('\n') === victim
    if (isRight) rightCount += 1
    else
      console.log(`seed ${seed}: expected only "${victim}" to fail, not ${JSON.stringify(failed)}`)
  }

  console.log(`Exactly the chosen test failed in ${rightCount} of ${count} trials`)
  return rightCount === count
}

async function runSuite(seed: number, victim: string): Promise<readonly Outcome[]> {
  const output = join(directory, `report-${seed}.json`)
  const vitest = [process.execPath, join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run'] as const
  const flags = ['--sequence.shuffle', `--sequence.seed=${seed}`, '--reporter=json']
  const env = { ...process.env, TRIAL_SEED: String(seed), TRIAL_VICTIM: victim }

  await using run = new LaunchedProcess([...vitest, ...flags, `--outputFile=${output}`], {
    cwd: project,
    env,
  })
  await run.exited

  const { testResults } = JSON.parse(readFileSync(output, 'utf8')) as Report
  return testResults.flatMap(({ assertionResults }) => assertionResults)
}
