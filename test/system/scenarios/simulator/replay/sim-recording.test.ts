// These are system tests because a replay file embeds the built dashboard.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { runAnyPlan } from '../../../../../scenarios/campaigns/campaign/run-seed.ts'
import { SimRecording } from '../../../../../scenarios/simulator/replay/sim-recording.ts'
import { planOfSeed } from '../../../../../scenarios/simulator/swarm/plan-of-seed.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { RunViewer } from '../../../../../fixture/dashboard/replay/run-viewer.ts'
import { zombieLeader } from '../../../../../scenarios/catalogue/replication/zombie-leader.ts'
import { readReplay } from '../../../../support/replay-file.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-replay-'))
afterAll(() => rmSync(directory, { recursive: true }))

async function record(plan: Plan) {
  const path = join(directory, 'replay.html')
  const viewer = new RunViewer({ file: { path, option: 'html' } })
  const result = await runAnyPlan(plan, { observer: new SimRecording(viewer) })
  viewer.keep()
  await viewer.publish()
  return { result, ...readReplay(path) }
}

describe('the recording of a simulation', { timeout: 240_000 }, () => {
  it.for(['groups', 'transactions'] as const)('does not change a run with %s', async (profile) => {
    const plan = planOfSeed(3, { profile, size: 'small' })
    const { result, frames } = await record(plan)
    expect(frames.flatMap((frame): readonly object[] => frame[profile])).not.toEqual([])
    expect(result.traceHash).toMatch(/^\w{64}$/)
    expect(result).toEqual(await runAnyPlan(plan))
  })

  it('shows a fault, the election, the end of the fault and the truncation in that order', async () => {
    const { frames, result, details } = await record(zombieLeader.plan(1))
    const partitions = frames.map((frame) => frame.partitions.find(({ id }) => id === 't-0'))
    const paused = frames.findIndex(({ faults }) => faults.length > 0)
    const elected = partitions.findIndex((each) => each?.election !== undefined)
    const resumed = frames.findLastIndex(({ faults }) => faults.length > 0) + 1
    const truncated = partitions.findIndex((each) => each?.replicas.some((r) => r.truncation))
    expect(frames[paused]!.atMs - result.fired[0]!.atMs).toBeLessThan(50)
    expect(frames[paused]!.nodes.filter(({ process }) => process === 'paused')).toMatchObject([
      { id: partitions[paused]!.leader },
    ])
    expect(elected).toBeGreaterThan(paused)
    expect(resumed).toBeGreaterThan(elected)
    expect(truncated).toBeGreaterThanOrEqual(resumed)

    const { broker, truncation } = partitions[truncated]!.replicas.find((r) => r.truncation)!
    const before = partitions[truncated - 1]!.replicas.find((r) => r.broker === broker)!.log!
    expect(before.end).toBe(truncation!.from)
    expect(before.tail!.cells.at(-1)).toEqual(truncation!.records!.at(-1))
    const purposes = frames[truncated - 1]!.messages.map(({ id }) => details![id]!.purpose)
    expect(purposes.join()).toContain('must truncate')
    const kinds = frames.flatMap(({ messages }) => messages.map(({ kind }) => kind))
    expect(new Set(kinds)).toEqual(new Set(['produce', 'replicate', 'consume', 'coordinate']))
    expect(frames.flatMap(({ messages }) => messages.filter(({ id }) => !details![id]))).toEqual([])
  })
})
