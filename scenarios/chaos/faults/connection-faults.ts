// The faults that end connections or their SASL sessions. Each resolves when its fault has ended, with
// null or with the reason why it did not apply.
import type { ObservedRequest } from '../../../fixture/index.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { formatMs } from '../format-ms.ts'
import { isLibrdkafka } from '../../../failures/causes/index.ts'
import { hasSasl } from '../scenario-fields.ts'
import type { IdleDropFault } from '../scenario.ts'
import { connectionOf } from './client-watch.ts'
import { awaitDone } from './consumer-lag.ts'
import {
  BURST_RECORDS,
  TRIGGER_TIMEOUT_MS,
  warnOfDefect,
  type FaultContext,
  type InjectorOptions,
} from './fault-context.ts'
import { SASL_SESSION_MS } from '../limits.ts'

const IDLE_MS = 700
const USE_MS = 2000
/** The longest request timeout that is waited for by default: on a shared cluster, and on its own. */
const AFFORDABLE_MS = { shared: 5000, alone: 30_000 }
/** A client's socket timeout can exceed the timeout in its requests. librdkafka's is 60 s. */
const SOCKET_TIMEOUT_MS = 65_000
const POLL_MS = 100

/** A load balancer that has forgotten a connection resets it at its next use. */
export async function resetIdle(
  options: InjectorOptions,
  context: FaultContext,
): Promise<string | null> {
  const { environment, clock, catchUp } = options
  const idle = await findIdle(options, context)
  const { size } = idle

  const observer = environment.cluster.observe({
    onRequest: (request) => {
      if (!idle.delete(connectionOf(request))) return undefined
      context.log(
        'injected',
        `An idle connection to broker ${request.broker} is reset at its next ${request.api} request`,
      )
      return 'drop'
    },
  })
  await options.source?.burst(BURST_RECORDS)
  const isUsed = await clock.until(USE_MS, () => idle.size < size)
  if (isUsed) await catchUp?.waitAtMost(USE_MS)

  observer.remove()
  return isUsed ? null : 'the application used no connection that had been idle'
}

/** A firewall that has forgotten a connection discards its packets. Only a timeout ends the wait. */
export async function dropIdle(
  options: InjectorOptions,
  fault: IdleDropFault,
  context: FaultContext,
): Promise<string | null> {
  const { environment, clock, history } = options
  const { cluster, clients, appIds: clientId } = environment
  const { producer } = clients
  if (producer === null) return 'the application has no producer, whose connections could be idle'

  if (fault.lenient === true && (await warnOfDefect(options, 'dead-connection', [producer]))) {
    return 'the client is known not to recover; --faults idle-drop tests it'
  }

  const isAlone = history.faults.every((each) => (each.fault.part ?? fault.part) === fault.part)
  const isSlow = isLibrdkafka({ events: history.events, clientId: producer.clientId })
  if (
    fault.lenient === true &&
    producer.timeoutMs > AFFORDABLE_MS[isAlone && !isSlow ? 'alone' : 'shared']
  ) {
    return "it waits for the producer's request timeout; --faults idle-drop tests it"
  }

  const idle = await findIdle(options, context)
  const closed = Promise.withResolvers<'drop'>()
  let lost: readonly string[] = []
  const observer = cluster.observe({
    api: 'Produce',
    clientId,
    onRequest: (request) => {
      const partitions = partitionsOf(request)
      if (partitions.some((each) => lost.includes(each))) closed.resolve('drop')
      if (lost.length > 0 || !idle.has(connectionOf(request))) return undefined

      lost = partitions
      context.log(
        'injected',
        `An idle connection to broker ${request.broker} was dropped silently, so a Produce request gets no response`,
      )
      return closed.promise
    },
  })

  await options.source?.burst(BURST_RECORDS)
  if (!(await clock.until(TRIGGER_TIMEOUT_MS, () => lost.length > 0))) {
    observer.remove()
    return 'the producer used no connection that had been idle'
  }

  // If the client keeps waiting, so does the connection, and the run finds the stall.
  const limitMs = Math.min(2 * SOCKET_TIMEOUT_MS, Math.max(SOCKET_TIMEOUT_MS, producer.timeoutMs))
  const hasRecovered = (await clock.within(limitMs, closed.promise)) !== undefined
  if (hasRecovered) context.log('undone', 'The producer uses another connection')
  else if (producer.timeoutMs > limitMs) closed.resolve('drop')
  return null
}

/** The cluster of a run with this fault has short SASL sessions, and the fault waits for one to end. */
export async function awaitReauthentication(
  { scenario, environment, clock, source }: InjectorOptions,
  context: FaultContext,
): Promise<string | null> {
  if (!hasSasl(scenario)) return 'the cluster has no SASL; --user NAME:PASSWORD enables it'

  const kinds = ['connection.reauthenticated', 'connection.session-expired'] as const
  const hasEnded = (): boolean =>
    kinds.some((kind) => environment.cluster.events({ kind }).length > 0)
  const limitMs = 2 * SASL_SESSION_MS

  context.held?.release()
  if (!(await clock.until(limitMs, hasEnded, POLL_MS)))
    return `no SASL session ended within ${formatMs(limitMs)}`

  context.log('injected', 'SASL sessions expire, and the clients must authenticate again')
  await source?.burst(BURST_RECORDS)
  await clock.sleep(USE_MS)
  return null
}

/** Pauses the input, and returns the connections that have had no request in that time. */
function findIdle(options: InjectorOptions, { held }: FaultContext): Promise<Set<string>> {
  const { requests } = options.environment.clients
  held?.release()
  // A workload cannot be paused, but its connections can break in the same way.
  if (options.feed === null) return Promise.resolve(new Set(requests.keys()))

  return options.feed.withLog(async ({ items }) => {
    await awaitDone(options, items, TRIGGER_TIMEOUT_MS)
    const before = new Map(requests)
    await options.clock.sleep(IDLE_MS)
    return new Set([...before.keys()].filter((key) => before.get(key) === requests.get(key)))
  })
}

function partitionsOf({ topics }: ObservedRequest): readonly string[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => topicPartitionKey(name, each)),
  )
}
