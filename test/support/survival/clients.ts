// Our own clients under steady load. They have real ports, so only the protocol tells them addresses.
import { setTimeout as delay } from 'node:timers/promises'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import {
  Admin,
  Consumer,
  Producer,
  ShareConsumer,
  type Properties,
} from '../../../src/client/index.ts'
import type { Ledger } from './ledger.ts'

/** Stops a component. */
export type Stop = () => Promise<void>

export interface ComponentContext {
  readonly name: string
  /** The stable bootstrap address and the current login. */
  readonly connection: Properties
  readonly ledger: Ledger
  /** The topic that the component writes or reads. */
  readonly topic: string
}

const LOAD_INTERVAL_MS = 1000

/** Repeats a step at the pace of the load, until it throws or the component is stopped. */
export function repeat(
  { name, ledger }: ComponentContext,
  step: () => Promise<void> | void,
  close: Stop,
): Stop {
  const stopping = new AbortController()

  const running = (async () => {
    while (!stopping.signal.aborted) await Promise.all([step(), delay(LOAD_INTERVAL_MS)])
  })().catch((error: unknown) => ledger.fail(name, error))

  return async () => {
    stopping.abort()
    await running
    await close()
  }
}

export function startProducer(context: ComponentContext): Stop {
  const { name, connection, ledger, topic } = context
  const producer = new Producer(connection, realPorts())

  const send = (): void => {
    const written = ledger.begin(name, topic)
    producer.send({ topic, key: written.value, value: written.value }).then(
      () => (written.isAcknowledged = true),
      (error: unknown) => ledger.fail(name, error),
    )
  }
  return repeat(context, send, () => producer.close())
}

export async function startTransactionalProducer(context: ComponentContext): Promise<Stop> {
  const { name, connection, ledger, topic } = context
  const producer = new Producer({ ...connection, 'transactional.id': name }, realPorts())
  await producer.initTransactions()

  const transact = async (): Promise<void> => {
    const written = ledger.begin(name, topic)

    producer.beginTransaction()
    try {
      await producer.send({ topic, key: written.value, value: written.value })
      await producer.commitTransaction()
      written.isAcknowledged = true
    } catch {
      // This throws if the error was fatal.
      await producer.abortTransaction()
    }
  }
  return repeat(context, transact, () => producer.close())
}

/** With the default `auto.offset.reset`, a consumer skips the first records of a re-created topic. */
export function startConsumer(
  context: ComponentContext,
  receive: (value: string) => void,
  settings: Properties = {},
): Stop {
  const { name, connection, topic } = context
  const own = { 'group.id': name, 'auto.offset.reset': 'earliest', ...settings }
  const consumer = new Consumer({ ...connection, ...own }, realPorts())
  consumer.subscribe([topic])

  const poll = async (): Promise<void> => {
    for (const { value } of await consumer.poll(LOAD_INTERVAL_MS)) receive(String(value))
  }
  return repeat(context, poll, () => consumer.close())
}

export function startShareConsumer(
  context: ComponentContext,
  onRecord: (partition: number, offset: number) => void,
): Stop {
  const { name, connection, ledger, topic } = context
  const receive = ledger.reader(name, topic)
  const consumer = new ShareConsumer({ ...connection, 'group.id': name }, realPorts())
  consumer.subscribe([topic])

  const poll = async (): Promise<void> => {
    for (const { partition, offset, value } of await consumer.poll(LOAD_INTERVAL_MS)) {
      receive(String(value))
      onRecord(partition, offset)
    }
  }
  return repeat(context, poll, () => consumer.close())
}

/** Each round has a call for any broker, for a leader, for a coordinator and for the controller. */
export function startAdmin(context: ComponentContext): Stop {
  const { name, connection, ledger, topic } = context
  const admin = new Admin(connection, realPorts())

  const round = async (): Promise<void> => {
    const written = ledger.begin(name, '')

    await admin.describeCluster()
    await admin.listOffsets([{ topic, partition: 0, timestampMs: -1 }])
    await admin.groups.offsets(name)
    await admin.reassignments.list()
    written.isAcknowledged = true
  }
  return repeat(context, round, () => admin.close())
}
