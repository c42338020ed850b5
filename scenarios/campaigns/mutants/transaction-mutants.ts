import { mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in transactions: in the coordinator, in partitions, in group offsets and in the client. */
export const TRANSACTION_MUTANTS: readonly Mutant[] = mutantsOf('transactions', [
  {
    name: 'markers-before-the-decision',
    says: 'markers are sent once the decision is in the coordinator’s local log, before it is replicated',
    invariants: ['transaction-log-valid', 'atomic-transactions'],
    file: 'broker/transaction/transaction-shard.ts',
    find: 'onAppended: () => this.#remember(next),',
    replace: `onAppended: () => {
        this.#remember(next)
        if (isPrepared(next.state)) this.#startMarkers(next)
      },`,
  },
  {
    name: 'complete-before-the-last-marker',
    says: 'a transaction is completed while one partition still lacks its marker',
    invariants: ['transaction-log-valid', 'transactions-end'],
    file: 'broker/transaction/marker-task.ts',
    find: 'if (this.#remaining.size > 0) return',
    replace: 'if (this.#remaining.size > 1) return',
  },
  {
    name: 'abort-forgets-a-partition',
    says: 'the last partition of an aborted transaction gets no marker, so its consumers block forever',
    invariants: ['transaction-log-valid', 'transactions-end'],
    file: 'broker/transaction/marker-task.ts',
    find: 'this.#remaining = transaction.partitions\n',
    replace: `const all = [...transaction.partitions]
    const forgotten = transaction.state === 'PrepareAbort' && all.length > 1 ? all.slice(-1) : []
    this.#remaining = transaction.partitions.without(forgotten)
`,
  },
  {
    name: 'new-partitions-replace-the-old',
    says: 'a partition added to a transaction replaces those already in it',
    invariants: [
      'zombie-producers-fenced',
      'transactions-end',
      'atomic-transactions',
      'transaction-log-valid',
      'requests-complete',
    ],
    file: 'broker/transaction/transaction.ts',
    find: 'partitions: before.partitions.with(added),',
    replace: 'partitions: PartitionSet.of(added),',
  },
  {
    name: 'every-marker-commits',
    says: 'an aborted transaction gets commit markers',
    invariants: [
      'transaction-log-valid',
      'no-aborted-reads',
      'atomic-transactions',
      'exactly-once-processing',
    ],
    file: 'broker/transaction/marker-queue.ts',
    find: "transactionResult: transaction.state === 'PrepareCommit',",
    replace: "transactionResult: transaction.state.startsWith('Prepare'),",
  },
  {
    name: 'decided-ends-not-taken-up',
    says: 'a new coordinator does not complete the transactions that its predecessor had prepared',
    invariants: ['transactions-end', 'requests-complete', 'last-stable-offset-correct'],
    file: 'broker/transaction/transaction-shard.ts',
    find: 'if (prepared.length === 0) return NO_OUTCOME',
    replace: 'if (prepared.length >= 0) return NO_OUTCOME',
  },
  {
    name: 'new-producer-keeps-the-epoch',
    says: 'InitProducerId does not bump the epoch, so the previous producer is not fenced',
    invariants: [
      'zombie-producers-fenced',
      'no-duplicates',
      'sequence-gaps-rejected',
      'atomic-transactions',
    ],
    file: 'broker/transaction/transaction.ts',
    find: 'const bumped = producerEpoch + 1\n',
    replace: 'const bumped = Math.max(0, producerEpoch)\n',
  },
  {
    name: 'timeout-abort-without-epoch-bump',
    says: 'a timed-out transaction is aborted without an epoch bump, so its producer unknowingly continues in a new one',
    invariants: [
      'transactions-isolated',
      'atomic-transactions',
      'exactly-once-processing',
      'reads-in-order',
      'no-aborted-reads',
      'zombie-producers-fenced',
      'transactions-end',
    ],
    file: 'broker/transaction/end-transaction.ts',
    find: 'const plan = planOf(false, 2, mustRotate ? newProducerId : null)',
    replace: 'const plan = planOf(false, 0, mustRotate ? newProducerId : null)',
  },
  {
    name: 'late-end-ends-the-next',
    says: 'a delayed EndTxn ends the next transaction, as in transaction protocol 1 (KAFKA-17754)',
    invariants: [
      'atomic-transactions',
      'no-aborted-reads',
      'no-dirty-reads',
      'transactions-isolated',
      'zombie-producers-fenced',
      'exactly-once-processing',
    ],
    file: 'broker/transaction/end-transaction.ts',
    find: `    return isCurrentEpoch
      ? prepareBumped(transaction, isCommit, false, context)`,
    replace: `    return isCurrentEpoch || isRetryOverBump
      ? prepareBumped(transaction, isCommit, false, context)`,
  },
  {
    name: 'fenced-before-markers',
    says: 'a producer that aborts before its previous transaction’s markers are written is fenced',
    invariants: ['current-producer-not-fenced'],
    file: 'broker/transaction/end-transaction.ts',
    find: 'if (isInTransition(context)) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)',
    replace: `if (context.isPending) return respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
  if (isInTransition(context)) {
    const isNext = request.producerEpoch === transaction.producerEpoch
    return respondWith(isNext ? ErrorCode.PRODUCER_FENCED : ErrorCode.CONCURRENT_TRANSACTIONS)
  }`,
  },
  {
    name: 'late-writes-join-the-open-transaction',
    says: 'a delayed write from an older transaction joins the producer’s open transaction',
    invariants: ['old-producer-epoch-rejected', 'transactions-isolated', 'atomic-transactions'],
    file: 'broker/log/producer-state.ts',
    find: 'producer.txnFirstOffset >= 0 && producer.epoch === epoch',
    replace: 'producer.txnFirstOffset >= 0 && producer.epoch >= epoch',
    also: {
      find: 'return epoch < producer.epoch',
      replace: 'return epoch < 0',
    },
  },
  {
    name: 'unverified-writes-taken',
    says: 'a leader verifies a transaction with the coordinator but ignores the result (before KIP-890)',
    invariants: [
      'transactions-end',
      'zombie-producers-fenced',
      'last-stable-offset-correct',
      'requests-complete',
    ],
    file: 'broker/replica/produce/transactional-appends.ts',
    find: 'if (error !== undefined) results.errors.set(index, error)',
    replace: 'if (error === ErrorCode.NOT_COORDINATOR) results.errors.set(index, error)',
  },
  {
    name: 'last-stable-offset-one-too-far',
    says: 'the last stable offset is one too high, which exposes the first record of an open transaction',
    invariants: ['last-stable-offset-correct', 'reads-are-stable'],
    file: 'broker/log/local-log.ts',
    find: 'return Math.min(this.highWatermark, unstable)',
    replace: 'return Math.min(this.highWatermark, unstable + 1)',
  },
  {
    name: 'stable-before-the-marker-is-replicated',
    says: 'a transaction counts as decided once its marker is in the leader’s log, before it is replicated',
    invariants: ['last-stable-offset-correct', 'reads-are-stable'],
    file: 'broker/log/producer-state.ts',
    find: 'for (const ended of this.#unreplicated) first = Math.min(first, ended.firstOffset)',
    replace: '',
  },
  {
    name: 'committed-readers-see-open-transactions',
    says: 'isolation.level=read_committed reads up to the high watermark',
    invariants: ['reads-are-stable', 'no-dirty-reads', 'no-aborted-reads'],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'return reader.isCommittedOnly ? log.lastStableOffset : log.highWatermark',
    replace: 'return reader.isCommittedOnly ? log.highWatermark : log.highWatermark',
  },
  {
    name: 'aborted-list-lost-at-a-truncation',
    says: 'a replica that truncates its log forgets the aborted transactions below the truncation point',
    invariants: [
      'aborted-index-matches-log',
      'no-aborted-reads',
      'replicas-converge',
      'reads-are-stable',
    ],
    file: 'broker/log/aborted-transactions.ts',
    find: 'while (count > 0 && this.#at(count - 1).lastOffset >= offset) count -= 1',
    replace: 'if (offset > 0) count = 0',
  },
  {
    name: 'aborted-list-ends-too-early',
    says: 'the search for aborted transactions stops at the first entry with no open transaction before the range',
    invariants: ['aborted-index-matches-log', 'no-aborted-reads', 'reads-are-stable'],
    file: 'broker/log/aborted-transactions.ts',
    find: 'if (transaction.lastStableOffset >= to) return true',
    replace: 'if (transaction.lastStableOffset >= from) return true',
  },
  {
    name: 'pending-offsets-not-waited-for',
    says: 'OffsetFetch returns the old offset while a transaction with a newer one is being committed',
    invariants: ['exactly-once-processing'],
    file: 'broker/group/offsets.ts',
    find: 'if (requireStable && store.isPending(groupId, name, partitionIndex)) {',
    replace: 'if (requireStable && store.isPending(groupId, name, -1 - partitionIndex)) {',
  },
  {
    name: 'offsets-of-open-transactions-count',
    says: 'a transactional offset commit takes effect as soon as it is written',
    invariants: ['exactly-once-processing', 'reads-in-order'],
    file: 'broker/group/offset-store.ts',
    find: 'if (producerId === NO_PRODUCER_ID) {',
    replace: 'if (producerId >= NO_PRODUCER_ID) {',
  },
  {
    name: 'offsets-of-aborted-transactions-count',
    says: 'transactional offset commits take effect even when the transaction aborts',
    invariants: ['exactly-once-processing', 'reads-in-order'],
    file: 'broker/group/offset-store.ts',
    find: 'if (table === undefined || !isCommitted) return',
    replace: 'if (table === undefined) return',
  },
  {
    name: 'transaction-forgotten-while-loading',
    says: 'a new coordinator forgets open transactions and starts new ones in their place',
    invariants: ['transaction-log-valid', 'transactions-end', 'atomic-transactions', 'CRASH'],
    file: 'broker/transaction/transaction-shard.ts',
    find: 'if (transaction === null || value === null) this.#entries.delete(transactionalId)',
    replace: `const isPast = !this.#isLoaded && transaction?.state === 'Ongoing'
    if (transaction === null || value === null || isPast) this.#entries.delete(transactionalId)`,
  },
  {
    name: 'commit-overlooks-a-lost-batch',
    says: 'the client commits a transaction although one of its batches failed while the commit was waiting',
    invariants: ['atomic-transactions'],
    file: 'src/client/producer/sender.ts',
    find: `      this.#options.transactions?.onBatchFailed(error)
      if (!batch.isDone) this.#fail(batch, error)`,
    replace: `      this.#fail(batch, error)
      this.#options.transactions?.onBatchFailed(error)`,
  },
])
