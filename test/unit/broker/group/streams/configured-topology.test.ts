import { expect, it } from 'vitest'
import { GroupError } from '../../../../../broker/group/modern/group-error.ts'
import { configureTopology } from '../../../../../broker/group/streams/configured-topology.ts'
import type { Subtopology } from '../../../../../broker/group/streams/topology.ts'
import { streamsGroupTopologyValue } from '../../../../../src/wire/records/group-coordinator.ts'
import { decodeFromBuffer, encodeToBuffer, type Input } from '../../../../../src/wire/schema.ts'
import { directoryOf, FOO_ID, knownTopic } from '../../../../support/broker/group-world.ts'
import { topologyOf } from '../../../../support/broker/streams-thread.ts'

const TOPICS = directoryOf([knownTopic('two', FOO_ID, 2), knownTopic('five', FOO_ID, 5)])

/** Returns the partition counts of the topics to create, or the reason why there are none. */
function configure(subtopologies: Input<Subtopology>[]): unknown {
  const bytes = encodeToBuffer(streamsGroupTopologyValue, 0, topologyOf(...subtopologies)!)
  const result = configureTopology(
    decodeFromBuffer(streamsGroupTopologyValue, 0, bytes),
    TOPICS,
    0n,
  )
  if (result instanceof GroupError) return result.errorMessage
  if (result.missingTopics.length === 0) return result.problem?.statusDetail
  return Object.fromEntries(result.missingTopics.map(({ name, partitions }) => [name, partitions]))
}

const writes = (source: string, sink: string): Input<Subtopology> => ({
  sourceTopics: [source],
  repartitionSinkTopics: [sink],
})
const joinOf = (x: number, y: number): Input<Subtopology> => ({
  repartitionSourceTopics: [
    { name: 'x', partitions: x },
    { name: 'y', partitions: y },
  ],
  copartitionGroups: [{ repartitionSourceTopics: [0, 1] }],
})

it.each<readonly [string, Input<Subtopology>[], unknown]>([
  [
    'a chain of repartition topics, in any order',
    [
      { repartitionSourceTopics: [{ name: 'y' }], stateChangelogTopics: [{ name: 'log' }] },
      { repartitionSourceTopics: [{ name: 'x' }], repartitionSinkTopics: ['y'] },
      { sourceTopics: ['two', 'five'], repartitionSinkTopics: ['x'] },
    ],
    { x: 5, y: 5, log: 5 },
  ],
  [
    'a repartition topic that is joined with a source topic',
    [
      writes('five', 'x'),
      {
        sourceTopics: ['two'],
        repartitionSourceTopics: [{ name: 'x' }],
        stateChangelogTopics: [{ name: 'log' }],
        copartitionGroups: [{ sourceTopics: [0], repartitionSourceTopics: [0] }],
      },
    ],
    { x: 2, log: 2 },
  ],
  [
    'joined repartition topics',
    [writes('two', 'x'), writes('five', 'y'), joinOf(0, 0)],
    { x: 5, y: 5 },
  ],
  [
    'a join with one fixed count',
    [writes('two', 'x'), writes('five', 'y'), joinOf(3, 0)],
    { x: 3, y: 3 },
  ],
  [
    'a join with two fixed counts',
    [writes('two', 'x'), writes('five', 'y'), joinOf(3, 4)],
    'Following topics do not have the same number of partitions: [{x=3, y=4}]',
  ],
  [
    'joined source topics',
    [{ sourceTopics: ['two', 'five'], copartitionGroups: [{ sourceTopics: [0, 1] }] }],
    'Following topics do not have the same number of partitions: [{five=5, two=2}]',
  ],
  [
    'an existing internal topic',
    [writes('five', 'two'), { repartitionSourceTopics: [{ name: 'two' }] }],
    'Existing topic two has different number of partitions: expected 5, found 2',
  ],
  [
    'a loop',
    [{ repartitionSourceTopics: [{ name: 'x' }], repartitionSinkTopics: ['x'] }],
    expect.stringContaining('There may be loops'),
  ],
])('decides the partition counts of %s', (_name, subtopologies, expected) => {
  expect(configure(subtopologies)).toEqual(expected)
})
