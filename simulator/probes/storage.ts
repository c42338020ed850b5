import {
  ALL,
  DATA,
  isField,
  NOWHERE,
  numberOf,
  probesOf,
  REPLICATED,
  contains,
  type EventProbe,
} from './event-probe.ts'

const log = probesOf('log', DATA)
const node = probesOf('node', ALL)
const disk = probesOf('disk', ALL)

export const STORAGE_PROBES: readonly EventProbe[] = [
  log('rolled', 'log.rolled', 'a log rolled a new segment', undefined, REPLICATED),
  log('rolled-often', 'log.rolled', 'a log rolled at offset 1000 or later', (fields) => {
    return numberOf(fields, 'baseOffset') >= 1000
  }),
  log('truncated', 'log.truncated', 'a log was truncated', undefined, REPLICATED),
  log('segment-recovered', 'log.segment-recovered', 'a segment was recovered after a crash'),
  log(
    'recovered-from-recovery-point',
    'log.segment-recovered',
    'log recovery started at a recovery point',
    (fields) => numberOf(fields, 'recoveryPoint') > 0,
  ),
  log('segment-compacted', 'log.segment-compacted', 'a segment was compacted'),
  log('swap-finished', 'log.swap-finished', 'a recovery finished the swap of a compacted segment'),
  log('tail-cut', 'log.tail-cut', 'log recovery truncated a corrupt tail'),
  log(
    'tail-cut-for-crc',
    'log.tail-cut',
    'log recovery truncated a tail with an invalid CRC',
    contains('problem', 'CRC'),
  ),
  log(
    'tail-cut-short',
    'log.tail-cut',
    'log recovery truncated less than a batch header',
    (fields) => {
      return numberOf(fields, 'cutBytes') < 61
    },
  ),
  log(
    'segments-dropped',
    'log.segments-dropped',
    'log recovery deleted the segments after a corrupt one',
    undefined,
    NOWHERE,
  ),
  log('index-rebuilt', 'log.index-rebuilt', 'an index was rebuilt'),
  log(
    'behind-recovery-point',
    'log.behind-recovery-point',
    'a log ended before its recovery point',
  ),
  log(
    'odd-producer',
    'log.odd-producer',
    'a follower appended a batch that a leader would reject',
    undefined,
    NOWHERE,
  ),
  log('flush-failed', 'log.flush-failed', 'an fsync of a log failed'),
  log(
    'flush-without-room',
    'log.flush-failed',
    'an fsync failed because the disk was full',
    isField('code', 'ENOSPC'),
    NOWHERE,
  ),
  log('append-failed', 'log.storage-error', 'an append to a log failed'),
  log(
    'append-without-room',
    'log.storage-error',
    'an append failed because the disk was full',
    isField('code', 'ENOSPC'),
  ),
  log(
    'append-with-io-error',
    'log.storage-error',
    'an append failed with an I/O error',
    isField('code', 'EIO'),
  ),
  log('start-raised', 'log.start-raised', 'a log start offset advanced', undefined, NOWHERE),
  log('segments-deleted', 'log.segments-deleted', 'retention deleted segments', undefined, NOWHERE),
  node('failed', 'node.failed', 'a node stopped after a fatal error', undefined, DATA),
  node(
    'crashed',
    'node.crashed',
    'a node crashed without losing writes',
    isField('losesUnsynced', false),
  ),
  node('lost-power', 'node.crashed', 'a node lost power', isField('losesUnsynced', true)),
  node(
    'crashed-silently',
    'node.crashed',
    'a node crashed without resetting its connections',
    isField('isSilent', true),
    NOWHERE,
  ),
  node('restarted', 'node.restarted', 'a node restarted'),
  node('restarted-often', 'node.restarted', 'a node restarted at least three times', (fields) => {
    return numberOf(fields, 'incarnation') >= 3
  }),
  node('paused', 'node.paused', 'a node was paused'),
  node(
    'resumed-with-backlog',
    'node.resumed',
    'a node resumed with more than ten pending events',
    (fields) => {
      return numberOf(fields, 'backlog') > 10
    },
  ),
  node('wiped', 'node.wiped', 'a node lost its disk', undefined, DATA),
  node('set-back', 'node.backup-restored', 'a node restarted from a disk backup', undefined, DATA),
  disk('lost-tail', 'disk.lost-tail', 'a power cut lost the unsynced tail of a file'),
  disk(
    'lost-long-tail',
    'disk.lost-tail',
    'a power cut lost more than 1000 bytes of a file',
    (fields) => {
      return numberOf(fields, 'lostBytes') > 1000
    },
  ),
  disk('lost-names', 'disk.lost-names', 'a power cut undid file creations or renames'),
  disk('lost-settings', 'store.lost-changes', 'a power cut lost entries of the store'),
]
