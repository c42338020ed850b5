import { beforeAll, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

let k: Cluster

beforeAll(async () => {
  k = await startCluster({ topics: { numbers: {}, endless: { partitions: 2 }, failing: {} } })
  return () => k.stop()
})

function argsOf(tool: string, topic: string, line: string): string[] {
  return [tool, '--bootstrap-server', k.bootstrapServers, '--topic', topic, ...line.split(' ')]
}

function eventsOf({ stdout }: { readonly stdout: string }): Record<string, unknown>[] {
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
}

describe('the verifiable clients', () => {
  it('report each record, and commit only the records within --max-messages', async () => {
    const line = '--max-messages 3 --repeating-keys 2 --value-prefix 7 --message-create-time 1000'
    const sent = await runKafkette(...argsOf('verifiable-producer', 'numbers', line))
    expect(eventsOf(sent)).toMatchObject([
      { name: 'startup_complete' },
      { name: 'producer_send_success', key: '0', value: '7.0', offset: 0 },
      { name: 'producer_send_success', key: '1', value: '7.1', offset: 1 },
      { name: 'producer_send_success', key: '0', value: '7.2', offset: 2 },
      { name: 'shutdown_complete' },
      { name: 'tool_data', sent: 3, acked: 3, target_throughput: -1 },
    ])

    const consume = async (flags: string) =>
      eventsOf(await runKafkette(...argsOf('verifiable-consumer', 'numbers', flags)))
    expect((await consume('--group-id g --max-messages 2')).slice(1, 4)).toMatchObject([
      { name: 'partitions_assigned', partitions: [{ topic: 'numbers', partition: 0 }] },
      { name: 'records_consumed', partitions: [{ count: 2, minOffset: 0, maxOffset: 1 }] },
      { name: 'offsets_committed', offsets: [{ offset: 2 }], success: true },
    ])
    expect((await consume('--group-id g --max-messages 1 --verbose'))[2]).toMatchObject({
      name: 'record_data',
      value: '7.2',
    })
  })

  it('report a send that the broker rejects, without retrying it', async () => {
    using _fault = k.fault({ api: 'Produce', topic: 'failing', error: 'NOT_ENOUGH_REPLICAS' })
    const sent = await runKafkette(...argsOf('verifiable-producer', 'failing', '--max-messages 1'))
    expect(eventsOf(sent).slice(1)).toMatchObject([
      {
        name: 'producer_send_error',
        value: '0',
        exception: 'class org.apache.kafka.common.errors.NotEnoughReplicasException',
      },
      { name: 'shutdown_complete' },
      { name: 'tool_data', sent: 1, acked: 0 },
    ])
  })

  it('run until a signal, and then account for every record', async () => {
    await using producer = kafkette(...argsOf('verifiable-producer', 'endless', '--throughput 200'))
    await using consumer = kafkette(...argsOf('verifiable-consumer', 'endless', '--group-id e'))
    await consumer.text(/offsets_committed/)
    producer.kill('SIGTERM')
    consumer.kill('SIGTERM')

    const sends = eventsOf(await producer.end())
    const count = sends.filter(({ name }) => name === 'producer_send_success').length
    expect(sends.at(-1)).toMatchObject({ name: 'tool_data', sent: count, acked: count })

    const names = eventsOf(await consumer.end()).map(({ name }) => name)
    expect(names.filter((name) => /^shutdown|revoked/.test(String(name)))).toEqual([
      'shutdown_requested',
      'partitions_revoked',
      'shutdown_complete',
    ])
  })
})
