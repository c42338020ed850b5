// Tests the scenario runner's command line: listing, typos, simulated runs, exit codes and negative
// controls. It uses short scenarios; `npm run test:catalogue` runs all of them.
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import type { PlanReport } from '../../../scenarios/catalogue/lib/plan-run.ts'
import { SCENARIOS } from '../../../scenarios/catalogue/catalogue.ts'
import { runKafkette, type CommandResult } from '../../support/process/command-run.ts'

const RUN = fileURLToPath(new URL('../../../tools/run-command.ts', import.meta.url))
const LIMIT_MS = 120_000

/** Piped output must be plain text even in CI. */
const CI_ENV = { ...process.env, CI: 'true', FORCE_COLOR: undefined }

function scenario(
  parameters: readonly string[],
  env: NodeJS.ProcessEnv = CI_ENV,
): Promise<CommandResult> {
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [RUN, 'scenario', ...parameters],
      { timeout: LIMIT_MS, env, maxBuffer: 64 * 1024 * 1024 },
      (error, stdout, stderr) => {
        resolve({
          code: typeof error?.code === 'number' ? error.code : error === null ? 0 : -1,
          stdout,
          stderr,
        })
      },
    )
  })
}

describe('npm run scenario', () => {
  it('lists all scenarios by section, with their modes', async () => {
    const { code, stdout } = await scenario([])
    expect(code).toBe(0)
    expect(stdout).toMatch(/^A\. Replication and failover\n/)
    for (const { name, modes, summary } of SCENARIOS) {
      const line = stdout.split('\n').find((each) => each.trim().startsWith(`${name} `))
      expect(line).toContain(modes.join(' '))
      expect(line).toContain(summary)
    }
  })

  it('lists them as data', async () => {
    const { stdout } = await runKafkette('scenario', '--list', '--json')
    const rows = JSON.parse(stdout) as { name: string; section: string; modes: string[] }[]
    expect(rows.map(({ name }) => name).sort()).toEqual(SCENARIOS.map(({ name }) => name).sort())
    expect(rows.find(({ name }) => name === 'zombie-leader')).toMatchObject({
      section: 'A',
      number: 7,
      modes: ['sim', 'real', 'kafka'],
    })
  })

  it.each([
    [['zombie-leadr'], 'unknown scenario "zombie-leadr" (did you mean "zombie-leader"?)'],
    [['zombie'], 'unknown scenario "zombie" (did you mean "zombie-leader"?)'],
    [['failover', '--mode', 'sm'], 'unknown mode "sm" (did you mean "sim"?)'],
    [['failover', '--sed', '1'], "unknown option '--sed'\n(Did you mean --seed?)"],
    [['failover', '--seed', 'x'], '--seed must be a non-negative integer, not "x"'],
    [
      ['failover', '--seeds', '9..1'],
      '--seeds must be an ascending range such as 1..500, not "9..1"',
    ],
    [
      ['failover', '--mode', 'sim', '--bootstrap-server', 'a:1'],
      '--bootstrap-server requires --mode kafka',
    ],
  ])('rejects %j with exit code 2 and a hint', async (parameters, message) => {
    const { code, stderr, stdout } = await runKafkette('scenario', ...parameters)
    expect(stderr).toContain(message)
    expect(stdout).toBe('')
    expect(code).toBe(2)
  })

  it('says in one line that Java is missing', async () => {
    const env = { ...process.env, PATH: '/nonexistent', JAVA_HOME: '' }
    const { code, stderr } = await scenario(['zombie-leader', '--mode', 'kafka', '--json'], env)
    expect(code).toBe(2)
    expect(stderr.trim().split('\n')).toEqual([
      expect.stringMatching(
        /^kafkette: Apache Kafka requires Java 17 .* Install .* --bootstrap-server /,
      ),
    ])
  })

  it('says in one line that Maven is missing', { timeout: LIMIT_MS }, async () => {
    const directory = mkdtempSync(join(tmpdir(), 'kafkette-java-'))
    mkdirSync(join(directory, 'bin'))
    const java = join(directory, 'bin', 'java')
    writeFileSync(java, '#!/bin/sh\necho \'openjdk version "17.0.1"\' >&2\n', { mode: 0o755 })
    const env = {
      ...process.env,
      PATH: '/nonexistent',
      JAVA_HOME: directory,
      XDG_CACHE_HOME: directory,
    }
    const { code, stderr } = await scenario(['zombie-leader', '--mode', 'kafka', '--json'], env)
    rmSync(directory, { recursive: true })
    expect(code).toBe(2)
    expect(stderr.trim().split('\n')).toEqual([
      expect.stringMatching(/^kafkette: Maven is required .* Install /),
    ])
  })
})

