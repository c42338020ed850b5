// Under worker and broker faults, a sink commits a record's offset only after it has processed the
// record or written it to the dead letter queue.
import { expect } from 'vitest'
import type { SinkConnectorPlugin } from '../../../connect/api/plugin-types.ts'
import { ConnectFaults } from '../../support/connect/connect-faults.ts'
import { scriptedSink } from '../../support/connect/connect-scripts.ts'
import { itSampled } from '../../support/tiers/long-tests.ts'

const TOTAL = 600
const SINK = {
  topics: 't',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
  'errors.tolerance': 'all',
  'errors.deadletterqueue.topic.name': 'dlq',
  'errors.deadletterqueue.topic.replication.factor': '3',
  'consumer.override.session.timeout.ms': '6000',
  'consumer.override.heartbeat.interval.ms': '500',
  'consumer.override.max.poll.records': '20',
}
const isUnreadable = (at: number): boolean => at % 10 === 3
const isUnwanted = (at: number): boolean => at % 10 === 7

itSampled([1, 2, 3])(
  'delivers each record or writes it to the dead letter queue (seed %i)',
  async (seed) => {
    const used = new Set<number>()
    const sink = (): SinkConnectorPlugin =>
      scriptedSink(async (records, context) => {
        if (records.length > 0) await context.sleep(50)
        for (const record of records) {
          const at = Number(record.value)
          if (isUnwanted(at)) void context.errantRecords!.report(record, new Error('unwanted'))
          else used.add(at)
        }
        context.requestCommit()
      })
    const faults = new ConnectFaults({ seed, plugin: sink, isExactlyOnce: false, connector: SINK })
    await faults.createTopic('t')
    const producer = faults.client.producer()
    const all = Array.from({ length: TOTAL }, (_each, at) => at)
    const sent = all.map((at) =>
      producer.send({ topic: 't', value: isUnreadable(at) ? `{${at}` : String(at) }),
    )
    await faults.wait(Promise.all(sent))
    faults.start()
    await faults.disturbFor(6)
    const isDead = (at: number): boolean => isUnreadable(at) || isUnwanted(at)
    const dead = new Set<number>()
    await faults.read('dlq', (records) => {
      for (const { value } of records) dead.add(Number(String(value).replace('{', '')))
      return dead.size >= TOTAL / 5 && used.size >= (TOTAL * 4) / 5
    })
    expect([...dead].toSorted((a, b) => a - b)).toEqual(all.filter(isDead))
    expect([...used].toSorted((a, b) => a - b)).toEqual(all.filter((at) => !isDead(at)))
  },
)
