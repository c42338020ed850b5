import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, it } from 'vitest'
import { MUTANTS } from '../../scenarios/campaigns/mutants/mutants.ts'
import { ROOT } from '../../tools/build/manifest.ts'
import { CORE } from '../support/tiers/core-tests.ts'
import { runChaosExample } from './support/chaos-example.ts'
import { UserProject } from './support/user-project.ts'

describe.concurrent('the installed package', () => {
  // languages.test.ts runs the Python example. tools/chaos-examples.ts runs the full schedules.
  it.for([
    ['commit-before-processing', 'at-least-once', 'app-kill', 'commit-before-processing'],
    ['unawaited-send', 'at-least-once', 'app-kill', /unawaited-send|commit-before-processing/],
    ['acks-1', 'at-least-once', 'leader-loss', 'weak-acks'],
    ['offsets-outside-transaction', 'exactly-once', 'app-kill', 'offsets-outside-transaction'],
    ['read-uncommitted', 'exactly-once', 'aborted-input', 'read-uncommitted'],
  ] as const)(
    'finds the bug in examples/chaos/%s',
    async ([name, guarantee, faults, cause], { expect }) => {
      const found = await runChaosExample(
        name,
        `--expect ${guarantee} --faults ${faults}`,
        'node %.mjs',
      )
      expect(found).toEqual({ buggy: expect.stringMatching(cause), fixed: 'pass' })
    },
  )

  it('finds the bug in examples/chaos/dual-write', async ({ expect }) => {
    const flags = `--workload-http 'http://127.0.0.1:{port}/orders' --output orders --faults fatal-error \
      --sink-sql 'SELECT id FROM orders' --database sqlite:orders.db`
    const found = await runChaosExample('dual-write', flags, 'node %.mjs', '')

    expect(found).toEqual({ buggy: 'dual-write', fixed: 'pass' })
  })
})

it('runs the built-in scenarios in the simulator and on processes', async ({ expect }) => {
  const project = await UserProject.shared()
  expect(await project.run('kafkette scenario --list')).toMatch(/^ +zombie-leader +sim real kafka/m)
  expect(await project.run('kafkette scenario failover')).toMatch(/^verdict: pass$/m)
  // This starts the copier program. So few records can be copied before the first kill, which fails.
  const transfer = 'kafkette scenario exactly-once-transfer --mode real --records 200 || true'
  expect(await project.run(transfer)).toMatch(/^ +ok +nothing was lost: 0 of 200 are missing$/m)
  // This scenario also loads kafkajs into the simulator.
  const args = 'scenario kafkajs-in-the-box --mode sim --seed 2 --json'
  const [installed, source] = await Promise.all(
    [`kafkette ${args}`, `'${process.execPath}' '${ROOT}/cli/main.ts' ${args}`].map((script) =>
      project.run(`${script} 2>/dev/null`),
    ),
  )
  const { traceHash } = JSON.parse(source!) as { traceHash: string }
  expect(JSON.parse(installed!)).toMatchObject({ verdict: 'pass', seed: 2, traceHash })
})

it('runs a copy of the failover scenario', CORE, async ({ expect }) => {
  const project = await UserProject.shared()
  const source = readFileSync(
    join(ROOT, 'scenarios/catalogue/replication/failover.scenario.ts'),
    'utf8',
  )
  project.write(
    'my.scenario.ts',
    source.replaceAll("'../../chaos/index.ts'", "'kafkette/scenario'"),
  )
  expect(await project.run('kafkette scenario ./my.scenario.ts')).toMatch(/^verdict: pass$/m)
})

it('has no mutants, and says so when a negative control needs one', CORE, async ({ expect }) => {
  const project = await UserProject.shared()
  const dist = join(project.path, 'node_modules/kafkette/dist')
  const code = globSync('**/*.{js,cjs}', { cwd: dist })
    .map((file) => readFileSync(join(dist, file), 'utf8'))
    .join('')
  expect(code.includes('kafkajs-in-the-box')).toBe(true)
  expect(MUTANTS.filter(({ says }) => code.includes(says))).toEqual([])
  const output = await project.run('kafkette scenario stale-hw --twins', 2)
  expect(output).toContain('its mutant is available only in a clone')
})