describe('a scenario in simulation', () => {
  it('ends with exit code 0 and its data on one line', { timeout: LIMIT_MS }, async () => {
    const { code, stdout } = await scenario(['power-cut-all', '--mode', 'sim', '--json'])
    expect(stdout.trim().split('\n')).toHaveLength(1)
    expect(JSON.parse(stdout)).toMatchObject({
      scenario: 'power-cut-all',
      verdict: 'pass',
      broken: null,
    })
    expect(code).toBe(0)
  })

  it(
    'prints a timeline that ends with trace and verdict, and writes it',
    { timeout: LIMIT_MS },
    async () => {
      const out = mkdtempSync(join(tmpdir(), 'kafkette-out-'))
      const { stdout } = await scenario([
        'zombie-leader',
        '--mode',
        'sim',
        '--seed',
        '4',
        '--out',
        out,
      ])
      const lines = stdout.trimEnd().split('\n')
      expect(lines[0]).toBe('Scenario zombie-leader (mode sim, seed 4)')
      expect(lines[1]).toMatch(/event +leader +ISR +HW +epoch/)
      expect(stdout).toMatch(/Fault pause: b\d \[leader\(t-0\)\] was paused/)
      expect(stdout).toMatch(/Broker \d leads t-0 in epoch 1/)
      expect(lines.at(-2)).toMatch(/^trace: [0-9a-f]{64}$/)
      expect(lines.at(-1)).toBe('verdict: pass')
      expect(lines.length).toBeLessThan(40)
      expect(JSON.parse(readFileSync(join(out, 'verdict.json'), 'utf8'))).toMatchObject({
        verdict: 'pass',
      })
      expect(readFileSync(join(out, 'story.md'), 'utf8')).toContain('| time (s) | event | leader |')
      const [first = ''] = readFileSync(join(out, 'history.jsonl'), 'utf8').split('\n')
      expect(JSON.parse(first)).toMatchObject({ index: 0, kind: expect.any(String) as string })
      rmSync(out, { recursive: true })
    },
  )

  it('runs many seeds with moved fault times', { timeout: LIMIT_MS }, async () => {
    const { code, stdout } = await runKafkette(
      'scenario',
      'follower-fetch',
      '--mode',
      'sim',
      '--seeds',
      '1..2',
      '--json',
    )
    expect(JSON.parse(stdout)).toMatchObject({ runs: 2, failed: 0, verdict: 'pass' })
    expect(code).toBe(0)
  })

  it('runs a negative control, which fails as expected', { timeout: LIMIT_MS }, async () => {
    const { code, stdout } = await scenario(['zombie-leader', '--mode', 'sim', '--twins'])
    expect(stdout).toMatch(/^ok {3}Negative control "acks=1", seed \d+\n/)
    expect(stdout).toMatch(/Observed as expected: acknowledged records are lost \(\d+: /)
    expect(code).toBe(0)
  })
})

it.for([
  [['follower-fetch', '--mode', 'sim'], ['seed 1']],
  [['follower-fetch', '--mode', 'sim', '--negative-controls'], ['negative control no selector']],
  [['revoked-acl', '--seed', '4294967299'], ['seed 4294967299']],
  [
    ['expired-token', '--seeds', '7..8'],
    ['seed 7', 'seed 8'],
  ],
])('writes JUnit XML for %j', { timeout: LIMIT_MS }, async ([words, names], { onTestFinished }) => {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-junit-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const file = join(directory, 'report.xml')
  const { code, stdout } = await runKafkette('scenario', ...words!, '--junit', file)
  expect([code, stdout.trim().split('\n').at(-1)]).toEqual([0, 'verdict: pass'])
  const xml = readFileSync(file, 'utf8')
  expect([...xml.matchAll(/<testcase [^>]* name="([^"]*)"/g)].map(([, name]) => name)).toEqual(
    names,
  )
  expect(xml).toContain('failures="0" errors="0"')
})

it('runs over processes, sockets and files', { timeout: LIMIT_MS }, async () => {
  const { code, stdout } = await scenario(['zombie-leader', '--mode', 'real', '--json'])
  const report = JSON.parse(stdout) as PlanReport
  expect([report.broken, report.reason]).toEqual([null, null])
  expect(report.timeline.some(({ text }) => text.includes('was paused'))).toBe(true)
  expect(code).toBe(0)
})
