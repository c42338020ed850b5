// Tests `--html` and `--dashboard` without a browser. test/package/dashboard tests the page.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, it } from 'vitest'
import { printSchedule } from '../../../scenarios/simulator/plan/plan-file.ts'
import { startCluster } from '../../../fixture/index.ts'
import { runScenario, type Scenario } from '../../../scenarios/chaos/index.ts'
import { at, producers } from '../../../scenarios/catalogue/lib/plan-builders.ts'
import { runPlanScenario } from '../../../scenarios/catalogue/lib/plan-run.ts'
import { failover } from '../../../scenarios/catalogue/replication/failover.ts'
import { RunViewer } from '../../../fixture/dashboard/replay/run-viewer.ts'
import { CliProcess, kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { parsePage, readReplay } from '../../support/replay-file.ts'

const SIM = fileURLToPath(new URL('../../../scenarios/campaigns/cli/main.ts', import.meta.url))
const SIMULATED = ['scenario', 'zombie-leader', '--mode', 'sim']
const directory = mkdtempSync(join(tmpdir(), 'kafkette-replay-'))
afterAll(() => rmSync(directory, { recursive: true }))

const inDirectory = (name: string) => join(directory, name)
const ABSENT = inDirectory('absent/a.html')
const sim = (...args: string[]) => new CliProcess(SIM, args)
const shortPlan = { ...failover.plan(1), workload: producers(1), chaosMs: 500 }

/** A scenario that violates its check only if its second fault fires. */
const FAILS_ON_SECOND_FAULT = `{
  cluster: { brokers: 1, dashboard: true },
  app: async ({ cluster }) => {
    const { Kafka } = await import(${JSON.stringify(import.meta.resolve('kafkajs'))})
    const admin = new Kafka(cluster.clientConfig('kafkajs')).admin()
    await admin.listTopics()
    return () => admin.disconnect()
  },
  faults: [
    { name: 'harmless', fault: () => {} },
    { name: 'harmful', fault: (k) => k.topic().then(() => {}) },
  ],
  expect: { name: 'no topic', check: async (k) => (await k.admin.listTopics()).length === 0 },
}`

describe('--html and --dashboard', () => {
  it.for([
    [['scenario', '--list', '--html', ABSENT], '--html applies only to a run'],
    [[...SIMULATED, '--html', ABSENT], '--html: ENOENT'],
    [[...SIMULATED, '--dashboard'], 'add --dashboard-wait, or write the replay with --html'],
    [[...SIMULATED, '--dashboard-wait'], '--dashboard-wait requires --dashboard'],
    [['chaos', '--input', 'a', '--output', 'b', '--html', ABSENT, '--', 'true'], '--html: ENOENT'],
  ] as const)('rejects %j before the run', async ([args, message], { expect }) => {
    const { code, stdout, stderr } = await runKafkette(...args)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr.trim().split('\n')).toEqual([expect.stringContaining(message)])
  })

  it('rejects --html for a campaign', async ({ expect }) => {
    const { code, stderr } = await sim('--seeds', '3', '--html', ABSENT).end()
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: 'sim: --html requires --seed or --replay\n',
    })
  })

  it('has the times of the report', async ({ expect }) => {
    const html = inDirectory('times.html')
    const { stdout } = await kafkette(...SIMULATED, '--json', '--html', html).end()
    const timeline: { atMs: number; text: string }[] = JSON.parse(stdout).timeline
    const { feed, frames } = readReplay(html)
    for (const word of ['was paused', 'truncated']) {
      const timeIn = (rows: typeof timeline) => rows.find(({ text }) => text.includes(word))!.atMs
      expect(Math.abs(timeIn(feed) - timeIn(timeline))).toBeLessThanOrEqual(1)
    }
    for (const { atMs, messages } of frames) {
      for (const { sentMs } of messages) expect(sentMs).toBeLessThanOrEqual(atMs + 1)
    }
  })

  it('records the violation of a saved schedule', async ({ expect }) => {
    const [file, html] = [inDirectory('schedule.json'), inDirectory('schedule.html')]
    const plan = { ...shortPlan, faults: [at('100ms', 'kill', 'b1')] }
    writeFileSync(file, printSchedule({ plan, expect: { verdict: 'pass', invariant: null } }))
    const flags = ['--mutant', 'ack-before-hw', '--json', '--html', html]
    const { code, stdout } = await sim('--replay', file, ...flags).end()
    const { atMs, reason } = JSON.parse(stdout)
    const { outcome, frames, notes } = readReplay(html)
    expect(code).toBe(1)
    expect(outcome).toMatchObject({ verdict: 'fail', violationMs: atMs })
    expect(outcome.summary).toContain(reason)
    expect(frames.at(-1)!.atMs).toBeGreaterThanOrEqual(Math.round(atMs))
    expect(notes).toEqual(['The mutant ack-before-hw was applied.'])
  })

  it('serves the replay of the last simulated seed until Ctrl-C', async ({ expect }) => {
    const flags = ['--seeds', '4..5', '--json', '--dashboard', '--dashboard-wait']
    const command = kafkette(...SIMULATED, ...flags)
    const [, url] = await command.text(/replay at (\S+)\n/, 'stderr')
    const html = await (await fetch(url!)).text().finally(() => command.kill('SIGINT'))
    const { code, stdout } = await command.end()
    expect(parsePage(html)).toMatchObject({
      title: 'zombie-leader (mode sim, seed 5)',
      recording: {
        notes: [
          'Seeds 4 to 5 passed, and seed 5 is the last.',
          expect.stringContaining('times count from'),
        ],
      },
    })
    expect([code, JSON.parse(stdout).verdict]).toEqual([0, 'pass'])
  })

  it('replays the shrunk run of a file, and does not wait without a terminal', async ({
    expect,
  }) => {
    const [file, html] = [inDirectory('poison.mjs'), inDirectory('poison.html')]
    writeFileSync(file, `export default ${FAILS_ON_SECOND_FAULT}`)
    const flags = ['--shrink', '50s', '--repeats', '0', '--json', '--html', html]
    const { code, stdout, stderr } = await kafkette('scenario', file, ...flags).end()
    expect([code, JSON.parse(stdout).verdict]).toEqual([1, 'fail'])
    expect(stderr.match(/dashboard at .*\n.*/g)).toEqual([expect.stringContaining('starts now')])
    const { title, notes, feed, frames } = readReplay(html)
    expect(title).toBe('poison (seed 1, fault 2)')
    expect(notes).toEqual(['This run has the shrunk schedule, with 1 of the 2 faults.'])
    expect(feed.filter(({ kind }) => kind === 'fault.injected')).toMatchObject([
      { text: 'harmful' },
    ])
    // The runner watches requests through faults of its own, which are not part of the scenario.
    expect(frames.at(-1)).toMatchObject({ topics: [{ isInternal: false }], faults: [] })
  })

  it('writes the error of runScenario, and passes on the URL of its dashboard', async ({
    expect,
  }) => {
    const html = inDirectory('error.html')
    const scenario: Scenario = {
      cluster: { brokers: 1, dashboard: true },
      app: () => Promise.reject(new Error('no database')),
      faults: [{ fault: 'rebalance' }],
      expect: { name: 'unreached', check: () => true },
    }
    await expect(runScenario(scenario, { html: ABSENT })).rejects.toThrow('options.html: ENOENT')
    const steps: string[] = []
    await runScenario(scenario, { html, onProgress: ({ text }) => steps.push(text) })
    expect(steps).toContainEqual(expect.stringMatching(/^The dashboard is at http:/))
    expect(readReplay(html).outcome).toMatchObject({
      verdict: 'error',
      summary: expect.stringContaining('no database'),
      violationMs: null,
    })
  })

  it('shows only the metadata of an external cluster', async ({ expect }) => {
    await using k = await startCluster({ brokers: 3 })
    const path = inDirectory('external.html')
    const viewer = new RunViewer({ file: { path, option: 'html' } })
    const choice = { mode: 'kafka', seed: 1, bootstrapServers: k.bootstrapServers } as const
    const plan = { ...shortPlan, faults: [] }
    await runPlanScenario(failover, plan, { ...choice, viewer, onNotice: () => undefined })
    viewer.keep()
    await viewer.publish()
    const { frames, notes } = readReplay(path)
    const { nodes, partitions } = frames.at(-1)!
    expect(nodes.map(({ quorum, isFenced }) => [quorum, isFenced])).toEqual(
      k.brokers.map(() => [null, false]),
    )
    expect(partitions[0]!.isr.toSorted((a, b) => a - b)).toEqual(k.brokers.map(({ id }) => id))
    expect(partitions[0]!.replicas.map(({ log }) => log)).toEqual([null, null, null])
    expect(notes.join(' ')).toMatch(/logs, groups and transactions are unknown.*quorum/)
  })
})
