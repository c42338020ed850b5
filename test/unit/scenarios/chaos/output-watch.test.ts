// A busy machine can pause the runner at any point, while the application continues.
import { expect, it } from 'vitest'
import { externalItem } from '../../../../scenarios/chaos/record-id.ts'
import { Target } from '../../../../scenarios/chaos/verdict/target.ts'
import {
  OutputWatch,
  type OutputWatchOptions,
} from '../../../../scenarios/chaos/watch/output-watch.ts'

const STEP_MS = 100
const PAUSE_MS = 2500
const STEPS = Array.from({ length: 45 }, (_, index) => index)
const record = (topic: string) => ({
  ...externalItem(topic, 0, { id: '1', value: '{"id":1}' }),
  partition: 0,
})

/** The input is committed. The runner is paused after its request number `pausedStep`. */
function createWatch(
  pausedStep: number,
  writtenAtMs: Record<string, number>,
  { drainedAtMs = 0, timeoutMs = 30_000 } = {},
) {
  let [nowMs, step] = [0, 0]
  const request = async <T>(result: T) => {
    nowMs += step++ === pausedStep ? PAUSE_MS : STEP_MS
    return result
  }
  const items = [record('orders')]
  const written = () => Object.keys(writtenAtMs).filter((topic) => writtenAtMs[topic]! <= nowMs)
  return new OutputWatch({
    clock: { nowMs: () => nowMs, signal: new AbortController().signal },
    environment: { findUncommitted: () => request([]) },
    source: { items, read: () => request(items) },
    outputs: {
      targets: [new Target({ output: '*', guarantee: 'at-least-once' })],
      read: () => request(written().map(record)),
      assertFresh: () => undefined,
      explainEmpty: () => null,
    },
    timeoutMs,
    pollMs: 0,
    needsEndlessInput: false,
    isSingleStage: () => drainedAtMs === 0,
    areStagesDrained: () => request(nowMs >= drainedAtMs),
    lacksCommits: () => false,
    aborted: () => [],
    onWaiting: () => undefined,
  } as unknown as OutputWatchOptions)
}

const failingSteps = async (isCorrect: (step: number) => Promise<boolean>) => {
  const results = await Promise.all(STEPS.map(isCorrect))
  return STEPS.filter((step) => !results[step])
}

it('includes a slow second stage in the baseline, wherever the runner is paused', async () => {
  const failing = await failingSteps(async (step) => {
    const watch = createWatch(step, { invoices: 0, mails: 4000 }, { drainedAtMs: 4000 })
    return (await watch.observeBaseline()).observations[0]!.outputs.length === 2
  })
  expect(failing).toEqual([])
})

it('does not report an output as lost that arrives while the runner is paused', async () => {
  const failing = await failingSteps(async (step) => {
    const { deliveries } = await createWatch(step, { invoices: 1500 }).drain()
    return deliveries[0]!.lost.length === 0
  })
  expect(failing).toEqual([])
})

it('finds a duplicate that arrives while the runner is paused', async () => {
  const failing = await failingSteps(async (step) => {
    const { deliveries } = await createWatch(step, { invoices: 0, copies: 600 }).drain()
    return deliveries[0]!.delivered[0]!.outputs.length === 2
  })
  expect(failing).toEqual([])
})

it('reads the outputs again if a timeout has expired during a read', async () => {
  const watch = createWatch(0, { invoices: 1500 }, { timeoutMs: 0 })
  expect(await watch.awaitFirstOutput()).toBeNull()
})

it('reports an output that never arrives', async () => {
  const { deliveries, isStalled } = await createWatch(5, {}).drain()
  expect([deliveries[0]!.lost.length, isStalled]).toEqual([1, false])
})
