import {
  ALL,
  atLeast,
  contains,
  failedWith,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  QUORUM,
  sizeOf,
  type EventProbe,
} from './event-probe.ts'

const quorum = probesOf('quorum', QUORUM)

export const QUORUM_PROBES: readonly EventProbe[] = [
  quorum('elected', 'a leader of the quorum was elected').expectedIn(ALL),
  quorum('elected-by-two', 'a leader was elected by two of three')
    .on('quorum.elected')
    .when((fields) => sizeOf(fields, 'granting') === 2),
  quorum('elected-by-all', 'a leader was elected by three voters or more')
    .on('quorum.elected')
    .when((fields) => sizeOf(fields, 'granting') >= 3),
  quorum('elected-late', 'a leader was elected in epoch 5 or later')
    .on('quorum.elected')
    .when(atLeast('epoch', 5)),
  quorum('voted', 'a vote was granted').expectedIn(ALL),
  quorum('vote-refused-for-log', 'a candidate whose log is behind got no vote')
    .on('quorum.vote-refused')
    .when(isField('isLogUpToDate', false)),
  quorum(
    'vote-refused-as-given',
    'a voter that already had a vote or a leader rejected an up-to-date candidate',
  )
    .on('quorum.vote-refused')
    .when(isField('isLogUpToDate', true), isField('preVote', false)),
  quorum('pre-vote-refused', 'a pre-vote was rejected')
    .on('quorum.vote-refused')
    .when(isField('preVote', true)),
  quorum('pre-vote-refused-by-follower', 'a follower with a live leader rejected a pre-vote')
    .on('quorum.vote-refused')
    .when(isField('preVote', true), isField('role', 'follower')),
  quorum('pre-vote-refused-by-leader', 'a leader rejected a pre-vote')
    .on('quorum.vote-refused')
    .when(isField('preVote', true), isField('role', 'leader')),
  quorum('vote-of-older-epoch', 'a vote request had an older epoch')
    .on('quorum.vote-invalid')
    .when(failedWith('FENCED_LEADER_EPOCH')),
  quorum('election-lost', 'a candidate was not elected').when(isField('role', 'candidate')),
  quorum('split-vote', 'a candidate was rejected by a majority')
    .on('quorum.election-lost')
    .when(isField('role', 'candidate'), isField('isRejected', true))
    .expectedIn(NOWHERE),
  quorum('pre-vote-lost', 'a voter that had lost its leader was rejected by the others')
    .on('quorum.election-lost')
    .when(isField('role', 'prospective'), isField('isRejected', true)),
  quorum('pre-vote-unanswered', 'a pre-vote timed out')
    .on('quorum.election-lost')
    .when(isField('role', 'prospective'), isField('isRejected', false)),
  quorum('stood', 'a voter became a candidate')
    .on('quorum.role-changed')
    .when(isField('to', 'candidate'))
    .expectedIn(ALL),
  quorum('back-to-leader', 'a prospective voter became a follower again')
    .on('quorum.role-changed')
    .when(isField('from', 'prospective'), isField('to', 'follower')),
  quorum('candidate-overtaken', 'a candidate learned of a newer epoch or of a leader')
    .on('quorum.role-changed')
    .when((fields) => fields['from'] === 'candidate' && fields['to'] !== 'leader'),
  quorum('leader-overtaken', 'a leader learned of a newer epoch')
    .on('quorum.role-changed')
    .when((fields) => fields['from'] === 'leader' && fields['to'] !== 'resigned'),
  quorum('resigned', 'a leader resigned'),
  quorum('resigned-alone', 'the quorum leader resigned after losing its majority')
    .on('quorum.resigned')
    .when(contains('reason', 'no majority')),
  quorum('left-office', 'a leader resigned on shutdown')
    .on('quorum.resigned')
    .when(isField('reason', 'shutdown')),
  quorum('truncated', 'uncommitted metadata was truncated'),
  quorum('truncated-far', 'more than two metadata records were truncated')
    .on('quorum.truncated')
    .when((fields) => numberOf(fields, 'from') - numberOf(fields, 'to') > 2)
    .expectedIn(NOWHERE),
  quorum('fetch-diverging', 'the quorum leader returned a diverging epoch'),
  quorum('fetch-fenced', 'a fetch with an older quorum epoch was rejected')
    .on('quorum.fetch-refused')
    .when(failedWith('FENCED_LEADER_EPOCH')),
  quorum('fetch-too-new', 'a fetch with a newer quorum epoch was rejected')
    .on('quorum.fetch-refused')
    .when(failedWith('UNKNOWN_LEADER_EPOCH')),
  quorum('observer-redirected', 'a fetch reached a voter that is not the leader')
    .on('quorum.fetch-refused')
    .when(failedWith('NOT_LEADER_OR_FOLLOWER'))
    .expectedIn(ALL),
  quorum('committed', 'metadata was committed').expectedIn(ALL),
  quorum('records-refused', 'a voter rejected metadata records of its leader').expectedIn(NOWHERE),
  quorum('two-leaders-told', 'a node learned of two leaders in one epoch')
    .on('quorum.inconsistent-leader')
    .expectedIn(NOWHERE),
  quorum('snapshot-taken', 'a metadata snapshot was written'),
  quorum('snapshot-fetching', 'a node began to fetch a snapshot of the metadata'),
  quorum('snapshot-installed', 'a lagging node installed a metadata snapshot'),
  quorum('failed', 'a controller stopped because of its disk').expectedIn(NOWHERE),
]
