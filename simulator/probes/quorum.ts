import {
  ALL,
  both,
  failedWith,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  QUORUM,
  sizeOf,
  contains,
  type EventProbe,
} from './event-probe.ts'

const quorum = probesOf('quorum', QUORUM)

function turned(from: string, to: string): ReturnType<typeof both> {
  return both(isField('from', from), isField('to', to))
}

export const QUORUM_PROBES: readonly EventProbe[] = [
  quorum('elected', 'quorum.elected', 'a leader of the quorum was elected', undefined, ALL),
  quorum('elected-by-two', 'quorum.elected', 'a leader was elected by two of three', (fields) => {
    return sizeOf(fields, 'granting') === 2
  }),
  quorum(
    'elected-by-all',
    'quorum.elected',
    'a leader was elected by three voters or more',
    (fields) => {
      return sizeOf(fields, 'granting') >= 3
    },
  ),
  quorum('elected-late', 'quorum.elected', 'a leader was elected in epoch 5 or later', (fields) => {
    return numberOf(fields, 'epoch') >= 5
  }),
  quorum('voted', 'quorum.voted', 'a vote was granted', undefined, ALL),
  quorum(
    'vote-refused-for-log',
    'quorum.vote-refused',
    'a candidate whose log is behind got no vote',
    isField('isLogUpToDate', false),
  ),
  quorum(
    'vote-refused-as-given',
    'quorum.vote-refused',
    'a voter that already had a vote or a leader rejected an up-to-date candidate',
    both(isField('isLogUpToDate', true), isField('preVote', false)),
  ),
  quorum(
    'pre-vote-refused',
    'quorum.vote-refused',
    'a pre-vote was rejected',
    isField('preVote', true),
  ),
  quorum(
    'pre-vote-refused-by-follower',
    'quorum.vote-refused',
    'a follower with a live leader rejected a pre-vote',
    both(isField('preVote', true), isField('role', 'follower')),
  ),
  quorum(
    'pre-vote-refused-by-leader',
    'quorum.vote-refused',
    'a leader rejected a pre-vote',
    both(isField('preVote', true), isField('role', 'leader')),
  ),
  quorum(
    'vote-of-older-epoch',
    'quorum.vote-invalid',
    'a vote request had an older epoch',
    failedWith('FENCED_LEADER_EPOCH'),
  ),
  quorum(
    'election-lost',
    'quorum.election-lost',
    'a candidate was not elected',
    isField('role', 'candidate'),
  ),
  quorum(
    'split-vote',
    'quorum.election-lost',
    'a candidate was rejected by a majority',
    both(isField('role', 'candidate'), isField('isRejected', true)),
    NOWHERE,
  ),
  quorum(
    'pre-vote-lost',
    'quorum.election-lost',
    'a voter that had lost its leader was rejected by the others',
    both(isField('role', 'prospective'), isField('isRejected', true)),
  ),
  quorum(
    'pre-vote-unanswered',
    'quorum.election-lost',
    'a pre-vote timed out',
    both(isField('role', 'prospective'), isField('isRejected', false)),
  ),
  quorum(
    'stood',
    'quorum.role-changed',
    'a voter became a candidate',
    isField('to', 'candidate'),
    ALL,
  ),
  quorum(
    'back-to-leader',
    'quorum.role-changed',
    'a prospective voter became a follower again',
    turned('prospective', 'follower'),
  ),
  quorum(
    'candidate-overtaken',
    'quorum.role-changed',
    'a candidate learned of a newer epoch or of a leader',
    (fields) => fields['from'] === 'candidate' && fields['to'] !== 'leader',
  ),
  quorum(
    'leader-overtaken',
    'quorum.role-changed',
    'a leader learned of a newer epoch',
    (fields) => fields['from'] === 'leader' && fields['to'] !== 'resigned',
  ),
  quorum('resigned', 'quorum.resigned', 'a leader resigned'),
  quorum(
    'resigned-alone',
    'quorum.resigned',
    'the quorum leader resigned after losing its majority',
    contains('reason', 'no majority'),
  ),
  quorum(
    'left-office',
    'quorum.resigned',
    'a leader resigned on shutdown',
    isField('reason', 'shutdown'),
  ),
  quorum('truncated', 'quorum.truncated', 'uncommitted metadata was truncated'),
  quorum(
    'truncated-far',
    'quorum.truncated',
    'more than two metadata records were truncated',
    (fields) => {
      return numberOf(fields, 'from') - numberOf(fields, 'to') > 2
    },
    NOWHERE,
  ),
  quorum(
    'fetch-diverging',
    'quorum.fetch-diverging',
    'the quorum leader returned a diverging epoch',
  ),
  quorum(
    'fetch-fenced',
    'quorum.fetch-refused',
    'a fetch with an older quorum epoch was rejected',
    failedWith('FENCED_LEADER_EPOCH'),
  ),
  quorum(
    'fetch-too-new',
    'quorum.fetch-refused',
    'a fetch with a newer quorum epoch was rejected',
    failedWith('UNKNOWN_LEADER_EPOCH'),
  ),
  quorum(
    'observer-redirected',
    'quorum.fetch-refused',
    'a fetch reached a voter that is not the leader',
    failedWith('NOT_LEADER_OR_FOLLOWER'),
    ALL,
  ),
  quorum('committed', 'quorum.committed', 'metadata was committed', undefined, ALL),
  quorum(
    'records-refused',
    'quorum.records-refused',
    'a voter rejected metadata records of its leader',
    undefined,
    NOWHERE,
  ),
  quorum(
    'two-leaders-told',
    'quorum.inconsistent-leader',
    'a node learned of two leaders in one epoch',
    undefined,
    NOWHERE,
  ),
  quorum('snapshot-taken', 'quorum.snapshot-taken', 'a metadata snapshot was written'),
  quorum(
    'snapshot-fetching',
    'quorum.snapshot-fetching',
    'a node began to fetch a snapshot of the metadata',
  ),
  quorum(
    'snapshot-installed',
    'quorum.snapshot-installed',
    'a lagging node installed a metadata snapshot',
  ),
  quorum('failed', 'quorum.failed', 'a controller stopped because of its disk', undefined, NOWHERE),
]
