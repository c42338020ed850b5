// A copier process: node copy-main.ts '{"bootstrapServers": ..., ...}'. It exits when its standard
// input closes, so that it cannot outlive its parent.
import { createClient } from '../../../../src/client/index.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import type { CopyTask } from './copy-process.ts'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'

const REPLACED_EXIT_CODE = 3

process.stdin.on('end', () => process.exit(0)).resume()
const task = JSON.parse(process.argv[2] ?? '{}') as CopyTask
try {
  await copy(task)
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`)
  process.exit(REPLACED_EXIT_CODE)
}

/** Runs a consume-transform-produce loop. After any error, the next process takes over. */
async function copy({ bootstrapServers, transactionalId, partitions, from, into }: CopyTask) {
  const client = createClient({
    bootstrapServers,
    clientId: transactionalId,
    ports: realPorts(),
  })
  const producer = client.producer({
    'transactional.id': transactionalId,
    'transaction.timeout.ms': '20000',
    'request.timeout.ms': '5000',
    'batch.size': '262144',
    'linger.ms': '5',
  })
  const consumer = client.consumer({
    'group.id': transactionalId,
    'enable.auto.commit': 'false',
    'auto.offset.reset': 'earliest',
    'isolation.level': 'read_committed',
    'max.poll.records': '5000',
    'request.timeout.ms': '5000',
  })
  // This fences the previous process and ends its open transaction, so the offsets are stable.
  await producer.initTransactions()
  consumer.assign(partitions.map((partition) => ({ topic: from, partition })))
  for (;;) {
    const records = await consumer.poll(500)
    if (records.length === 0) continue
    const next = new Map<number, number>()
    producer.beginTransaction()
    for (const { partition, value, offset } of records) {
      next.set(partition, offset + 1)
      // A failed send makes the commit fail.
      producer.produce({ topic: into, partition, value }, () => undefined)
    }
    const offsets = [...next].map(([partition, offset]) => ({ topic: from, partition, offset }))
    await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata())
    await producer.commitTransaction()
  }
}
