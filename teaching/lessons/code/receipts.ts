import type { Configs } from '../api/settings.ts'
import { poll, subscribe } from './consumers.ts'
import { code, comment, explain, sequence, show, type Fragment, type Texts } from './fragment.ts'
import { createProducer } from './producers.ts'

/** Writes a receipt for each payment, and commits the payment's offset before or after that. */
export function writeReceipts(configs: Configs, commits: 'before' | 'after'): readonly Fragment[] {
  const commit: Texts = {
    javascript: code`
      await consumer.commitOffsets([{
        topic: 'payments', partition: 0,
        offset: String(+message.offset + 1),
      }])`,
    python: 'consumer.commit(\n    record, asynchronous=False)',
    java: `consumer.commitSync(${javaOffsets()});`,
  }
  const write = writeReceipt('producer')
  const body =
    commits === 'before' ? sequence(commit, crash(), write) : sequence(write, crash(), commit)

  return [createProducer(), subscribe('payments', configs), ...show(poll(configs, body))]
}

/** Like `writeReceipts`, with both steps in one transaction. */
export function writeReceiptsOnce(
  consumer: Configs,
  producer: Configs,
  reader: Configs,
): readonly Fragment[] {
  const initialize: Texts = {
    javascript: '',
    python: 'producer.init_transactions()',
    java: 'producer.initTransactions();',
  }
  const begin: Texts = {
    javascript: 'const txn =\n  await producer.transaction()',
    python: 'producer.begin_transaction()',
    java: 'producer.beginTransaction();',
  }
  const addOffset: Texts = {
    javascript: code`
      const partitions = [{
        partition: 0,
        offset: String(+message.offset + 1),
      }]
      await txn.sendOffsets({
        consumerGroupId: '${consumer['group.id'] ?? false}',
        topics: [
          { topic: 'payments', partitions }],
      })`,
    python: code`
      producer.send_offsets_to_transaction(
          consumer.position(
              consumer.assignment()),
          consumer.consumer_group_metadata())`,
    java: code`
      producer.sendOffsetsToTransaction(
        ${javaOffsets()},
        consumer.groupMetadata());`,
  }
  const commit: Texts = {
    javascript: 'await txn.commit()',
    python: 'producer.commit_transaction()',
    java: 'producer.commitTransaction();',
  }

  const note = `The receipts are read with isolation.level=${reader['isolation.level']}.`
  const loop = poll(consumer, sequence(begin, writeReceipt('txn'), addOffset, crash(), commit))

  return [
    ...show(explain(note, createProducer(producer)), initialize),
    subscribe('payments', consumer),
    ...show(loop),
  ]
}

function crash(): Texts {
  return comment('At pay-2, app-1 crashes here.')
}

function writeReceipt(kafkajsSender: string): Texts {
  return {
    javascript: code`
      const { key } = message
      await ${kafkajsSender}.send({
        topic: 'receipts',
        messages: [{ key, value: 'paid' }],
      })`,
    python: code`
      producer.produce(
          "receipts", key=record.key(),
          value="paid")
      producer.flush()`,
    java: code`
      producer.send(new ProducerRecord<>(
        "receipts", record.key(), "paid")
      ).get();`,
  }
}

function javaOffsets(): string {
  return code`
    Map.of(
      new TopicPartition("payments", 0),
      new OffsetAndMetadata(
        record.offset() + 1))`
}
