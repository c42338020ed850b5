import type { Destination } from '../model/program.ts'
import type { Plan } from '../servers/plan.ts'
import { ConnectorRequests } from './connector-request.ts'
import type { Target } from './targets.ts'

/** Where a program connects to reach a running server. */
export function listenerDestination(
  plan: Plan,
  { server, address }: Extract<Target, { kind: 'listener' }>,
  warn: (text: string) => void,
): Destination {
  if (server.kind !== 'connect') return { kind: server.kind, address }

  const requests = new ConnectorRequests(plan, server, warn)
  return { kind: 'connect', address, translate: (method, body) => requests.translate(method, body) }
}
