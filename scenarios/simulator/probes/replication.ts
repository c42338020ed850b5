import {
  atLeast,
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
  isr('shrunk', 'a follower was dropped from the ISR').on('partition.isr-shrunk'),
  isr('alone', 'an ISR shrank to just the leader')
    .on('partition.isr-shrunk')
    .when((fields) => sizeOf(fields, 'isr') === 1),
  isr('lost-two-at-once', 'two followers left the ISR together')
    .on('partition.isr-shrunk')
    .when((fields) => sizeOf(fields, 'replicas') >= 2),
  isr('expanded', 'a follower rejoined the ISR').on('partition.isr-expanded'),
  isr('whole-again', 'an ISR expanded back to three replicas')
    .on('partition.isr-expanded')
    .when((fields) => sizeOf(fields, 'isr') >= 3),
  isr('refused', 'the controller rejected a change of an ISR').on('partition.isr-refused'),
  isr('refused-as-fenced', 'an ISR change from a stale leader was rejected')
    .on('partition.isr-refused')
    .when(failedWith('FENCED_LEADER_EPOCH'))
    .expectedIn(DATA),
  isr('refused-as-overtaken', 'an ISR change with a stale partition epoch was rejected')
    .on('partition.isr-refused')
    .when(failedWith('INVALID_UPDATE_VERSION'))
    .expectedIn(DATA),
  isr('refused-as-ineligible', 'a replica was proposed that is fenced or was restarted')
    .on('partition.isr-refused')
    .when(failedWith('INELIGIBLE_REPLICA'))
    .expectedIn(DATA),
  replica('truncated', 'a follower truncated its log'),
  replica('truncated-far', 'a follower truncated more than ten records')
    .on('replica.truncated')
    .when((fields) => numberOf(fields, 'from') - numberOf(fields, 'to') > 10),
  replica('truncated-into-earlier-epoch', 'a truncation removed an entire leader epoch')
    .on('replica.truncated')
    .when((fields) => numberOf(fields, 'toEpoch') < numberOf(fields, 'fromEpoch')),
  replica('truncated-across-two-epochs', 'a truncation went back two or more leader epochs')
    .on('replica.truncated')
    .when((fields) => numberOf(fields, 'fromEpoch') - numberOf(fields, 'toEpoch') >= 2)
    .expectedIn(DATA),
  replica('truncated-within-epoch', 'a truncation stayed within one leader epoch')
    .on('replica.truncated')
    .when((fields) => fields['toEpoch'] === fields['fromEpoch'])
    .expectedIn(DATA),
  replica('truncated-to-nothing', 'a truncation emptied a log')
    .on('replica.truncated')
    .when(isField('to', 0))
    .expectedIn(NOWHERE),
  replica('truncated-as-diverging', 'a follower truncated at a diverging epoch')
    .on('replica.truncated')
    .when(isField('reason', 'diverging-epoch')),
  replica(
    'truncated-to-leader-end',
    'a follower was ahead of its leader and had no epoch in common',
  )
    .on('replica.truncated')
    .when(isField('reason', 'leader-log-end'))
    .expectedIn(NOWHERE),
  replica(
    'restarted-at-leader-start',
    'a follower restarted its log at the leader’s log start offset',
  )
    .on('replica.truncated')
    .when(isField('reason', 'leader-log-start'))
    .expectedIn(NOWHERE),
  replica('caught-up', 'a follower caught up with its leader'),
  replica('corrupt-batch-refused', 'a follower rejected a batch with a wrong CRC')
    .on('replica.append-refused')
    .when(failedWith('CORRUPT_MESSAGE'))
    .expectedIn(DATA),
  replica(
    'misplaced-batch-refused',
    'a follower rejected a batch that does not start at its log end',
  )
    .on('replica.append-refused')
    .when(failedWith('OFFSET_OUT_OF_RANGE'))
    .expectedIn(NOWHERE),
  replica('offline', 'a replica went offline because of its disk')
    .on('partition.offline')
    .expectedIn(DATA),
  leader('committed', 'a leader moved its high watermark').on('partition.high-watermark'),
  leader('began', 'a broker became a leader').on('partition.leader-changed').when(asLeader),
  leader('began-alone', 'a leader began alone in its ISR')
    .on('partition.leader-changed')
    .when(asLeader, (fields) => sizeOf(fields, 'isr') === 1),
  leader('began-with-uncommitted', 'a new leader had records above its high watermark')
    .on('partition.leader-changed')
    .when(
      asLeader,
      (fields) => numberOf(fields, 'highWatermark') < numberOf(fields, 'logEndOffset'),
    ),
  leader('began-far-behind', 'a leader began with more than ten records above its high watermark')
    .on('partition.leader-changed')
    .when(
      asLeader,
      (fields) => numberOf(fields, 'logEndOffset') - numberOf(fields, 'highWatermark') > 10,
    ),
  leader('began-anew-in-row', 'a partition is in its tenth leader epoch or a later one')
    .on('partition.leader-changed')
    .when(asLeader, atLeast('leaderEpoch', 10))
    .expectedIn(DATA),
  leader('none', 'a partition had no leader')
    .on('partition.leader-changed')
    .when(isField('leader', -1)),
  leader(
    'end-withheld',
    'a new leader withheld the latest offset until its high watermark caught up',
  )
    .on('partition.end-withheld')
    .expectedIn(DATA),
  fetch('follower-fenced', 'a follower with an older leader epoch was rejected')
    .on('partition.fetch-refused')
    .when(byFollower, failedWith('FENCED_LEADER_EPOCH')),
  fetch('follower-too-new', 'a follower knew of a leader epoch before its leader did')
    .on('partition.fetch-refused')
    .when(byFollower, failedWith('UNKNOWN_LEADER_EPOCH')),
  fetch('follower-not-led', 'a fetch reached a non-leader or had a stale broker epoch')
    .on('partition.fetch-refused')
    .when(byFollower, failedWith('NOT_LEADER_OR_FOLLOWER')),
  fetch('consumer-fenced', 'a consumer with an older leader epoch was rejected')
    .on('partition.fetch-refused')
    .when(byConsumer, failedWith('FENCED_LEADER_EPOCH')),
  fetch('consumer-too-new', 'a consumer knew of a leader epoch before the broker did')
    .on('partition.fetch-refused')
    .when(byConsumer, failedWith('UNKNOWN_LEADER_EPOCH')),
  fetch('follower-diverging', 'a leader returned a diverging epoch')
    .on('partition.fetch-diverging')
    .when(byFollower),
  fetch('follower-out-of-range', 'a follower’s position was outside of its leader’s log')
    .on('partition.fetch-out-of-range')
    .when(byFollower)
    .expectedIn(NOWHERE),
  fetch('consumer-out-of-range', 'a consumer’s position was outside of the log')
    .on('partition.fetch-out-of-range')
    .when(byConsumer)
    .expectedIn(NOWHERE),
  fetch('lookup-fenced', 'ListOffsets with an older leader epoch was rejected')
    .on('partition.lookup-refused')
    .when(failedWith('FENCED_LEADER_EPOCH'))
    .expectedIn(DATA),
  fetch('lookup-too-new', 'ListOffsets knew of a leader epoch before the broker did')
    .on('partition.lookup-refused')
    .when(failedWith('UNKNOWN_LEADER_EPOCH'))
    .expectedIn(DATA),
]
