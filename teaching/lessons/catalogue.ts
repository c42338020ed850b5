import type { LessonSummary } from '../model/lesson-state.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { didYouMean } from '../../src/base/nearest-name.ts'
import type { Lesson } from './api/lesson.ts'
import { acksLesson } from './acks.ts'
import { compactionLesson } from './compaction.ts'
import { connectLesson } from './connect.ts'
import { consumerProtocolLesson } from './consumer-protocol.ts'
import { controllerLesson } from './controller.ts'
import { deliveryLesson } from './delivery.ts'
import { failoverLesson } from './failover.ts'
import { groupsLesson } from './groups.ts'
import { idempotenceLesson } from './idempotence.ts'
import { isrLesson } from './isr.ts'
import { keysLesson } from './keys.ts'
import { lagLesson } from './lag.ts'
import { offsetsLesson } from './offsets.ts'
import { recordsLesson } from './records.ts'
import { retentionLesson } from './retention.ts'
import { shareGroupsLesson } from './share-groups.ts'
import { transactionsLesson } from './transactions.ts'
import { uncleanElectionLesson } from './unclean-election.ts'

/**
 * The lessons in `LESSON_ORDER`. A page also loads this file, so a lesson that needs Node has only
 * its summary here.
 */
export const LESSONS: readonly (Lesson | LessonSummary)[] = [
  recordsLesson,
  keysLesson,
  groupsLesson,
  offsetsLesson,
  lagLesson,
  retentionLesson,
  compactionLesson,
  acksLesson,
  isrLesson,
  failoverLesson,
  uncleanElectionLesson,
  controllerLesson,
  idempotenceLesson,
  transactionsLesson,
  deliveryLesson,
  consumerProtocolLesson,
  shareGroupsLesson,
  {
    name: 'schemas',
    title: 'Schema evolution',
    summary: 'Which schema changes the registry accepts, and who upgrades first',
  },
  connectLesson,
  {
    name: 'windows',
    title: 'Windows and commits',
    summary: 'Why Kafka Streams emits intermediate results, and what suppress changes',
  },
  {
    name: 'mirroring',
    title: 'Mirroring and failover',
    summary: 'Remote topics, offset translation, and the cost of losing a cluster',
  },
]

/** Whether the entry is a complete lesson, which runs on any host. */
export function isPortable(entry: LessonSummary): entry is Lesson {
  return 'prepare' in entry
}

/** Throws `ConfigError` for an unknown name. */
export function findLesson<T extends LessonSummary>(name: string, lessons: readonly T[]): T {
  const found = lessons.find((lesson) => lesson.name === name)
  if (found !== undefined) return found
  const names = lessons.map((lesson) => lesson.name)
  throw new ConfigError(
    `Unknown lesson "${name}"${didYouMean(name, names)}; the lessons are ${names.join(', ')}`,
  )
}

export function summaryOf({ name, title, summary }: LessonSummary): LessonSummary {
  return { name, title, summary }
}
