import { expect } from 'vitest'

export const DEFAULTS = 'the defaults'

const SWITCH = 'Some keys switch partition; their old records stay'
const SUCCEEDS = 'The write succeeds'
const REJECTED = 'The leader rejects the write'
const TIMES_OUT = 'The request times out'
const TRUNCATES = 'It deletes them from its log'

/** The answers to the rounds of each portable lesson, by the one setting that was changed. */
export const EXPECTED_ANSWERS: Readonly<Record<string, Readonly<Record<string, unknown[]>>>> = {
  records: {
    [DEFAULTS]: ['0, 1, 2', 'Offset 0', '4 records', '5 records'],
    'consumer.auto.offset.reset=latest': ['0, 1, 2', 'Offset 0', '0 records', '5 records'],
  },
  retention: {
    [DEFAULTS]: ['0 records', 'Offset 4'],
    'topic.retention.ms=604800000': ['4 records', 'Offset 1'],
  },
  'unclean-election': {
    [DEFAULTS]: ['Both are acknowledged', 'The follower becomes the leader', '2 records'],
    'topic.unclean.leader.election.enable=false': [
      'Both are acknowledged',
      'It has no leader',
      '4 records',
    ],
  },
  controller: {
    [DEFAULTS]: ['The topic is created', 'A follower', TIMES_OUT],
    'admin.default.api.timeout.ms=500': [TIMES_OUT, 'A follower', TIMES_OUT],
  },
  'consumer-protocol': {
    [DEFAULTS]: ['1 partition', '1 member'],
    'consumer.group.protocol=classic': ['3 partitions', '2 members'],
  },
  'share-groups': {
    [DEFAULTS]: ['3 printers', '5 times', 'Another member gets it'],
    'printers.share.acknowledgement.mode=implicit': [
      '3 printers',
      '1 time',
      'Another member gets it',
    ],
  },
  keys: {
    [DEFAULTS]: ['1 partition', SWITCH],
    // The partitions are random.
    'shop.partitioner.ignore.keys=true': [expect.stringMatching(/^[123] partition/), SWITCH],
  },
  acks: {
    [DEFAULTS]: ['acks=0', 'acks=0 and acks=1', '3 records'],
    'topic.max.message.bytes=5000': ['All three', 'acks=0 and acks=1', '3 records'],
  },
  isr: {
    [DEFAULTS]: [SUCCEEDS, REJECTED, '3 replicas'],
    'topic.min.insync.replicas=1': [SUCCEEDS, SUCCEEDS, '3 replicas'],
    'topic.min.insync.replicas=3': [REJECTED, REJECTED, '3 replicas'],
    'shop.acks=1': [SUCCEEDS, SUCCEEDS, '3 replicas'],
  },
  failover: {
    [DEFAULTS]: ['3 records', TRUNCATES],
    'hasty-shop.acks=0': ['3 records', TRUNCATES],
    'hasty-shop.acks=all': ['5 records', TRUNCATES],
  },
  groups: {
    [DEFAULTS]: ['3 members', '3 members'],
    'consumers.session.timeout.ms=12000': ['3 members', '3 members'],
  },
  offsets: {
    [DEFAULTS]: ['Offset 4', '4 records', '2 records'],
    'shipping.auto.offset.reset=latest': ['Offset 4', '0 records', '2 records'],
  },
  lag: {
    [DEFAULTS]: ['4 records', '4 records', '0 records'],
    'billing-1.enable.auto.commit=true': ['4 records', '0 records', '0 records'],
  },
  idempotence: {
    [DEFAULTS]: ['2 times', '1 time'],
    'till.retries=0': ['1 time', '1 time'],
    'safe-till.enable.idempotence=false': ['2 times', '2 times'],
  },
  transactions: {
    [DEFAULTS]: ['1 record', '2 records'],
    'audit.isolation.level=read_uncommitted': ['4 records', '4 records'],
  },
  delivery: {
    [DEFAULTS]: ['0 receipts', '2 receipts', '1 receipt'],
    'receipt reader.isolation.level=read_uncommitted': ['0 receipts', '2 receipts', '2 receipts'],
  },
  compaction: {
    [DEFAULTS]: ['1, 4, 5', 'Only the tombstone'],
    'topic.min.compaction.lag.ms=86400000': [
      '0, 1, 2, 3, 4, 5',
      'The tombstone and at least one address',
    ],
  },
  connect: {
    [DEFAULTS]: ['4 tasks', '2 tasks'],
    'connector.tasks.max=2': ['2 tasks', '1 task'],
  },
}
