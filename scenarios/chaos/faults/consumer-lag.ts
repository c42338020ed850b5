// Lets the application fall behind, and controls the responses with which it catches up.
import type { Fault } from '../../../fixture/index.ts'
import { present } from '../../../src/base/assert.ts'
import { shortenResponse, type LengthChoice } from '../../../src/wire/shorten-fetch.ts'
import type { InputFeed } from '../input/input-feed.ts'
import type { InputLog } from '../input/input-log.ts'
import type { Item } from '../record-id.ts'
import type { FaultContext, InjectorOptions } from './fault-context.ts'

/** Longer than the usual `fetch.max.wait.ms`. */
const WAITING_FETCH_MS = 1000
const POLL_MS = 50

export const NO_INPUT_LEFT = 'no input record was left'

/** The validation of a schedule allows the faults that call this only with an input topic. */
export function feedOf({ feed }: InjectorOptions): InputFeed {
  return present(feed, 'the input')
}

/**
 * Holds the application's fetches, so that it sees only the final result of `change`. With a
 * `log`, a few inputs complete the fetches that are already waiting.
 */
export async function whileLagging<T>(
  options: InjectorOptions,
  log: InputLog | null,
  change: () => Promise<T>,
): Promise<T> {
  const { clients } = options.environment

  try {
    clients.setGate('held')
    if (clients.isFetching) await log?.append(feedOf(options).allow(log.records.partitions))
    await options.clock.until(WAITING_FETCH_MS, () => !clients.isFetching)

    clients.setGate('sealed')
    return await change()
  } finally {
    clients.setGate('open')
  }
}

/** Waits, without further input, until the application has finished the last of these in each partition. */
export function awaitDone(
  options: InjectorOptions,
  items: readonly Item[],
  limitMs: number,
): Promise<boolean> {
  const tails = [...new Map(items.map((item) => [item.partition, item])).values()]
  return awaitProgress(options, limitMs, () => tails.every((item) => options.progress.isDone(item)))
}

export function awaitProgress(
  { clock, progress }: InjectorOptions,
  limitMs: number,
  isMet: () => boolean,
): Promise<boolean> {
  return clock.until(limitMs, () => progress.refresh().then(isMet), POLL_MS)
}

/**
 * Removes a fault's effect when the application has caught up or stalled, and resolves with whether it
 * has caught up. A stall is recorded first, because the client may recover without the effect.
 */
export async function catchUpUnder(
  { catchUp, completion, clock, history }: InjectorOptions,
  context: FaultContext,
  effect: { remove(): void },
): Promise<boolean> {
  const stall = await catchUp?.wait()

  // An overlapping fault may explain the stall, and can make the output unreadable.
  const sinceMs = clock.nowMs() - (stall?.quietMs ?? 0)
  const isAlone = history.reports
    .filter(({ number, firedMs }) => number !== context.number && firedMs !== null)
    .every(({ endedMs }) => (endedMs ?? Infinity) <= sinceMs)
  if (stall && isAlone) await completion?.recordStall(stall.quietMs, stall.silent)

  effect.remove()
  return stall === null
}

/** Shortens the input in Fetch responses, as the end of a segment or a size limit does. */
export function shortenFetches(options: InjectorOptions, choose: LengthChoice): Fault {
  const { cluster, appIds: clientId } = options.environment

  return cluster.fault({
    api: 'Fetch',
    clientId,
    topic: feedOf(options).topic,
    times: Infinity,
    optional: true,
    onResponse: (response) => shortenResponse(response, choose),
  })
}
