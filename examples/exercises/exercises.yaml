# The exercises of `kafkette exercise`, in the order of the course. The hints give the answers away.
exercises:
  - name: ignored-send
    lesson: records
    task: Copy each order to "payments". No order may be lost, even if a broker rejects a write.
    expect: { output: payments, guarantee: at-least-once, values: input }
    faults:
      - { fault: error, api: Produce, error: UNKNOWN_SERVER_ERROR }
    hints:
      - A send returns before the broker has responded. When does your program learn that it failed?
      - The consumer commits an order's offset whether or not the send has succeeded, so it never reads that order again.
      - Wait for the result of the send before the offset is committed. If it has failed, send again, or exit without a commit.

  - name: order-by-key
    lesson: keys
    task: Copy each order to "payments". A reader of that topic must get each customer's orders in their original order.
    expect: { output: payments, guarantee: ordered, values: input }
    faults:
      - { fault: lost-request, before: Produce }
    hints:
      - Kafka keeps records in order only within one partition.
      - The producer chooses a partition from the hash of the record's key. Which records have the same key?
      - Use the customer as the key, instead of the order's ID.

  - name: rebalance
    lesson: groups
    task: Copy each order to "payments". No order may be lost when the group rebalances.
    expect: { output: payments, guarantee: at-least-once, values: input }
    faults:
      # Orders arrive while the consumer waits to rejoin. The newer group protocol has no JoinGroup.
      - { fault: delay, before: JoinGroup, for: 1s, overlaps: true, optional: true, timeout: 5s }
      - { fault: rebalance }
    hints:
      - Orders keep arriving while the group rebalances. Where does your consumer continue afterwards?
      - The group's committed offsets already say which orders any member has handled.
      - Remove the code that skips orders after a rebalance. A consumer starts each new partition at its committed offset.

  - name: early-commit
    lesson: offsets
    task: Copy each order to "payments". No order may be lost, even if the program is killed.
    expect: { output: payments, guarantee: at-least-once, values: input }
    faults:
      # A solution with transactions sends no OffsetCommit, so that request cannot be the trigger.
      - { fault: kill, target: app, before: Produce, topic: payments }
      # A commit on a timer is early only during a slow write. The default interval is 5 s.
      - { fault: delay, before: Produce, topic: payments, for: 5500ms }
      - { fault: kill-if-ahead, optional: true }
    hints:
      - After a restart, a consumer continues at its committed offset.
      - A commit says that an order is finished. Is that true at the line where your program commits?
      - Commit the offset after the broker has acknowledged the payment, and not before.

  - name: poison-record
    lesson: lag
    task: Copy each order to "payments". Copy an order without a customer to "invalid-orders" instead.
    deadLetter:
      topic: invalid-orders
      record: { key: '{customer}', value: { id: '{id}', amount: '{amount}' } }
    expect: { output: payments, guarantee: at-least-once, values: input }
    faults:
      - { fault: lost-request, before: Produce }
    hints:
      - A consumer reads a partition in order, so one record that always fails blocks all those behind it.
      - Neither a retry nor a restart can repair an invalid order. Skipping it would lose it.
      - Catch the error of an order without a customer, send its value to "invalid-orders", and continue.

  - name: acks
    lesson: acks
    task: Copy each order to "payments". No order may be lost, even if a broker crashes.
    expect: { output: payments, guarantee: at-least-once, values: input }
    faults:
      - { fault: kill, before: Produce, topic: payments, unreplicated: true }
    hints:
      - The broker acknowledged the lost record. How many replicas had it at that time?
      - When a leader crashes, a follower takes over with only the records that it has fetched.
      - Set acks to "all", or -1, so that the leader waits for the in-sync replicas.

  - name: retry-duplicates
    lesson: idempotence
    task: Copy each order to "payments" exactly once, even if a connection breaks.
    expect: { output: payments, guarantee: exactly-once, values: input }
    faults:
      - { fault: lost-request, before: Produce }
      - { fault: lost-response, after: Produce }
    hints:
      - Without a response, the producer cannot know whether the broker has the record, so it sends it again.
      - Without retries, you would lose records instead. The broker must be able to recognize a retry.
      - Turn on the producer's idempotence, which gives each batch a sequence number.

  - name: transaction
    lesson: transactions
    task: Copy each order to "payments" exactly once, even if the program is killed.
    expect: { output: payments, guarantee: exactly-once, values: input }
    faults:
      # Every solution commits offsets in one of these two ways, with or without transactions.
      - { fault: kill, target: app, before: [OffsetCommit, TxnOffsetCommit] }
      - { fault: kill, target: app, after: [OffsetCommit, TxnOffsetCommit] }
    hints:
      - Your program makes two writes for an order, the payment and the offset. What if it is killed between them?
      - Swapping the two would lose the order instead. They must succeed or fail together.
      - Send the consumer's offsets to the transaction before you commit it, instead of committing them with the consumer.
