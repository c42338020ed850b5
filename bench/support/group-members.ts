import { Kafka, logLevel } from 'kafkajs'
import { Consumer } from '../../src/client/index.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'

const POLL_MS = 100

export interface GroupPlace {
  readonly bootstrapServers: string
  readonly groupId: string
  readonly topic: string
}

/** Starts a member that reports its partitions whenever they change. */
export type MakeMember = (
  place: GroupPlace,
  onOwned: (partitions: readonly number[]) => void,
) => { close(): Promise<void> }

/** Kafkette's consumer, polled continuously. */
export function nativeMember(properties: Readonly<Record<string, string>>): MakeMember {
  const ports = realPorts()
  return ({ bootstrapServers, groupId, topic }, onOwned) => {
    const consumer = new Consumer(
      { 'bootstrap.servers': bootstrapServers, 'group.id': groupId, ...properties },
      ports,
    )
    const report = (): void => onOwned(consumer.assignment().map(({ partition }) => partition))
    consumer.subscribe([topic], { onAssigned: report, onRevoked: () => onOwned([]) })
    const closing = new AbortController()
    const polls = (async () => {
      while (!closing.signal.aborted) await consumer.poll(POLL_MS)
    })()
    return {
      close: async () => {
        closing.abort()
        consumer.wakeup()
        await polls
        await consumer.close()
      },
    }
  }
}

/** A kafkajs consumer, which checks for a rebalance between fetches. */
export function kafkajsMember(heartbeatInterval: number): MakeMember {
  return ({ bootstrapServers, groupId, topic }, onOwned) => {
    const kafka = new Kafka({
      brokers: bootstrapServers.split(','),
      logLevel: logLevel.NOTHING,
      retry: { initialRetryTime: 50, maxRetryTime: 500, retries: 100 },
    })
    const consumer = kafka.consumer({ groupId, heartbeatInterval, maxWaitTimeInMs: POLL_MS })
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      onOwned(payload.memberAssignment[topic] ?? [])
    })
    const running = (async () => {
      await consumer.connect()
      await consumer.subscribe({ topic })
      await consumer.run({ eachMessage: () => Promise.resolve() })
    })()
    return {
      close: async () => {
        await running
        await consumer.disconnect()
      },
    }
  }
}
