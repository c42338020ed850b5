import {
  both,
  failedWith,
  isField,
  NOWHERE,
  probesOf,
  contains,
  type EventProbe,
} from './event-probe.ts'

const transaction = probesOf('transaction', ['transactions'])

const CHANGED = 'transaction.state-changed'
const REFUSED = 'partition.transaction-refused'
const inState = (state: string) => isField('state', state)

export const TRANSACTION_PROBES: readonly EventProbe[] = [
  transaction('began', CHANGED, 'a transaction added its first partition', inState('Ongoing')),
  transaction(
    'commit-decided',
    CHANGED,
    'a transaction entered PrepareCommit',
    inState('PrepareCommit'),
  ),
  transaction(
    'abort-decided',
    CHANGED,
    'a transaction entered PrepareAbort',
    inState('PrepareAbort'),
  ),
  transaction(
    'markers-started',
    'transaction.markers-started',
    'a coordinator started to send transaction markers',
  ),
  transaction('committed', CHANGED, 'a transaction was committed', inState('CompleteCommit')),
  transaction('aborted', CHANGED, 'a transaction was aborted', inState('CompleteAbort')),
  transaction('timed-out', 'transaction.timed-out', 'a transaction timed out'),
  transaction(
    'markers-refused',
    'transaction.markers-refused',
    'a partition rejected a marker with an old epoch',
    undefined,
    NOWHERE,
  ),
  transaction(
    'session-began',
    'client.transactions-initialized',
    'a producer initialized its transactional ID',
  ),
  transaction(
    'producer-fenced',
    'client.transaction-failed',
    'a producer was fenced',
    both(isField('severity', 'fatal'), contains('why', 'newer producer')),
  ),
  transaction(
    'must-abort',
    'client.transaction-failed',
    'a transaction has failed and can only be aborted',
    isField('severity', 'abortable'),
  ),
  transaction('late-write-refused', REFUSED, 'a write to a finished transaction was rejected'),
  transaction(
    'write-of-the-fenced-refused',
    REFUSED,
    'a write from a fenced producer was rejected',
    failedWith('PRODUCER_FENCED'),
    NOWHERE,
  ),
]
