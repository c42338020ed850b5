// Runs the failover scenario with real processes and SIGKILL, and checks its output.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import {
  coordinatorOf,
  runScenario,
  type Cluster,
  type Hook,
  type TimelineEntry,
} from '../../../scenarios/chaos/index.ts'
import { failoverProgram } from '../../../scenarios/catalogue/replication/failover-program.ts'

interface Report {
  readonly verdict: string
  readonly error: string | null
  readonly checks: readonly { readonly name: string; readonly passed: boolean }[]
  readonly story: readonly TimelineEntry[]
  readonly tally?: Readonly<Record<string, number>>
  readonly rounds?: readonly Readonly<Record<string, string | number>>[]
}

const RUN = fileURLToPath(new URL('../../../tools/run-command.ts', import.meta.url))
const LIMIT_MS = 60_000

function scenario(...args: readonly string[]): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(process.execPath, [RUN, 'scenario', ...args], { timeout: LIMIT_MS })
}

it(
  'survives the leader and the active controller, and says so as data',
  { timeout: LIMIT_MS },
  async () => {
    const { stdout } = await scenario('failover', '--json')
    const lines = stdout.trim().split('\n')
    expect(lines).toHaveLength(1)
    const report = JSON.parse(lines[0]!) as Report
    expect(report.error).toBeNull()
    expect(report.checks.filter(({ passed }) => !passed)).toEqual([])
    expect(report.checks[0]?.name).toBe('nothing acked was lost')
    expect(report.verdict).toBe('pass')
    expect(report.tally).toMatchObject({ lost: 0, duplicated: 0 })
    expect(report.tally?.['acked']).toBeGreaterThan(100)
    expect(report.rounds?.map(({ title }) => title)).toEqual(['plain broker', 'active controller'])
    const elections = report.story.filter(({ text }) => text.includes('elected'))
    expect(elections.map(({ text }) => text)).toEqual(
      report.rounds?.map(
        ({ newLeader, partition }) =>
          `Broker ${newLeader} was elected leader of ${partition} from the ISR`,
      ),
    )
    expect(report.rounds?.every(({ killed, newLeader }) => killed !== newLeader)).toBe(true)
  },
)

it('reports one round per kill if a kill has to block replication again', async () => {
  const { default: program, toJson } = failoverProgram
  let acceptWrites = (): void => undefined
  const ready: Hook = async (k, run) => {
    await program.ready!(k, run)
    const rejection = k.fault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: Infinity })
    acceptWrites = () => rejection.remove()
    await rejection.hit(30, LIMIT_MS)
  }
  const steps: string[] = []
  const { runs } = await runScenario(
    { ...program, ready },
    {
      shrink: 0,
      onProgress: (event) => {
        if (event.kind !== 'fault' || event.fault !== 1) return
        if (steps.push(event.step) === 2) acceptWrites()
      },
    },
  )
  expect(steps.slice(0, 2)).toEqual(['replication-blocked', 'replication-restored'])
  expect(runs).toMatchObject([{ verdict: 'pass', error: null, violation: null }])
  const rounds = runs[0]!.faults.map(({ broker }) => ({ killed: broker }))
  expect(toJson!(runs[0]!)).toMatchObject({ rounds })
})

it("keeps the pipeline's tasks running while their worker's coordinator fails over", async () => {
  const countJoins = (k: Cluster): string =>
    String(
      k.events({ kind: 'group.rebalanced' }).filter(({ fields }) => fields.group === 'connect-out')
        .length,
    )
  const { runs } = await runScenario(
    {
      ...failoverProgram.default,
      faults: [{ fault: 'kill', target: coordinatorOf('connect'), unreplicated: true }],
      expect: [{ name: 'rebalances of the sink', check: countJoins }],
    },
    { shrink: 0 },
  )
  expect(runs).toMatchObject([{ verdict: 'pass', checks: [{ detail: '1' }] }])
})

it('lists the scenarios when none is named, and helps with a typo', async () => {
  expect((await scenario()).stdout).toContain('failover')
  await expect(scenario('failovr')).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringContaining('did you mean "failover"?') as string,
  })
})
