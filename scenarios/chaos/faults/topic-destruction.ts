// Keeps the evidence of a run valid while maintenance destroys the records of a topic.
import { KafketteError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { findOffsets } from '../../../src/client/admin/log-offsets.ts'
import type { Admin } from '../../../src/client/index.ts'
import { OffsetSpec } from '../../../src/base/offset-reset.ts'
import { eventsOf } from '../history/history.ts'
import { findTopicRoles } from '../history/topic-use.ts'
import type { InputLog } from '../input/input-log.ts'
import { quote, type Item } from '../record-id.ts'
import { connectorAppOf, isInline } from '../scenario-fields.ts'
import type { InjectorOptions } from './fault-context.ts'

/** After this long, the timeline says what the runner is waiting for. */
const NOTICE_MS = 5000
const NO_EPOCHS =
  'The consumer sends no leader epochs (KIP-320), so it skips records if a truncated log grows past its position before it fetches again'

/** The components of a real-time or simulated run that are needed to destroy a topic's records. */
export type WatchedRun = Pick<
  InjectorOptions,
  | 'scenario'
  | 'clock'
  | 'traffic'
  | 'history'
  | 'outputs'
  | 'completion'
  | 'feed'
  | 'timeoutMs'
  | 'catchUp'
> & { readonly run: Pick<InjectorOptions['run'], 'log'> }

export interface Destruction {
  /** Call this when the topic accepts records again. */
  conclude(): Promise<void>
  /** Lets the input continue. Safe to call twice. */
  release(): void
}

/** The topic that a maintenance fault destroys by default: the input, or else an output. */
export function defaultTopicOf(options: WatchedRun): string | undefined {
  const { feed, traffic, outputs } = options
  const written = [...traffic.written]
    .filter((topic) => outputs.targets.some((target) => target.covers(topic)))
    .sort()

  const usable = written.find((topic) => findDestructionSkipReason(options, topic) === null)
  return feed?.topic ?? usable ?? written[0]
}

/** The reason why the runner could not tell destroyed records from lost ones, or null. */
export function findDestructionSkipReason(options: WatchedRun, topic: string): string | null {
  const { scenario, outputs, history, feed } = options
  if (topic === '') return 'the application used no topic'
  if (outputs.targets.some(({ isFinal }) => isFinal)) {
    return 'an aggregate may need the destroyed records'
  }
  if (topic === feed?.topic || outputs.targets.length === 0) return null
  if (!isInline(scenario)) return 'it requires isolation "inline" for a topic that is not the input'

  // Each connector of a pipeline is compared on its own.
  const isIntermediate = findTopicRoles(history).readBack.has(topic) && !connectorAppOf(scenario)
  return isIntermediate ? `the application reads ${quote(topic)} back` : null
}

/**
 * Resolves when the history has a reading of the topic, and the feed has stopped writing to it.
 * With `mayRestart`, it first finds out whether an overtaken record is lost.
 */
export async function prepareDestruction(
  options: WatchedRun,
  admin: Pick<Admin, 'records'>,
  topic: string,
  mayRestart: boolean,
): Promise<Destruction> {
  const { completion, history, clock, feed } = options

  if ((await completion?.check(mayRestart)) === false) {
    clock.abort(new KafketteError('STOPPED', 'the next step would destroy evidence of a violation'))
    clock.signal.throwIfAborted()
  }

  if (topic === feed?.topic) {
    const { promise: held, resolve: onHeld, reject } = Promise.withResolvers<InputLog>()
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    feed.withLog((log) => Promise.resolve(onHeld(log)).then(() => released)).catch(reject)
    return prepareInput(options, admin, await held, release)
  }

  return {
    conclude: async () => history.add({ kind: 'destruction', topic, truncations: new Map() }),
    release: () => undefined,
  }
}

async function prepareInput(
  options: WatchedRun,
  admin: Pick<Admin, 'records'>,
  log: InputLog,
  releaseFeed: () => void,
): Promise<Destruction> {
  const { history, traffic, feed, catchUp, completion, timeoutMs } = options
  const before = await findEnds(admin, log)
  // A consumer that resets to the latest offset must find a record there to skip.
  const resumeLookups = traffic.stall('ListOffsets')

  const release = (): void => {
    resumeLookups('all')
    releaseFeed()
  }

  const conclude = async (): Promise<void> => {
    const after = await findEnds(admin, log)
    const truncations = new Map(
      after.map((to, partition) => [partition, { from: before[partition] ?? 0, to }]),
    )
    history.add({ kind: 'destruction', topic: log.topic, truncations })
    if (after.some((end) => end > 0) && lacksLeaderEpochs(options, log)) {
      history.add({ kind: 'warning', message: NO_EPOCHS })
    }

    const firstEvent = history.events.length
    const items = await log.append(feed?.allow(log.records.partitions) ?? 0)
    resumeLookups('all')
    const hasResumed = await awaitResumption(options, items, firstEvent)
    release()
    if (hasResumed || catchUp === null) return

    catchUp.stall ??= { quietMs: timeoutMs, silent: null }
    await completion?.recordStall(timeoutMs, null)
  }

  return { conclude, release }
}

/**
 * A client without topic IDs and leader epochs notices the destruction only because its position is
 * out of range. The short log of a run would otherwise grow past that position within seconds.
 */
async function awaitResumption(
  { scenario, clock, history, run, catchUp, timeoutMs }: WatchedRun,
  items: readonly Item[],
  firstEvent: number,
): Promise<boolean> {
  const hasResumed = ({ topic, partition }: Item): boolean =>
    history.events
      .slice(firstEvent)
      .filter((entry) => entry.kind === 'fetch' || entry.kind === 'reset')
      .some((entry) => entry.topic === topic && entry.partition === partition)

  if (!isInline(scenario) || catchUp?.stall) return true

  const isOver = (): boolean => items.every(hasResumed)
  const noticeMs = Math.min(NOTICE_MS, timeoutMs)
  if (await clock.until(noticeMs, isOver)) return true

  run.log('The input waits until the consumer has found its position in the new log')
  return clock.until(timeoutMs - noticeMs, isOver)
}

function lacksLeaderEpochs({ history }: WatchedRun, { topic }: InputLog): boolean {
  const fetches = eventsOf(history, 'last-request').filter(
    (each) => each.api === 'Fetch' && each.topic === topic,
  )
  return fetches.length > 0 && fetches.every(({ leaderEpoch = -1 }) => leaderEpoch < 0)
}

/** Returns the end offset of each partition. A new leader waits for a valid high watermark (KIP-207). */
async function findEnds(
  admin: Pick<Admin, 'records'>,
  { topic, records }: InputLog,
): Promise<readonly number[]> {
  const all = Array.from({ length: records.partitions }, (_, partition) => ({ topic, partition }))
  const ends = await findOffsets(admin.records, all, OffsetSpec.LATEST)
  return all.map(({ partition }) => ends.get(topicPartitionKey(topic, partition)) ?? 0)
}
