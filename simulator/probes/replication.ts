import {
  both,
  DATA,
  failedWith,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  REPLICATED,
  sizeOf,
  type EventProbe,
} from './event-probe.ts'

const replica = probesOf('replica', REPLICATED)
const leader = probesOf('leader', REPLICATED)
const isr = probesOf('isr', REPLICATED)
const fetch = probesOf('fetch', REPLICATED)

const byFollower = isField('reader', 'follower')
const byConsumer = isField('reader', 'consumer')
const asLeader = isField('role', 'leader')

export const REPLICATION_PROBES: readonly EventProbe[] = [
  isr('shrunk', 'partition.isr-shrunk', 'a follower was dropped from the ISR'),
  isr('alone', 'partition.isr-shrunk', 'an ISR shrank to just the leader', (fields) => {
    return sizeOf(fields, 'isr') === 1
  }),
  isr(
    'lost-two-at-once',
    'partition.isr-shrunk',
    'two followers left the ISR together',
    (fields) => {
      return sizeOf(fields, 'replicas') >= 2
    },
  ),
  isr('expanded', 'partition.isr-expanded', 'a follower rejoined the ISR'),
  isr(
    'whole-again',
    'partition.isr-expanded',
    'an ISR expanded back to three replicas',
    (fields) => {
      return sizeOf(fields, 'isr') >= 3
    },
  ),
  isr('refused', 'partition.isr-refused', 'the controller rejected a change of an ISR'),
  isr(
    'refused-as-fenced',
    'partition.isr-refused',
    'an ISR change from a stale leader was rejected',
    failedWith('FENCED_LEADER_EPOCH'),
    DATA,
  ),
  isr(
    'refused-as-overtaken',
    'partition.isr-refused',
    'an ISR change with a stale partition epoch was rejected',
    failedWith('INVALID_UPDATE_VERSION'),
    DATA,
  ),
  isr(
    'refused-as-ineligible',
    'partition.isr-refused',
    'a replica was proposed that is fenced or was restarted',
    failedWith('INELIGIBLE_REPLICA'),
    DATA,
  ),
  replica('truncated', 'replica.truncated', 'a follower truncated its log'),
  replica(
    'truncated-far',
    'replica.truncated',
    'a follower truncated more than ten records',
    (fields) => {
      return numberOf(fields, 'from') - numberOf(fields, 'to') > 10
    },
  ),
  replica(
    'truncated-into-earlier-epoch',
    'replica.truncated',
    'a truncation removed an entire leader epoch',
    (fields) => numberOf(fields, 'toEpoch') < numberOf(fields, 'fromEpoch'),
  ),
  replica(
    'truncated-across-two-epochs',
    'replica.truncated',
    'a truncation went back two or more leader epochs',
    (fields) => numberOf(fields, 'fromEpoch') - numberOf(fields, 'toEpoch') >= 2,
    DATA,
  ),
  replica(
    'truncated-within-epoch',
    'replica.truncated',
    'a truncation stayed within one leader epoch',
    (fields) => fields['toEpoch'] === fields['fromEpoch'],
    DATA,
  ),
  replica(
    'truncated-to-nothing',
    'replica.truncated',
    'a truncation emptied a log',
    isField('to', 0),
    NOWHERE,
  ),
  replica(
    'truncated-as-diverging',
    'replica.truncated',
    'a follower truncated at a diverging epoch',
    isField('reason', 'diverging-epoch'),
  ),
  replica(
    'truncated-to-leader-end',
    'replica.truncated',
    'a follower was ahead of its leader and had no epoch in common',
    isField('reason', 'leader-log-end'),
    NOWHERE,
  ),
  replica(
    'restarted-at-leader-start',
    'replica.truncated',
    'a follower restarted its log at the leader’s log start offset',
    isField('reason', 'leader-log-start'),
    NOWHERE,
  ),
  replica('caught-up', 'replica.caught-up', 'a follower caught up with its leader'),
  replica(
    'corrupt-batch-refused',
    'replica.append-refused',
    'a follower rejected a batch with a wrong CRC',
    failedWith('CORRUPT_MESSAGE'),
    DATA,
  ),
  replica(
    'misplaced-batch-refused',
    'replica.append-refused',
    'a follower rejected a batch that does not start at its log end',
    failedWith('OFFSET_OUT_OF_RANGE'),
    NOWHERE,
  ),
  replica(
    'offline',
    'partition.offline',
    'a replica went offline because of its disk',
    undefined,
    DATA,
  ),
  leader('committed', 'partition.high-watermark', 'a leader moved its high watermark'),
  leader('began', 'partition.leader-changed', 'a broker became a leader', asLeader),
  leader('began-alone', 'partition.leader-changed', 'a leader began alone in its ISR', (fields) => {
    return asLeader(fields) && sizeOf(fields, 'isr') === 1
  }),
  leader(
    'began-with-uncommitted',
    'partition.leader-changed',
    'a new leader had records above its high watermark',
    (fields) =>
      asLeader(fields) && numberOf(fields, 'highWatermark') < numberOf(fields, 'logEndOffset'),
  ),
  leader(
    'began-far-behind',
    'partition.leader-changed',
    'a leader began with more than ten records above its high watermark',
    (fields) =>
      asLeader(fields) && numberOf(fields, 'logEndOffset') - numberOf(fields, 'highWatermark') > 10,
  ),
  leader(
    'began-anew-in-row',
    'partition.leader-changed',
    'a partition is in its tenth leader epoch or a later one',
    (fields) => asLeader(fields) && numberOf(fields, 'leaderEpoch') >= 10,
    DATA,
  ),
  leader('none', 'partition.leader-changed', 'a partition had no leader', isField('leader', -1)),
  leader(
    'end-withheld',
    'partition.end-withheld',
    'a new leader withheld the latest offset until its high watermark caught up',
    undefined,
    DATA,
  ),
  fetch(
    'follower-fenced',
    'partition.fetch-refused',
    'a follower with an older leader epoch was rejected',
    both(byFollower, failedWith('FENCED_LEADER_EPOCH')),
  ),
  fetch(
    'follower-too-new',
    'partition.fetch-refused',
    'a follower knew of a leader epoch before its leader did',
    both(byFollower, failedWith('UNKNOWN_LEADER_EPOCH')),
  ),
  fetch(
    'follower-not-led',
    'partition.fetch-refused',
    'a fetch reached a non-leader or had a stale broker epoch',
    both(byFollower, failedWith('NOT_LEADER_OR_FOLLOWER')),
  ),
  fetch(
    'consumer-fenced',
    'partition.fetch-refused',
    'a consumer with an older leader epoch was rejected',
    both(byConsumer, failedWith('FENCED_LEADER_EPOCH')),
  ),
  fetch(
    'consumer-too-new',
    'partition.fetch-refused',
    'a consumer knew of a leader epoch before the broker did',
    both(byConsumer, failedWith('UNKNOWN_LEADER_EPOCH')),
  ),
  fetch(
    'follower-diverging',
    'partition.fetch-diverging',
    'a leader returned a diverging epoch',
    byFollower,
  ),
  fetch(
    'follower-out-of-range',
    'partition.fetch-out-of-range',
    'a follower’s position was outside of its leader’s log',
    byFollower,
    NOWHERE,
  ),
  fetch(
    'consumer-out-of-range',
    'partition.fetch-out-of-range',
    'a consumer’s position was outside of the log',
    byConsumer,
    NOWHERE,
  ),
  fetch(
    'lookup-fenced',
    'partition.lookup-refused',
    'ListOffsets with an older leader epoch was rejected',
    failedWith('FENCED_LEADER_EPOCH'),
    DATA,
  ),
  fetch(
    'lookup-too-new',
    'partition.lookup-refused',
    'ListOffsets knew of a leader epoch before the broker did',
    failedWith('UNKNOWN_LEADER_EPOCH'),
    DATA,
  ),
]
