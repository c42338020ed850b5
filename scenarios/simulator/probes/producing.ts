import { DATA, failedWith, probesOf, REPLICATED, type EventProbe } from './event-probe.ts'

const produce = probesOf('produce', DATA)

export const PRODUCING_PROBES: readonly EventProbe[] = [
  produce(
    'leader-lost-while-waiting',
    'leadership moved while a Produce request waited for replication',
  )
    .on('produce.unanswered')
    .when(failedWith('NOT_LEADER_OR_FOLLOWER'))
    .expectedIn(REPLICATED),
  produce('timed-out-while-waiting', 'a Produce request timed out after the append')
    .on('produce.unanswered')
    .when(failedWith('REQUEST_TIMED_OUT'))
    .expectedIn(REPLICATED),
  produce('too-few-after-append', 'the ISR fell below min.insync.replicas after an append')
    .on('produce.unanswered')
    .when(failedWith('NOT_ENOUGH_REPLICAS_AFTER_APPEND')),
  produce('too-few-before-append', 'a Produce request was rejected because of min.insync.replicas')
    .on('partition.append-refused')
    .when(failedWith('NOT_ENOUGH_REPLICAS'))
    .expectedIn(REPLICATED),
  produce('repeat-answered', 'a duplicate batch was acknowledged with its original offset').on(
    'partition.repeat-answered',
  ),
  produce('gap-refused', 'a gap in a producer’s sequence was rejected')
    .on('partition.append-refused')
    .when(failedWith('OUT_OF_ORDER_SEQUENCE_NUMBER')),
  produce('old-epoch-refused', 'a batch with an older producer epoch was rejected')
    .on('partition.append-refused')
    .when(failedWith('INVALID_PRODUCER_EPOCH')),
]
