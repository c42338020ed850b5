// The faults that stop brokers as part of a larger step. Each function resolves when its fault has
// ended, with null or with the reason why it did not apply.
import { AlterOperation, ConfigResourceType } from '../../../src/client/index.ts'
import type { FaultTiming } from '../scenario.ts'
import { injectShared } from './cluster-faults.ts'
import type { Injectors } from './definitions/definition.ts'
import { DEFAULT_MS, durationMs, type FaultContext } from './fault-context.ts'
import { demote } from './replica-sizes.ts'

const HANDOVER_MS = 400

export async function restartBrokers(
  context: FaultContext,
  injectors: Injectors,
): Promise<string | null> {
  context.held?.release()

  let missed: string | null = null
  for (const { id } of injectors.options.environment.cluster.brokers) {
    missed = await stopGently(id, 0, context, injectors)
  }
  return missed
}

/** Stops one broker only, because stopping two of three would also stop the quorum and commits. */
export async function shrinkIsr(
  fault: FaultTiming,
  context: FaultContext,
  injectors: Injectors,
): Promise<string | null> {
  const { environment, traffic } = injectors.options
  const { admin } = environment.cluster
  const topics = await admin.topics.describeByMetadata([...traffic.written])
  const replicas = topics[0]?.partitions[0]?.replicas ?? []
  if (topics.length === 0) return 'the application wrote to no topic'
  if (replicas.length < 3) return 'it requires three replicas'

  const undo: (() => Promise<void>)[] = []
  for (const topic of topics) {
    const resource = { type: ConfigResourceType.TOPIC, name: topic.name }
    const name = 'min.insync.replicas'
    const set = (value: string | null): Promise<void> =>
      admin.configs.alter(resource, [{ name, value, operation: AlterOperation.SET }])
    const before = (await admin.configs.describe(resource)).find((each) => each.name === name)
    await set(`${replicas.length}`)
    undo.push(() => set(before?.value ?? '1'))
  }
  context.held?.release()

  const log: FaultContext['log'] = (step, text, broker) => {
    const effect =
      step === 'injected' ? ', which leaves fewer replicas than min.insync.replicas' : ''
    context.log(step, text + effect, broker)
  }
  const downMs = durationMs(fault, DEFAULT_MS)
  const missed = await stopGently(replicas.at(-1) ?? 0, downMs, { ...context, log }, injectors)

  for (const restore of undo) await restore()
  return missed
}

/** A real broker keeps running for a while after it has given up its leaderships. */
async function stopGently(
  id: number,
  downMs: number,
  context: FaultContext,
  injectors: Injectors,
): Promise<string | null> {
  const { environment, clock } = injectors.options
  await demote(environment.cluster, id).catch(() => undefined)
  await clock.sleep(HANDOVER_MS)

  return injectShared(
    { fault: 'stop', target: id, for: downMs },
    { ...context, held: null },
    injectors,
  )
}
