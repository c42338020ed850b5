import { LOGS_DIVERGE, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in storage: corrupt data, and state that is derived from batches. */
export const STORAGE_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'crc-skipped-in-replication',
    says: 'a follower does not verify CRCs, so a flipped bit is replicated',
    invariants: [
      'corruption-contained',
      ...LOGS_DIVERGE,
      'no-phantom-reads',
      'replicas-converge',
      'CRASH',
    ],
    file: 'broker/log/append-checks.ts',
    find: `    if (!isBatchCrcValid(records, at)) {
      return rejected(ErrorCode.CORRUPT_MESSAGE, \`Wrong CRC at offset \${header.baseOffset}\`)
    }
    if (header.partitionLeaderEpoch > leaderEpoch) {
`,
    replace: `    if (header.partitionLeaderEpoch > leaderEpoch) {
`,
  },
  {
    name: 'producer-state-kept-over-truncation',
    says: 'producer state is not rolled back on truncation, so a resent batch looks like a duplicate or a gap',
    invariants: [
      'producer-state-matches-log',
      'no-duplicates',
      'sequence-gaps-rejected',
      'acknowledged-writes-survive',
      'acknowledged-offset-correct',
      'requests-complete',
      'CRASH',
    ],
    file: 'broker/log/log-trimmer.ts',
    find: 'if (!producers.isEmpty) loadProducers(',
    replace: 'if (producers.isEmpty) loadProducers(',
  },
  {
    name: 'offline-directory-not-heard',
    says: 'the controller ignores a failed log directory, so its replicas remain leaders',
    invariants: ['valid-isr-changes'],
    file: 'broker/controller/replica-changes.ts',
    find: 'broker.logDirs.filter((id) => offline.includes(id))',
    replace: 'broker.logDirs.filter(() => offline.length < 0)',
  },
])
