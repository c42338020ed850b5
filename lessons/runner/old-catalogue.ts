import type { LessonSummary } from '../../observer/model/lesson-state.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { Lesson } from './lesson.ts'

/** The lessons in teaching order. Each is loaded when it starts. */
export const LESSONS: readonly Lesson[] = [
  {
    name: 'keys',
    title: 'Keys and partitions',
    summary: 'How a key selects a partition, and what a new partition changes',
    load: () => import('../keys.ts'),
  },
  {
    name: 'acks',
    title: 'Acknowledgements',
    summary: 'What acks=0, acks=1 and acks=all tell the producer',
    load: () => import('../acks.ts'),
  },
  {
    name: 'isr',
    title: 'In-sync replicas',
    summary: 'How the ISR shrinks, and when min.insync.replicas rejects writes',
    load: () => import('../isr.ts'),
  },
  {
    name: 'failover',
    title: 'Leader failover',
    summary: 'Which records survive a crash, and why the old leader truncates',
    load: () => import('../failover.ts'),
  },
  {
    name: 'groups',
    title: 'Consumer groups',
    summary: 'How members share partitions, and why extra members are idle',
    load: () => import('../groups.ts'),
  },
  {
    name: 'offsets',
    title: 'Committed offsets',
    summary: 'Independent groups, and their positions in __consumer_offsets',
    load: () => import('../offsets.ts'),
  },
  {
    name: 'lag',
    title: 'Consumer lag',
    summary: 'What lag measures, and what reduces it',
    load: () => import('../lag.ts'),
  },
  {
    name: 'idempotence',
    title: 'Retries and duplicates',
    summary: 'What a lost response does, with and without idempotence',
    load: () => import('../idempotence.ts'),
  },
  {
    name: 'transactions',
    title: 'Transactions',
    summary: 'How the last stable offset holds back read_committed consumers',
    load: () => import('../transactions.ts'),
  },
  {
    name: 'delivery',
    title: 'Delivery guarantees',
    summary: 'At most once, at least once and exactly once across a crash',
    load: () => import('../delivery.ts'),
  },
  {
    name: 'compaction',
    title: 'Log compaction',
    summary: 'The latest value of each key, offset gaps and tombstones',
    load: () => import('../compaction.ts'),
  },
  {
    name: 'schemas',
    title: 'Schema evolution',
    summary: 'Which schema changes the registry accepts, and who upgrades first',
    load: () => import('../schemas.ts'),
  },
  {
    name: 'connect',
    title: 'Losing a Connect worker',
    summary: 'How the tasks of a connector move between workers',
    load: () => import('../connect.ts'),
  },
  {
    name: 'windows',
    title: 'Windows and commits',
    summary: 'Why Kafka Streams emits intermediate results, and what suppress changes',
    load: () => import('../windows.ts'),
  },
  {
    name: 'mirroring',
    title: 'Mirroring and failover',
    summary: 'Remote topics, offset translation, and the cost of losing a cluster',
    load: () => import('../mirroring.ts'),
  },
]

/** Throws `ConfigError` for an unknown name. */
export function findLesson(name: string, lessons: readonly Lesson[] = LESSONS): Lesson {
  const found = lessons.find((lesson) => lesson.name === name)
  if (found !== undefined) return found
  const names = lessons.map((lesson) => lesson.name)
  throw new ConfigError(
    `Unknown lesson "${name}"${didYouMean(name, names)}; the lessons are ${names.join(', ')}`,
  )
}

export function summaryOf({ name, title, summary }: Lesson): LessonSummary {
  return { name, title, summary }
}
