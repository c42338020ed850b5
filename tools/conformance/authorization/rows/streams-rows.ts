import type { Body, Step } from '../../case.ts'
import { internal, joinWith, subtopology } from '../../cases/streams-cases.ts'
import { cluster, group, topic, type Grant, type Row } from '../row.ts'
import { GROUP } from './resources.ts'

const CHANGELOG = 'changelog-{c}'
const CREATION_DENIED = 'Unauthorized to CREATE'
const READ_DATA = [group('READ', GROUP), topic('DESCRIBE', 'data')]

const reading = (...sourceTopics: readonly string[]): Body =>
  joinWith(subtopology('0', { sourceTopics }))
const joined = (body: Body): Step => ({ key: 88, version: 0, body })

/** A join whose changelog topic does not exist yet. */
function stateful(name: string, more: readonly Grant[]): Row {
  const stateChangelogTopics = [internal(CHANGELOG)]
  return {
    key: 88,
    name,
    holds: [...READ_DATA, topic('DESCRIBE', CHANGELOG), ...more],
    body: joinWith(subtopology('0', { sourceTopics: ['data'], stateChangelogTopics })),
    denials: 0,
    ...(more.length === 0 ? { shows: CREATION_DENIED } : { hides: CREATION_DENIED }),
  }
}

export const STREAMS_ROWS: readonly Row[] = [
  { key: 88, name: 'one source topic', needs: READ_DATA, body: reading('data') },
  { key: 88, name: 'mixed topics', holds: READ_DATA, body: reading('data', 'secret'), denials: 1 },
  stateful('an internal topic without CREATE', []),
  stateful('an internal topic with CREATE on it', [topic('CREATE', CHANGELOG)]),
  stateful('an internal topic with CREATE on the cluster', [cluster('CREATE')]),
  {
    key: 89,
    name: 'one group',
    needs: [group('DESCRIBE', GROUP), topic('DESCRIBE', 'data')],
    before: [joined(reading('data'))],
    body: { groupIds: [GROUP], includeAuthorizedOperations: true },
  },
  {
    key: 89,
    name: 'a denied group, and a group with a denied topic',
    holds: [group('DESCRIBE', GROUP), topic('DESCRIBE', 'data')],
    before: [joined(reading('data', 'secret'))],
    body: { groupIds: [GROUP, 'unknown'] },
    denials: 2,
    hides: 'secret',
  },
  {
    key: 93,
    name: 'one group',
    needs: [group('READ', GROUP)],
    before: [joined(reading('data'))],
    body: { groupId: GROUP, memberId: 'member-a', topologyEpoch: 1 },
  },
]
