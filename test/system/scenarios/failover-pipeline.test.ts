// Forces the events that a busy machine adds to the failover scenario.
import { writeFileSync } from 'node:fs'
import { expect, it, vi } from 'vitest'
import { runScenario, type Cluster, type Scenario } from '../../../scenarios/chaos/index.ts'
import { failoverProgram } from '../../../scenarios/catalogue/replication/failover-program.ts'

const WAIT = { timeoutMs: 30_000 }
const PIPELINE = 'the sink file has every source line in order'
const { default: program } = failoverProgram
const inline: Scenario = {
  ...program,
  cluster: { ...program.cluster, isolation: 'inline', storage: 'disk' },
}

async function runPipeline(name: string, fault: (k: Cluster) => Promise<void>) {
  const checks = [program.expect ?? []]
    .flat()
    .filter((each) => 'check' in each && each.name === PIPELINE)
  const scenario = { ...inline, faults: [{ name, fault }], expect: checks }
  return (await runScenario(scenario, { shrink: 0 })).runs[0]!
}

it('reports the lines that the sink repeats after it has lost its membership', async () => {
  const run = await runPipeline("The sink's commit is rejected", async (k) => {
    const clientId = 'connector-consumer-out-0'
    await k
      .fault({ api: 'OffsetCommit', clientId, error: 'UNKNOWN_MEMBER_ID' })
      .hit(1, WAIT.timeoutMs)
  })

  expect(run).toMatchObject({ verdict: 'pass', error: null })
  expect(run.checks[0]?.detail).toMatch(/^\d+ lines, \d+ repeated/)
  expect(run.figures?.['repeated sink lines']).toBeGreaterThan(0)
})

it('fails if the sink file has a corrupt line', async () => {
  const run = await runPipeline('The first line is overwritten', async (k) => {
    const hasCommitted = async () => (await k.admin.groups.offsets('connect-out')).size > 0
    await expect.poll(hasCommitted, { timeout: WAIT.timeoutMs }).toBe(true)
    writeFileSync(`${k.dataDir}/sink.txt`, '?', { flag: 'r+' })
  })

  expect(run).toMatchObject({ verdict: 'fail', checks: [{ name: PIPELINE, passed: false }] })
})

it('repeats the block of a broker that has lost its leaderships', async () => {
  const { runs } = await runScenario(
    {
      ...inline,
      faults: [{ fault: 'kill', target: 1, unreplicated: true }],
      ready: async (k, run) => {
        await program.ready!(k, run)
        // The restart moves its leaderships away, and the first attempt to restore them fails.
        await k.broker(1).restart()
        await k.until.quiet(WAIT)
        vi.spyOn(k, 'moveLeader').mockRejectedValueOnce(new Error('Broker 1 is fenced'))
      },
    },
    { shrink: 0 },
  )

  expect(runs).toMatchObject([{ verdict: 'pass', error: null, violation: null }])
})
