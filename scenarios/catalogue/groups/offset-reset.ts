import { entriesOf, type Evidence, type Mode } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, coordinatorOf, group, producers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A record's timestamp is taken slightly before the record is sent. */
const SLACK_MS: Readonly<Record<Mode, number>> = { sim: 100, real: 500, kafka: 500 }

/**
 * The offsets of an empty group are repeatedly reset to the earliest offset, a time, an offset and
 * the latest offset, including during a coordinator change. Resets of an active group must fail.
 */
export const offsetReset = scenario('offset-reset', {
  section: 'E',
  number: 52,
  summary: 'Offset resets succeed for an empty group and are rejected for an active one',
  lesson: 'Stop all members of a group before you reset its offsets.',
  workload: [
    producers(2),
    group(),
    {
      kind: 'offset-reset',
      name: 'resetter',
      groupId: 'asleep',
      activeGroupId: 'g',
      topic: 't',
      partitions: [0, 1, 2],
      everyMs: 200,
    },
  ],
  faults: [at('5s', 'stop', coordinatorOf('asleep'), { until: '7s' })],
  chaos: '10s',
  expect: [
    ...(['earliest', 'time', 'offset', 'latest'] as const).map((target) =>
      shows(`offsets are reset to ${target}`, (evidence) => {
        const commits = entriesOf(evidence, 'commit', 'ok')
        const { length } = commits.filter(({ operation }) => operation.resetTo === target)
        return { isMet: length > 0, detail: `${length} partitions` }
      }),
    ),
    shows('a reset by time finds the right offset', (evidence) => {
      const wrong = wrongTimes(evidence)
      return { isMet: wrong.length === 0, detail: wrong[0] ?? 'no record on the wrong side' }
    }),
    shows('resets of an active group are rejected', (evidence) => {
      const [rejected, accepted] = [countProbes(evidence, 'fail'), countProbes(evidence, 'ok')]
      const isMet = rejected > 0 && accepted === 0
      return { isMet, detail: `${rejected} rejected, ${accepted} accepted` }
    }),
  ],
  invariants: ['stale-commits-rejected', 'committed-offset-current'],
})

/** Records on the wrong side of an offset that was looked up by timestamp. */
function wrongTimes(evidence: Evidence): readonly string[] {
  const slackMs = SLACK_MS[evidence.mode]
  const invoked = entriesOf(evidence, 'send', 'invoke')
  const invokedMs = new Map(invoked.map(({ operation, atMs }) => [operation.value, atMs]))
  const sends = entriesOf(evidence, 'send', 'ok')
  return entriesOf(evidence, 'commit', 'ok').flatMap(({ operation, of }) => {
    const { resetTo, partition, offset, sinceMs = 0 } = operation
    if (resetTo !== 'time') return []
    const requestedMs = evidence.history[of]?.atMs ?? 0
    const timeMs = requestedMs - sinceMs
    return sends
      .filter((send) => send.operation.partition === partition)
      .filter((send) => {
        const found = send.operation.offset ?? -1
        const isBefore = send.atMs < timeMs - slackMs
        const isAfter = (invokedMs.get(send.operation.value) ?? 0) > timeMs + slackMs
        return (isBefore && found >= offset) || (isAfter && found < offset)
      })
      .map(({ operation: { value } }) => `${value} and offset ${offset} of partition ${partition}`)
  })
}

/** A reset that is in flight when the members leave at the end finds an empty group. */
function countProbes(evidence: Evidence, kind: 'ok' | 'fail'): number {
  const left = entriesOf(evidence, 'revoked', 'ok').findLast(({ operation }) => operation.isLeaving)
  return entriesOf(evidence, 'commit', kind).filter(
    ({ operation, process, atMs }) =>
      process.startsWith('resetter') &&
      operation.expects === 'refused' &&
      atMs < (left?.atMs ?? Infinity),
  ).length
}
