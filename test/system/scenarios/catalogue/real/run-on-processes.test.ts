import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../../../fixture/index.ts'
import { topic } from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { runOnProcesses } from '../../../../../scenarios/catalogue/real/run-on-processes.ts'
import { startExternalBackend } from '../../../../../scenarios/catalogue/real/start-backend.ts'
import { failover } from '../../../../../scenarios/catalogue/replication/failover.ts'

it('fails a run in which a node crashes after the cluster has healed', async () => {
  const k = await startCluster({ brokers: 1 })
  onTestFinished(() => k.stop())
  const topics = [topic('t', { partitions: 1, rf: 1, minIsr: 1 })]
  const plan = { ...failover.plan(1), topics, workload: [], faults: [], chaosMs: 0 }
  const backend = await startExternalBackend(plan, k.bootstrapServers)
  onTestFinished(() => backend.close())

  const result = await runOnProcesses(plan, backend, {
    probes: [],
    onPhase: (phase) => {
      if (phase === 'final-reads') backend.nodeDied('n1', 'an assertion failed')
    },
  })

  expect(result).toMatchObject({ verdict: 'fail', invariant: 'CRASH' })
})
