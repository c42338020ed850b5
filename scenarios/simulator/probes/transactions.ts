import { contains, failedWith, isField, NOWHERE, probesOf, type EventProbe } from './event-probe.ts'

const transaction = probesOf('transaction', ['transactions'])

const CHANGED = 'transaction.state-changed'
const REFUSED = 'partition.transaction-refused'
const inState = (state: string) => isField('state', state)

export const TRANSACTION_PROBES: readonly EventProbe[] = [
  transaction('began', 'a transaction added its first partition')
    .on(CHANGED)
    .when(inState('Ongoing')),
  transaction('commit-decided', 'a transaction entered PrepareCommit')
    .on(CHANGED)
    .when(inState('PrepareCommit')),
  transaction('abort-decided', 'a transaction entered PrepareAbort')
    .on(CHANGED)
    .when(inState('PrepareAbort')),
  transaction('markers-started', 'a coordinator started to send transaction markers'),
  transaction('committed', 'a transaction was committed')
    .on(CHANGED)
    .when(inState('CompleteCommit')),
  transaction('aborted', 'a transaction was aborted').on(CHANGED).when(inState('CompleteAbort')),
  transaction('timed-out', 'a transaction timed out'),
  transaction('markers-refused', 'a partition rejected a marker with an old epoch').expectedIn(
    NOWHERE,
  ),
  transaction('session-began', 'a producer initialized its transactional ID').on(
    'client.transactions-initialized',
  ),
  transaction('producer-fenced', 'a producer was fenced')
    .on('client.transaction-failed')
    .when(isField('severity', 'fatal'), contains('why', 'newer producer')),
  transaction('must-abort', 'a transaction has failed and can only be aborted')
    .on('client.transaction-failed')
    .when(isField('severity', 'abortable')),
  transaction('late-write-refused', 'a write to a finished transaction was rejected').on(REFUSED),
  transaction('write-of-the-fenced-refused', 'a write from a fenced producer was rejected')
    .on(REFUSED)
    .when(failedWith('PRODUCER_FENCED'))
    .expectedIn(NOWHERE),
]
