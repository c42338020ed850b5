// Runs one maintenance fault on Apache Kafka, and says whether a relay works again afterwards:
//   node tools/maintenance/on-apache-kafka.ts FAULT PARAMS_JSON COMMAND...
// The relay copies "orders" to "invoices", and is restarted if it exits, as in `kafkette chaos`.
import { spawn, type ChildProcess } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { ApacheKafka } from '../../fixture/launch/apache-kafka/apache-kafka.ts'
import { listPartitions } from '../../failures/faults/client-admin.ts'
import type { FaultObserver } from '../../failures/faults/definition.ts'
import { applyFault, isApplied, resolveFault } from '../../failures/faults/inject.ts'
import { fromPromise, resultOf, toPromise } from '../../failures/faults/steps.ts'
import { FAULTS, kindOfName } from '../../failures/faults/table.ts'
import { awaitHealth, reassign } from '../../failures/faults/waits.ts'
import { present } from '../../src/base/assert.ts'
import { poll } from '../../src/real/until.ts'
import { ApacheCluster, rackOf } from './apache-cluster.ts'

const PARTITIONS = [0, 1, 2]
const STALL_MS = 75_000
const ROUND_MS = 500
const STEADY_MS = 10
const FINAL_CHECKS = 5
/** Enough that a new log stays shorter than a consumer's position until the relay has stalled. */
const EARLIER_ROUNDS = 300

const [name, params = '{}', command = '', ...args] = process.argv.slice(2)
const kind = present(kindOfName(name), `the fault "${name}"`)
const cluster = new ApacheCluster(await ApacheKafka.find())
const arrived = new Set<string>()
let relay: ChildProcess | undefined
let exits = 0
let written = 0
let isOver = false

try {
  await cluster.start()
  const result = await rehearse()
  console.log(`${name} ${params}: ${result}; the relay exited ${exits} times`)
} finally {
  isOver = true
  relay?.kill('SIGKILL')
  await cluster.stop()
}
process.exit()

async function rehearse(): Promise<string> {
  const topics = ['orders', 'invoices']
  await cluster.admin.createTopics(
    topics.map((it) => ({ name: it, partitions: 3, replicationFactor: 3 })),
  )
  startRelay()
  void readOutputs()
  if (!(await isFlowing(EARLIER_ROUNDS))) return 'the relay did not work before the fault'

  // Every leader epoch rises, and the first rack has only followers.
  const faults = cluster.faults()
  const inputs = (await listPartitions(cluster.admin)).filter(({ topic }) => topic === 'orders')
  for (const replicas of [
    [3, 2, 1],
    [2, 3, 1],
  ]) {
    await toPromise(
      reassign(
        faults,
        inputs.map((each) => ({ ...each, replicas })),
      ),
    )
    if (!(await isFlowing())) return 'the relay stalled after a leader change'
  }

  let hasStalled = false
  const check = async (): Promise<void> => void (hasStalled ||= !(await isFlowing()))
  const observer: FaultObserver = {
    report: (text) => resultOf(console.log(text)),
    settle: () => fromPromise(check()),
  }

  const isForTopic = FAULTS[kind].targets === 'topic'
  if (!isForTopic) writeSteadily()

  const target = isForTopic ? 'orders' : 'any-broker(1)'
  const fault = { kind, target, params: JSON.parse(params) as Record<string, unknown> }
  const [targets = []] = await toPromise(resolveFault(faults, fault))
  const effect = await toPromise(applyFault(faults, fault, targets, observer))
  if (!isApplied(effect)) return `not applied, because ${effect.missed}`

  await check()
  await toPromise(effect.undo?.())

  // A leader prefers a follower only once it is back in the ISR.
  await toPromise(awaitHealth(faults))
  for (let round = 0; round < FINAL_CHECKS; round += 1) await check()
  return hasStalled ? `later records did not arrive within ${STALL_MS / 1000} s` : 'works'
}

function startRelay(): void {
  const own = { KAFKA_BOOTSTRAP_SERVERS: cluster.bootstrapServers, KAFKA_CLIENT_RACK: rackOf(1) }
  relay = spawn(command, args, { env: { ...process.env, ...own }, stdio: 'inherit' })

  relay.on('exit', () => {
    if (isOver) return
    exits += 1
    setTimeout(startRelay, ROUND_MS)
  })
}

/** As in `kafkette chaos`, the relay has records in flight when a broker stops. */
function writeSteadily(): void {
  const producer = cluster.client.producer()

  setInterval(() => {
    const value = String((written += 1))
    producer.send({ topic: 'orders', key: value, value }).catch(() => undefined)
  }, STEADY_MS)
}

/** Writes records to every partition, and waits for their copies while further ones follow. */
async function isFlowing(rounds = 1): Promise<boolean> {
  const producer = cluster.client.producer()
  const write = (): Promise<string[]> =>
    Promise.all(
      PARTITIONS.map(async (partition) => {
        const value = String((written += 1))
        await producer.send({ topic: 'orders', partition, key: value, value })
        return value
      }),
    )

  const wanted = (await Promise.all(Array.from({ length: rounds }, write))).flat()
  const isDone = await poll({ timeoutMs: STALL_MS, everyMs: ROUND_MS }, async () => {
    await write()
    return wanted.every((value) => arrived.has(value))
  })

  await producer.close()
  return isDone !== null
}

async function readOutputs(): Promise<void> {
  const consumer = cluster.client.consumer({ 'auto.offset.reset': 'earliest' })
  consumer.assign(PARTITIONS.map((partition) => ({ topic: 'invoices', partition })))

  for (;;) {
    if (isOver) return

    const records = await consumer.poll(ROUND_MS).catch(() => sleep(ROUND_MS, []))
    for (const { value } of records) arrived.add(String(value))
  }
}
