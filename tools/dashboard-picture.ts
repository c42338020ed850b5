// Takes the README's screenshot of the dashboard. It needs a build and Chromium.
//
//   node tools/dashboard-picture.ts
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { launchChromium } from '../bench/support/chromium.ts'
import { startCluster } from '../fixture/index.ts'
import { ROOT } from './build/manifest.ts'

const records = (partition: number, count: number): { partition: number; value: string }[] =>
  Array.from({ length: count }, () => ({ partition, value: 'order' }))

await using k = await startCluster({ brokers: 3, dashboard: true, leaks: 'ignore' })
await using browser = await launchChromium()
const assignments = [
  [2, 3, 1],
  [3, 1, 2],
  [1, 2, 3],
  [3, 2, 1],
]
await k.admin.createTopics([{ name: 'orders', assignments }])
await k.moveController(1)
await k.produce(
  'orders',
  [6, 7, 5, 9].flatMap((count, partition) => records(partition, count)),
)
const page = await browser.newPage({ viewport: { width: 1440, height: 720 } })
await page.goto(k.dashboardUrl!)

const kafka = new Kafka({ ...k.clientConfig('kafkajs'), logLevel: logLevel.NOTHING })
const [producer, till] = [kafka.producer(), kafka.producer({ transactionalId: 'till' })]
await Promise.all([producer.connect(), till.connect()])
await k.moveCoordinator({ transactionalId: 'till' }, 1)
await (await till.transaction()).send({ topic: 'orders', messages: records(1, 3) })
await producer.send({ topic: 'orders', messages: records(0, 1) })

// The isolated leader accepts records that its successor never sees.
k.cut({ between: [2, 'brokers'] })
await producer.send({ topic: 'orders', acks: 1, messages: records(0, 4) })
await k.until.leader('orders', 0, 3)
await k.produce('orders', [...records(0, 2), ...records(2, 3)])
await page.getByRole('row', { name: 'Broker 3 leader 9 9 9' }).first().waitFor()
await page.getByRole('row', { name: 'Broker 1 leader 8 8 8' }).waitFor()
await page.screenshot({ path: join(ROOT, 'docs/pictures/dashboard.png') })
await Promise.all([producer.disconnect(), till.disconnect()])
