import { DATA, failedWith, probesOf, REPLICATED, type EventProbe } from './event-probe.ts'

const produce = probesOf('produce', DATA)

export const PRODUCING_PROBES: readonly EventProbe[] = [
  produce(
    'leader-lost-while-waiting',
    'produce.unanswered',
    'leadership moved while a Produce request waited for replication',
    failedWith('NOT_LEADER_OR_FOLLOWER'),
    REPLICATED,
  ),
  produce(
    'timed-out-while-waiting',
    'produce.unanswered',
    'a Produce request timed out after the append',
    failedWith('REQUEST_TIMED_OUT'),
    REPLICATED,
  ),
  produce(
    'too-few-after-append',
    'produce.unanswered',
    'the ISR fell below min.insync.replicas after an append',
    failedWith('NOT_ENOUGH_REPLICAS_AFTER_APPEND'),
  ),
  produce(
    'too-few-before-append',
    'partition.append-refused',
    'a Produce request was rejected because of min.insync.replicas',
    failedWith('NOT_ENOUGH_REPLICAS'),
    REPLICATED,
  ),
  produce(
    'repeat-answered',
    'partition.repeat-answered',
    'a duplicate batch was acknowledged with its original offset',
  ),
  produce(
    'gap-refused',
    'partition.append-refused',
    'a gap in a producer’s sequence was rejected',
    failedWith('OUT_OF_ORDER_SEQUENCE_NUMBER'),
  ),
  produce(
    'old-epoch-refused',
    'partition.append-refused',
    'a batch with an older producer epoch was rejected',
    failedWith('INVALID_PRODUCER_EPOCH'),
  ),
]
