import {
  both,
  failedWith,
  isField,
  NOWHERE,
  probesOf,
  tells,
  type EventProbe,
} from './event-probe.ts'

const transaction = probesOf('transaction', ['transactions'])

const CHANGED = 'transaction.state-changed'
const REFUSED = 'partition.transaction-refused'
const inState = (state: string) => isField('state', state)

/** What happens to transactions, at their coordinators and on partitions. */
export const TRANSACTION_PROBES: readonly EventProbe[] = [
  transaction('began', CHANGED, 'a transaction has its first partition', inState('Ongoing')),
  transaction(
    'commit-decided',
    CHANGED,
    'a commit is in the log of the coordinator, its markers are not written',
    inState('PrepareCommit'),
  ),
  transaction(
    'abort-decided',
    CHANGED,
    'an abort is in the log of the coordinator, its markers are not written',
    inState('PrepareAbort'),
  ),
  transaction(
    'markers-started',
    'transaction.markers-started',
    'the end of a transaction is decided for good, and its markers leave',
  ),
  transaction(
    'committed',
    CHANGED,
    'all markers of a commit are written',
    inState('CompleteCommit'),
  ),
  transaction('aborted', CHANGED, 'all markers of an abort are written', inState('CompleteAbort')),
  transaction('timed-out', 'transaction.timed-out', 'a transaction was open for too long'),
  transaction(
    'markers-refused',
    'transaction.markers-refused',
    'a partition knows of a newer epoch than a marker has',
    undefined,
    NOWHERE,
  ),
  transaction(
    'session-began',
    'client.transactions-initialized',
    'a producer has taken over its transactional id',
  ),
  transaction(
    'producer-fenced',
    'client.transaction-failed',
    'a producer found itself replaced',
    both(isField('severity', 'fatal'), tells('why', 'newer producer')),
  ),
  transaction(
    'must-abort',
    'client.transaction-failed',
    'a transaction has failed and can only be aborted',
    isField('severity', 'abortable'),
  ),
  transaction('late-write-refused', REFUSED, 'a write to a transaction that is over was refused'),
  transaction(
    'write-of-the-fenced-refused',
    REFUSED,
    'a write of a producer that was replaced was refused',
    failedWith('PRODUCER_FENCED'),
    NOWHERE,
  ),
]
