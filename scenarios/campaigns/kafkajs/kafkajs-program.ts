import type { Consumer, ConsumerConfig, KafkaConfig } from 'kafkajs'
import type { IncarnationContext } from '../../simulator/workload/workload-actor.ts'

const REQUEST_TIMEOUT_MS = 3000
const CONNECTION_TIMEOUT_MS = 1500
const RETRY = { initialRetryTime: 50, maxRetryTime: 500, retries: 20 }
const HEARTBEAT_INTERVAL_MS = 500

/** The default timeouts of kafkajs are too long for a chaos run. */
export function kafkaConfigOf({ process, bootstrap }: IncarnationContext): KafkaConfig {
  return {
    clientId: process,
    brokers: bootstrap.map(({ host, port }) => `${host}:${port}`),
    retry: RETRY,
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionTimeout: CONNECTION_TIMEOUT_MS,
  }
}

export function consumerConfigOf(groupId: string, sessionTimeoutMs: number): ConsumerConfig {
  return {
    groupId,
    sessionTimeout: sessionTimeoutMs,
    heartbeatInterval: HEARTBEAT_INTERVAL_MS,
    rebalanceTimeout: sessionTimeoutMs,
    maxWaitTimeInMs: 500,
    retry: { ...RETRY, restartOnFailure: () => Promise.resolve(true) },
    allowAutoTopicCreation: false,
  }
}

/** Resolves on a crash after which kafkajs does not restart the consumer. */
export function lastCrashOf(consumer: Consumer): Promise<void> {
  return new Promise((resolve) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      if (!payload.restart) resolve()
    })
  })
}

export function pauseAbout(everyMs: number, { random, ports }: IncarnationContext): Promise<void> {
  return new Promise((resolve) => {
    ports.clock.after(everyMs / 2 + random.below(everyMs + 1), 'kafkajs.pause', resolve)
  })
}
