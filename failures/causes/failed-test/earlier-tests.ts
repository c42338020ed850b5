// Finds the clients of an earlier test that affect this test, and services that ended with it.
import { keyOf } from '../../../src/base/topic-partition.ts'
import { hasConnected, unmetCall, type Activity } from './activity.ts'
import { clientName, quote } from './phrases.ts'
import { examineOrigins, type InputOrigin } from './record-origins.ts'
import { always, row, type FailedTestFinding, type FailedTestRule } from './row.ts'
import { findUnreadTopics } from './topic-use.ts'

const WORDING = { text: describeOrigin, advice: adviseOnOrigin }

export const EARLIER_TEST: FailedTestRule = row('earlier-test', examineOrigins, {
  needs: ['isTied'],
  ...WORDING,
})

/** Other causes take precedence, because such a record need not have affected the test. */
export const POSSIBLE_EARLIER_TEST: FailedTestRule = row('earlier-test', examineOrigins, {
  refutedBy: ['isTied'],
  uncertainIf: [always],
  ...WORDING,
})

export const FENCED_SERVICE: FailedTestRule = row('fenced-service', examineFencedMembers, {
  needs: ['isComplete', 'isMissed'],
  uncertainIf: ['hasNewClient', ({ isWaiting }) => !isWaiting],
  text: ({ group, test }) =>
    `group ${quote(group)} has no consumer: the test ${quote(test.name)} started one and failed, so it was fenced`,
  advice: 'if the service is meant for the whole file, start it in beforeAll instead of in a test',
})

/** Returns lines for the summary only, because an earlier test's client may serve all tests. */
export function describeEarlierWork(
  test: Activity,
  others: readonly FailedTestFinding[],
): readonly string[] {
  const finding = others.find(({ cause }) => cause === 'earlier-test')
  if (finding !== undefined) return [finding.text()]
  // Any other `earlier-test` finding is already the headline of the diagnosis.
  if ([...examineOrigins(test)].length > 0) return []

  const record = test.earlierTests.records.find((it) => it.author && it.atMs >= test.sinceMs)
  if (record?.author === undefined) return []

  const { author, clientId, topic } = record
  return [`${writerOf(clientId)} of the test ${quote(author.name)} wrote to ${quote(topic)}`]
}

function describeOrigin({ record, test, input }: InputOrigin): string {
  const reason =
    input === null
      ? `, whose ${writerOf(record.clientId)} wrote it during this test`
      : `: ${clientName(record.clientId)} wrote it for that test's record at offset ${input.offset} of ${keyOf(input)}`
  return `the record at offset ${record.offset} of ${keyOf(record)} comes from the earlier test ${quote(test.name)}${reason}`
}

function adviseOnOrigin({ record, input }: InputOrigin): string {
  if (input !== null) return 'make that test wait for every result of its input, including retries'
  return record.clientId === null
    ? 'make that test await its calls and stop its timers'
    : 'make that test await its sends and close its clients'
}

function writerOf(clientId: string | null): string {
  return clientId === null ? 'produce call' : clientName(clientId)
}

/** A test that starts its own consumer does not depend on the consumer of a failed test. */
function* examineFencedMembers(activity: Activity) {
  const { earlierTests, consumers, clients, view } = activity
  const call = unmetCall(activity)
  const unread = findUnreadTopics(activity)
  const hasNewClient = hasConnected(clients, activity)
  const hasNewConsumer = consumers.some(({ isNew }) => isNew)

  for (const { group, topics, test, isFenced } of earlierTests.members.toReversed()) {
    if (!isFenced || consumers.some((it) => it.group === group)) continue

    const isAwaited = call?.group === group && !view.groups.get(group)?.members
    const hasInput = topics.some((topic) =>
      unread.get(topic)?.some(({ clientId }) => clientId === null || call !== undefined),
    )
    const isMissed = isAwaited || (hasInput && !hasNewConsumer)
    yield { group, topics, test, hasNewClient, isMissed }
  }
}
