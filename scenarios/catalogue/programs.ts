// The scenarios that a plan cannot express, because it has one cluster and no users, quotas,
// upgrades or Streams. Each is written with `defineScenario`, and is loaded only when it runs.
import type { PlanScenario, ProgramEntry } from './lib/scenario.ts'

/** The programs that replace a plan in `real` mode. The plans' own files must load in a browser. */
export const PROGRAMS_OF_PLANS: Readonly<
  Record<string, Pick<PlanScenario, 'program' | 'bulkProgram'>>
> = {
  failover: {
    program: async () => (await import('./replication/failover-program.ts')).failoverProgram,
  },
  'exactly-once-transfer': {
    bulkProgram: async (records) =>
      (await import('./transactions/transfer/transfer.ts')).transfer(records),
  },
}

const ENTRIES: readonly Omit<ProgramEntry, 'modes' | 'defaultMode'>[] = [
  {
    name: 'mirror-active-active',
    section: 'G',
    number: 66,
    summary: 'Two clusters mirror each other, and both are written during a link outage',
    lesson: 'Each cluster accepts writes on its own, and the names of remote topics prevent loops.',
    program: () => import('./mirror/mirror-active-active.ts'),
  },
  {
    name: 'mirror-failover',
    section: 'G',
    number: 67,
    summary: 'The primary cluster is lost with unmirrored records, and a group moves to the backup',
    lesson: 'A failover loses the unmirrored records, and repeats those after the last checkpoint.',
    program: () => import('./mirror/mirror-failover.ts'),
  },
  {
    name: 'mirror-worker-loss',
    section: 'G',
    number: 68,
    summary: 'A MirrorMaker worker is killed under load, with and without exactly-once',
    lesson: 'A task resumes at its last committed offset, so only exactly-once avoids duplicates.',
    program: () => import('./mirror/mirror-worker-loss.ts'),
  },
  {
    name: 'streams-instance-loss',
    section: 'G',
    number: 79,
    summary: 'A Kafka Streams instance is killed in the middle of a window, during a commit',
    lesson: 'The changelog restores the window store, and exactly-once keeps the counts exact.',
    program: () => import('./streams/streams-instance-loss.ts'),
  },
  {
    name: 'maintenance',
    section: 'G',
    number: 80,
    summary: 'A relay runs through upgrades, moved and replaced brokers, and a re-created topic',
    lesson: 'Broker addresses, topic IDs and offsets change, so a client must check them again.',
    program: () => import('./replication/maintenance.ts'),
  },
  {
    name: 'revoked-acl',
    section: 'H',
    number: 76,
    summary: 'ACLs are revoked from a connected producer and consumer, and then restored',
    lesson: 'Brokers authorize every request, so a revoked ACL affects connections that are open.',
    program: () => import('./security/revoked-acl.ts'),
  },
  {
    name: 'expired-token',
    section: 'H',
    number: 77,
    summary: 'OAuth tokens expire while two producers are connected; only one gets a new token',
    lesson: 'A session ends when its token expires, so a client must fetch a token for each login.',
    program: () => import('./security/expired-token.ts'),
  },
  {
    name: 'throttling',
    section: 'H',
    number: 78,
    summary: 'A producer exceeds its quota and is throttled; another user is not affected',
    lesson: 'A quota delays a client instead of rejecting its records.',
    program: () => import('./security/throttling.ts'),
  },
]

export const PROGRAMS: readonly ProgramEntry[] = ENTRIES.map((entry) => ({
  ...entry,
  modes: ['real'],
  defaultMode: 'real',
}))
