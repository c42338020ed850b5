import type { Destination } from '../model/program.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import { ConnectorRequests } from './connector-request.ts'
import type { InitTarget } from './targets.ts'

/** Where a program connects to reach a running server. */
export function listenerDestination(
  plan: ProjectPlan,
  { server, address }: Extract<InitTarget, { kind: 'listener' }>,
  warn: (text: string) => void,
): Destination {
  if (server.kind !== 'connect') return { kind: server.kind, address }

  const requests = new ConnectorRequests(plan, server, warn)
  return { kind: 'connect', address, translate: (method, body) => requests.translate(method, body) }
}
