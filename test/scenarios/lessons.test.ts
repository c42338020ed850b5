// The lessons themselves are completed in test/package/dashboard/demo.test.ts.
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { ClusterSource } from '../../fixture/dashboard/cluster-source.ts'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { LESSONS } from '../../lessons/runner/old-catalogue.ts'
import { LessonRunner } from '../../lessons/runner/lesson-runner.ts'
import { eventually } from '../support/eventually.ts'

let k: Cluster
let source: ClusterSource

beforeAll(async () => {
  k = await startCluster({ brokers: 3, connect: { workers: 1 }, registry: true, leaks: 'ignore' })
  source = new ClusterSource(k.components)
})

afterAll(async () => {
  source.close()
  await k.stop()
})

function createRunner(actionTimeoutMs?: number) {
  const runner = new LessonRunner(k, source, LESSONS, actionTimeoutMs)
  onTestFinished(() => runner.close())
  return runner
}

function settled(runner: LessonRunner) {
  return eventually(() => {
    const progress = runner.state.current!
    expect(progress.phase).not.toMatch(/preparing|acting/)
    return progress
  })
}

async function act(runner: LessonRunner) {
  const { step, round, error } = await settled(runner)
  expect(error).toBeNull()
  runner.predict(step, round!.choices[0]!)
}

async function contents() {
  const { topics, groups, faults } = await source.frame()
  const ids = (items: readonly { id: string }[]) =>
    items.map(({ id }) => id).filter((id) => !id.startsWith('connect'))
  return { topics: ids(topics.filter((each) => !each.isInternal)), groups: ids(groups), faults }
}

it('removes the consumers, faults and topics of abandoned lessons', async () => {
  const runner = createRunner()
  runner.start('groups')
  await act(runner)
  runner.start('transactions')
  runner.start('failover')
  await act(runner)
  await vi.waitUntil(() => !k.broker(1).isRunning, { timeout: 30_000, interval: 5 })
  runner.start('compaction')
  expect(await settled(runner)).toMatchObject({ lesson: 'compaction', phase: 'predicting' })
  expect(await contents()).toEqual({ topics: ['addresses'], groups: [], faults: [] })
  expect(runner.state.completed).toEqual([])
})

it('ignores repeated commands, and gives the same result after a restart', async () => {
  const runner = createRunner()
  for (let attempt = 0; attempt < 2; attempt += 1) {
    runner.start('lag')
    const { revision } = runner.state
    runner.start('lag')
    expect(runner.state.revision).toBe(revision)
    const { step } = await settled(runner)
    expect(() => runner.predict(step, 'many')).toThrow('not "many"')
    runner.advance(step)
    runner.predict(step, '0 records')
    runner.predict(step, '20 records')
    expect(await settled(runner)).toMatchObject({
      prediction: '0 records',
      result: { answer: '20 records' },
    })
    runner.advance(step)
    runner.advance(step)
    runner.predict(step, '0 records')
    expect(runner.state.current).toMatchObject({ phase: 'predicting', round: { number: 2 } })
  }
})

it('computes the answer from the cluster that the viewer has changed', async () => {
  const runner = createRunner()
  runner.start('lag')
  await settled(runner)
  await k.produce('orders', ['from the viewer'])
  await act(runner)
  expect((await settled(runner)).result?.answer).toBe('21 records')
})

it('repeats the schema lesson after the viewer has changed and stopped the registry', async () => {
  const runner = createRunner()
  const answer = async () => {
    await act(runner)
    const { step, result } = await settled(runner)
    runner.advance(step)
    return result?.answer
  }
  runner.start('schemas')
  expect(await answer()).toBe('Only a schema ID')
  await k.registry.request('PUT', 'config', { compatibility: 'NONE' })
  expect(await answer()).toBe('The registry accepts it')
  await k.registry.instance(1).kill()
  await act(runner)
  expect((await settled(runner)).error).toContain('Active faults: Registry 1 is stopped.')

  runner.start('schemas')
  expect(await answer()).toBe('Only a schema ID')
  expect(await answer()).toBe('The registry rejects it')
  expect(await answer()).toBe('The registry accepts it')
  await k.produce('orders', ['from the viewer'])
  expect(await answer()).toBe('2 schemas')
  await k.registry.request('PUT', 'config', { compatibility: 'FULL' })
  expect(await answer()).toBe('The registry rejects it')
})

it("mirrors the viewer's records, and stops MirrorMaker when the lesson is abandoned", async () => {
  const runner = createRunner()
  runner.start('mirroring')
  await act(runner)
  runner.advance((await settled(runner)).step)
  await k.produce('orders', ['same', 'same'])
  await act(runner)
  expect((await settled(runner)).result?.answer).toBe('Offset 2')
  expect(runner.mirror?.rows.slice(0, 2)).toMatchObject([
    { value: 'same', original: { offset: 100 }, copy: { offset: 0 } },
    { value: 'same', original: { offset: 101 }, copy: { offset: 1 } },
  ])

  // The second attempt is abandoned while its MirrorMaker starts.
  runner.start('mirroring')
  await act(runner)
  await vi.waitUntil(() => runner.state.current?.waitingFor !== null, { interval: 1 })
  runner.start('compaction')
  expect(await settled(runner)).toMatchObject({ phase: 'predicting', error: null })
  expect(runner.mirror).toBeNull()
  expect(await contents()).toEqual({ topics: ['addresses'], groups: [], faults: [] })
})

it('stops the Streams application when the lesson is abandoned', async () => {
  const runner = createRunner()
  runner.start('windows')
  await act(runner)
  await eventually(() => expect(runner.windowRuns[0]?.windows[0]?.results[0]?.count).toBe(1))
  runner.start('compaction')
  expect(await settled(runner)).toMatchObject({ phase: 'predicting', error: null })
  expect(runner.windowRuns).toEqual([])
  expect(await contents()).toEqual({ topics: ['addresses'], groups: [], faults: [] })
})

it('times out on a broken cluster, and repairs it on a restart', async () => {
  const runner = createRunner(200)
  runner.start('failover')
  await settled(runner)
  await Promise.all([k.broker(1).kill(), k.broker(2).kill(), k.broker(3).pause()])
  await act(runner)
  expect((await settled(runner)).error).toBe(
    'The lesson failed while waiting for orders-0 to have a leader: Timed out after 0.2 s. ' +
      'Active faults: Broker 1 is stopped; Broker 2 is stopped; Broker 3 is paused. ' +
      'Restart the lesson to repair the cluster.',
  )
  runner.start('failover')
  expect(await settled(runner)).toMatchObject({ phase: 'predicting', error: null })
  expect((await contents()).faults).toEqual([])
  expect(await k.read('orders')).toHaveLength(3)
})
