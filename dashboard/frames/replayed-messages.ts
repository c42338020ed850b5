import type { MessageState } from '../../failures/history/traffic.ts'

/** The number of messages with records, and of other messages, that a replay keeps per step. */
const [MAX_ORDINARY, MAX_NOTABLE] = [6, 6]

/** Selects the messages for a step of a replay: the last few that have ended since the previous one. */
export function replayedMessages(
  messages: readonly MessageState[],
  previous: readonly MessageState[],
): readonly MessageState[] {
  const ended = new Set(previous.filter(hasEnded).map(({ id }) => id))
  const news = messages.filter(
    ({ id, kind, status }) => kind !== 'routine' && status !== 'in-flight' && !ended.has(id),
  )
  const ordinary = news.filter((message) => !isNotable(message))
  // The path of a record is easier to follow from its beginning.
  const start = ordinary.findLastIndex(
    ({ api, isResponse }, i) =>
      api === 'Produce' && !isResponse && i <= ordinary.length - MAX_ORDINARY,
  )
  const notable = news
    .filter(isNotable)
    .sort((a, b) => Number(b.kind === 'coordinate') - Number(a.kind === 'coordinate'))
  const kept = new Set([
    ...(start < 0 ? ordinary.slice(-MAX_ORDINARY) : ordinary.slice(start, start + MAX_ORDINARY)),
    ...notable.slice(-MAX_NOTABLE),
  ])
  return news.filter((message) => kept.has(message))
}

function hasEnded({ status }: MessageState): boolean {
  return status === 'arrived' || status === 'lost'
}

function isNotable({ kind, status, error, isResponse, partitions }: MessageState): boolean {
  // Without records or an error, a response to a follower reports a diverging log.
  const isDiverging =
    kind === 'replicate' && isResponse && partitions.some(({ count }) => count === 0)
  return kind === 'coordinate' || status !== 'arrived' || error !== undefined || isDiverging
}
