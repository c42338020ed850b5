import {
  ALL,
  atLeast,
  contains,
  DATA,
  exceeds,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  REPLICATED,
  type EventProbe,
} from './event-probe.ts'

const log = probesOf('log', DATA)
const node = probesOf('node', ALL)
const disk = probesOf('disk', ALL)

export const STORAGE_PROBES: readonly EventProbe[] = [
  log('rolled', 'a log rolled a new segment').expectedIn(REPLICATED),
  log('rolled-often', 'a log rolled at offset 1000 or later')
    .on('log.rolled')
    .when(atLeast('baseOffset', 1000)),
  log('truncated', 'a log was truncated').expectedIn(REPLICATED),
  log('segment-recovered', 'a segment was recovered after a crash'),
  log('recovered-from-recovery-point', 'log recovery started at a recovery point')
    .on('log.segment-recovered')
    .when(exceeds('recoveryPoint', 0)),
  log('segment-compacted', 'a segment was compacted'),
  log('swap-finished', 'a recovery finished the swap of a compacted segment'),
  log('tail-cut', 'log recovery truncated a corrupt tail'),
  log('tail-cut-for-crc', 'log recovery truncated a tail with an invalid CRC')
    .on('log.tail-cut')
    .when(contains('problem', 'CRC')),
  log('tail-cut-short', 'log recovery truncated less than a batch header')
    .on('log.tail-cut')
    .when((fields) => numberOf(fields, 'cutBytes') < 61),
  log('segments-dropped', 'log recovery deleted the segments after a corrupt one').expectedIn(
    NOWHERE,
  ),
  log('index-rebuilt', 'an index was rebuilt'),
  log('behind-recovery-point', 'a log ended before its recovery point'),
  log('odd-producer', 'a follower appended a batch that a leader would reject').expectedIn(NOWHERE),
  log('flush-failed', 'an fsync of a log failed'),
  log('flush-without-room', 'an fsync failed because the disk was full')
    .on('log.flush-failed')
    .when(isField('code', 'ENOSPC'))
    .expectedIn(NOWHERE),
  log('append-failed', 'an append to a log failed').on('log.storage-error'),
  log('append-without-room', 'an append failed because the disk was full')
    .on('log.storage-error')
    .when(isField('code', 'ENOSPC')),
  log('append-with-io-error', 'an append failed with an I/O error')
    .on('log.storage-error')
    .when(isField('code', 'EIO')),
  log('start-raised', 'a log start offset advanced').expectedIn(NOWHERE),
  log('segments-deleted', 'retention deleted segments').expectedIn(NOWHERE),
  node('failed', 'a node stopped after a fatal error').expectedIn(DATA),
  node('crashed', 'a node crashed without losing writes').when(isField('losesUnsynced', false)),
  node('lost-power', 'a node lost power').on('node.crashed').when(isField('losesUnsynced', true)),
  node('crashed-silently', 'a node crashed without resetting its connections')
    .on('node.crashed')
    .when(isField('isSilent', true))
    .expectedIn(NOWHERE),
  node('restarted', 'a node restarted'),
  node('restarted-often', 'a node restarted at least three times')
    .on('node.restarted')
    .when(atLeast('incarnation', 3)),
  node('paused', 'a node was paused'),
  node('resumed-with-backlog', 'a node resumed with more than ten pending events')
    .on('node.resumed')
    .when(exceeds('backlog', 10)),
  node('wiped', 'a node lost its disk').expectedIn(DATA),
  node('set-back', 'a node restarted from a disk backup')
    .on('node.backup-restored')
    .expectedIn(DATA),
  disk('lost-tail', 'a power cut lost the unsynced tail of a file'),
  disk('lost-long-tail', 'a power cut lost more than 1000 bytes of a file')
    .on('disk.lost-tail')
    .when(exceeds('lostBytes', 1000)),
  disk('lost-names', 'a power cut undid file creations or renames'),
  disk('lost-settings', 'a power cut lost entries of the store').on('store.lost-changes'),
]
