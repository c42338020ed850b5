// Why a partition makes no progress, if only its clients' requests show that.
import type { RequestFailure } from '../history/messages/request-failure.ts'
import type { ClientState } from '../history/traffic.ts'
import type { Rule } from './rule.ts'

interface Failure extends RequestFailure {
  readonly leader: number
  readonly running: readonly ClientState[]
}

export interface FailingRequestsRule extends Rule<Failure, 'stale-leader' | 'failing-requests'> {
  readonly text: (failure: Failure) => string
}

export const FAILING_REQUESTS: readonly FailingRequestsRule[] = [
  {
    cause: 'stale-leader',
    needs: [isSenderWaiting, isMisdirected],
    refutedBy: [isAnotherServed],
    text: (it) => `${describeRequests(it)}, and the leader is now broker ${it.leader}.`,
  },
  {
    cause: 'failing-requests',
    needs: [isSenderWaiting],
    refutedBy: [isAnotherServed],
    text: (it) => `${describeRequests(it)}.`,
  },
]

function isSenderWaiting({ client, record, running }: Failure): boolean {
  const sender = running.find(({ id }) => id === client)
  if (record === undefined) return sender !== undefined

  const waiting = sender?.waiting?.records ?? []
  return waiting.some(({ key, value }) => key === record.key && value === record.value)
}

function isAnotherServed({ unaffectedClient, running }: Failure): boolean {
  return running.some(({ id }) => id === unaffectedClient)
}

function isMisdirected({ api, broker, leader }: Failure): boolean {
  return api !== 'Metadata' && leader >= 0 && broker !== leader
}

function describeRequests({ client, broker, api, error }: Failure): string {
  const requests = `${api} requests from ${client || 'a client without an ID'}`
  return `${requests} get ${error ?? 'no response'} from broker ${broker}`
}
