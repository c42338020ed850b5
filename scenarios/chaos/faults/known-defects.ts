// Some defects of a library would fail every service that uses it, but matter only with a certain
// input or network. A lenient fault reports them as a warning instead.
import { interpretRequest } from '../../../platform/history/interpreter/requests.ts'
import { interpretResponse } from '../../../platform/history/interpreter/responses.ts'
import { libraryOf } from '../history/clients.ts'
import type { InjectorOptions } from './firing.ts'

export const LIBRDKAFKA = /rdkafka|confluent/

const DEFECTS = {
  'list-offsets': {
    library: /aiokafka/,
    message:
      'aiokafka 0.15 keeps sending ListOffsets to a former leader, until it refreshes its metadata for another reason',
  },
  'offset-fetch': {
    library: LIBRDKAFKA,
    message:
      'librdkafka 2.16 stalls if its coordinator moves during OffsetFetch (https://github.com/confluentinc/librdkafka/issues/5586)',
  },
  'empty-batches': {
    library: /segmentio\/kafka-go/,
    message: 'kafka-go 0.4.47 panics on the empty batches that compaction can leave in a topic',
  },
  'trailing-gaps': {
    library: /^kafkajs$/,
    message: 'kafkajs 2.2.4 stalls if compaction has removed the last records of a Fetch response',
  },
  'dead-connection': {
    library: /^kafkajs$/,
    message:
      'kafkajs 2.2.4 keeps using a connection after a request has timed out, so a silently dropped connection stalls it',
  },
  'interleaved-aborts': {
    library: /^kafkajs$/,
    message:
      'kafkajs 2.2.4 can deliver aborted records if the transactions of several producers overlap',
  },
  markers: {
    library: /segmentio\/kafka-go/,
    message: 'kafka-go 0.4.47 delivers transaction markers as if they were records',
  },
}

/** Returns whether one of these clients, by default the application's consumers, has the defect. */
export async function warnOfDefect(
  { environment, history }: InjectorOptions,
  name: keyof typeof DEFECTS,
  clients?: readonly { readonly clientId: string | null }[],
): Promise<boolean> {
  const { library, message } = DEFECTS[name]
  const suspects = clients ?? (await environment.members())

  const isAffected = suspects.some(({ clientId }) =>
    library.test(libraryOf(history.events, clientId)),
  )
  if (isAffected) history.add({ kind: 'warning', message })
  return isAffected
}

/**
 * A consumer can keep fetching from a former leader, so any earlier move can make its ListOffsets fail.
 * A disconnect makes a client with that defect refresh its metadata. Returns null for other clients.
 */
export async function disconnectStaleLookups(
  options: InjectorOptions,
): Promise<{ remove(): void } | null> {
  if (!(await warnOfDefect(options, 'list-offsets'))) return null

  const { cluster, appIds: clientId } = options.environment
  return cluster.observe({
    api: 'ListOffsets',
    clientId,
    onResponse: ({ request, body }) => {
      const isStale = interpretResponse(interpretRequest(request), body).some(
        (fact) => fact.kind === 'rejected' && fact.error === 'NOT_LEADER_OR_FOLLOWER',
      )
      return isStale ? 'drop' : undefined
    },
  })
}
