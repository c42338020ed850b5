// Timeouts that ran out while the test's process was paused, as at a breakpoint.
import { eventsOf, libraryFor, settingsFor, type Activity } from './activity.ts'
import { findEviction, hasPollTimeout } from './deliveries.ts'
import { quote } from './phrases.ts'
import { row, type FailedTestFinding, type FailedTestRule } from './row.ts'

/** Matches the messages with which test runners and clients report a timeout. */
export const TIMEOUT: RegExp = /timed.?out|timeout(error|exception| of | \(?>)|deadline exceeded/i
/** How clients report the timeout of one request, record or connection attempt. */
const REQUEST_TIMEOUT = /(local:|request|message).{0,60}timed.?out|connection time(d )?out/i
/** The errors that a member or a producer gets after its session or transaction has expired. */
const AFTER_EXPIRY =
  /^(UNKNOWN_MEMBER_ID|ILLEGAL_GENERATION|.*FENCED.*|INVALID_(PRODUCER_EPOCH|TXN_STATE))$/
/** These libraries send heartbeats from the paused thread, so even remote brokers expire them. */
const JAVASCRIPT_LIBRARY = /^(kafkajs|platformatic)/

/** A busy machine causes shorter pauses in many tests. */
const NOTABLE_PAUSE_MS = 2000
/** The assumed timeout of a member whose requests carry no timeouts (KIP-848). */
const UNKNOWN_TIMEOUT_MS = 2000

const AVOID_PAUSE = 'remove the breakpoint or the blocking call'

const isExplained = ({ pausedMs }: { readonly pausedMs: number }): boolean => pausedMs > 0

export const EXPIRED_IN_PAUSE: readonly FailedTestRule[] = [
  row('expired-in-pause', examineMembers, {
    needs: ['wasRunning', isExplained],
    text: (it) => `a member of ${it.name} lost its partitions, because ${describePause(it)}`,
    advice: ({ clientId, hasLeft }, test) => {
      const limit = settingsFor(test, clientId).processingTime
      if (hasLeft || JAVASCRIPT_LIBRARY.test(libraryFor(test, clientId))) {
        return `${AVOID_PAUSE}, or raise ${limit}`
      }
      return test.sharesThread
        ? adviseIsolation(test)
        : `${AVOID_PAUSE}, or raise the session timeout`
    },
  }),
  row('expired-in-pause', examineTransactions, {
    needs: [isExplained],
    text: (it) => `the transaction of ${quote(it.id)} timed out, because ${describePause(it)}`,
    advice: `${AVOID_PAUSE}, or raise the transaction timeout`,
  }),
]

export const TIMED_OUT_IN_PAUSE: FailedTestRule = row('timed-out-in-pause', examineTimeout, {
  needs: [isExplained],
  text: (it) => `${it.isRequest ? 'a request' : 'the test'} timed out, and ${describePause(it)}`,
  advice: (it, test) =>
    it.needsIsolation ? adviseIsolation(test) : `${AVOID_PAUSE}, or raise the timeout`,
})

/** Whether the error of a finding only follows from an expiry that a pause explains. */
export function followsFromPause(
  { error }: FailedTestFinding,
  findings: readonly FailedTestFinding[],
): boolean {
  return AFTER_EXPIRY.test(error ?? '') && findings.some((it) => it.cause === 'expired-in-pause')
}

/** A long pause that is not the cause can still explain a finding, such as a retry's duplicates. */
export function describeLongPauses(test: Activity): string | null {
  const pausedMs = sumLongPauses(test.pauses)
  const isCause = (it: FailedTestRule): boolean => it.find(test, new Map()).length > 0
  if (pausedMs === 0 || [...EXPIRED_IN_PAUSE, TIMED_OUT_IN_PAUSE].some(isCause)) return null

  return describePause({ pausedMs })
}

function describePause({ pausedMs }: { readonly pausedMs: number }): string {
  return `this process was paused for ${(pausedMs / 1000).toFixed(1)} s, as by a breakpoint, a blocking call or a suspension`
}

function adviseIsolation({ code }: Activity): string {
  return `use ${code.option('isolation', 'process')}, so that the brokers keep responding while the test's thread is blocked; or ${AVOID_PAUSE}`
}

function* examineMembers(test: Activity) {
  const expiries = eventsOf(test.events, 'group.member-expired')

  for (const consumer of test.consumers) {
    for (const member of consumer.members) {
      const { memberId, clientId, joinedMs, left, timeouts } = member
      const expiredMs = expiries.find((it) => it.member === memberId)?.atMs
      const endMs = expiredMs ?? left?.atMs
      if (endMs === undefined) continue

      // librdkafka can rejoin before it gets an error, and leaves without giving a reason.
      const hasRejoined = consumer.members.some(
        (it) => it.clientId === clientId && it.joinedMs >= endMs,
      )
      const hasLeft = expiredMs === undefined
      const wasRunning = hasLeft
        ? hasPollTimeout(member) || (hasRejoined && timeouts !== undefined)
        : hasRejoined || findEviction(consumer.group, test.errors) !== undefined

      // A consumer sends its max.poll.interval.ms as the rebalance timeout.
      const timeoutMs = timeouts?.[hasLeft ? 'rebalanceMs' : 'sessionMs'] ?? UNKNOWN_TIMEOUT_MS
      const pausedMs = measurePauses(pausesAfter(joinedMs, test), endMs - timeoutMs, endMs)
      yield { ...consumer, clientId, hasLeft, wasRunning, pausedMs }
    }
  }
}

function* examineTransactions(test: Activity) {
  const changes = eventsOf(test.events, 'transaction.state-changed')

  for (const { transactionalId: id, atMs } of eventsOf(test.events, 'transaction.timed-out')) {
    const own = changes.filter((it) => it.transactionalId === id && it.atMs <= atMs)
    // A transaction stores the state Ongoing again for each partition that it adds.
    const start = own.findLast(
      ({ state }, index) => state === 'Ongoing' && own[index - 1]?.state !== 'Ongoing',
    )
    const startMs = start?.atMs ?? test.sinceMs
    yield { id, pausedMs: measurePauses(pausesAfter(startMs, test), startMs, atMs) }
  }
}

/** The fixture's own reads and waits do not count a pause. */
function* examineTimeout(test: Activity) {
  const { failure = '', pauses, clients, sharesThread, sinceMs, untilMs } = test
  const isRequest = REQUEST_TIMEOUT.test(failure)
  if (test.isTimeout === true || !(isRequest || TIMEOUT.test(failure))) return

  const longMs = sumLongPauses(pauses)
  const mostOfTestMs = measurePauses(pauses, sinceMs, untilMs)
  if (!isRequest) {
    yield { isRequest, needsIsolation: false, pausedMs: longMs > 0 ? mostOfTestMs : 0 }
    return
  }

  // An injected fault is a better explanation, and a client that brokers served was not paused.
  const hasFault = test.outages.length > 0 || test.faults.some(({ hits }) => hits > 0)
  const wasServed = ({ lastMs }: { readonly lastMs: number }): boolean =>
    pauses.some(({ fromMs, toMs }) => fromMs < lastMs && lastMs < toMs)
  if (hasFault || (clients.length > 0 && clients.every(wasServed))) return

  const isJavaScript =
    clients.length > 0 &&
    clients.every(({ clientId }) => JAVASCRIPT_LIBRARY.test(libraryFor(test, clientId)))
  yield {
    isRequest,
    needsIsolation: sharesThread && !isJavaScript,
    pausedMs: longMs || mostOfTestMs,
  }
}

/** A client that became active during a pause runs in another process, and did not share it. */
function pausesAfter(activeMs: number, { pauses }: Activity): Activity['pauses'] {
  return pauses.filter(({ fromMs }) => fromMs >= activeMs)
}

/** The length of the pauses in a period, if they take up at least half of it; otherwise 0. */
function measurePauses(pauses: Activity['pauses'], startMs: number, endMs: number): number {
  let pausedMs = 0
  let overlapMs = 0

  for (const { fromMs, toMs } of pauses) {
    if (toMs <= startMs || fromMs >= endMs) continue
    pausedMs += toMs - fromMs
    overlapMs += Math.min(toMs, endMs) - Math.max(fromMs, startMs)
  }

  return overlapMs >= (endMs - startMs) / 2 ? pausedMs : 0
}

function sumLongPauses(pauses: Activity['pauses']): number {
  return pauses
    .map(({ fromMs, toMs }) => toMs - fromMs)
    .filter((durationMs) => durationMs >= NOTABLE_PAUSE_MS)
    .reduce((sum, durationMs) => sum + durationMs, 0)
}
