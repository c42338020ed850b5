import { expect, it } from 'vitest'
import { plan } from '../../support/compose/offline-plan.ts'
import { kraftService } from '../../support/compose/project-folder.ts'

it.each([
  [kraftService(9092, { KAFKA_LOG_DIRS: '/data/a,/data/b' }), '/data/a,/data/b'],
  [kraftService(9092, { KAFKA_LOG_DIR: '/data' }), '/data'],
  [kraftService(9092), '/tmp/kafka-logs'],
  [kraftService(9092, {}, { image: 'confluentinc/cp-kafka:7.9.0' }), '/var/lib/kafka/data'],
  [{ image: 'apache/kafka:4.0.0' }, '/tmp/kraft-combined-logs'],
  [{ image: 'quay.io/debezium/kafka:3.0', environment: { NODE_ID: 1 } }, '/kafka/data/1'],
])(
  "names the container's log directories, and keeps the data elsewhere (%#)",
  async (kafka, names) => {
    const { servers, scratch } = await plan({ kafka })
    const { properties } = servers[0]!

    expect(properties['kafkette.log.dir.names']).toBe(names)
    expect(properties['log.dirs']!.split(',').map((path) => path.startsWith(scratch))).toEqual(
      names.split(',').map(() => true),
    )
  },
)
