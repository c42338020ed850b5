import type { NodePorts } from '../../src/ports/ports.ts'
import { API_ROUTES } from '../api/index.ts'
import type { ListenerKind, NodeServices } from '../api/request-context.ts'
import type { ListenerPlan, NamedListener } from '../config/listener-config.ts'
import { listenerSecurity } from '../config/listener-security.ts'
import { Acceptor } from '../server/acceptor.ts'
import { RequestBudget } from '../server/request-budget.ts'
import type { RequestInterceptor } from '../server/request-exchange.ts'
import { Router, type RequestAudit } from '../server/router.ts'

export interface NodeListenersOptions {
  readonly plan: ListenerPlan
  readonly ports: NodePorts
  readonly services: NodeServices
  readonly interceptor: RequestInterceptor | undefined
  /** Watches the broker listeners. */
  readonly audit: RequestAudit | null
}

/** Creates an acceptor for each listener of the node, the controller's first. */
export function createAcceptors(options: NodeListenersOptions): readonly Acceptor[] {
  const { plan, ports, services, interceptor } = options
  const { network, clock, events } = ports
  const { config } = services
  const budget = new RequestBudget(clock.steady, config.long('queued.max.request.bytes'))
  const gssapiProblems = new Set<string>()
  const acceptor = (kind: ListenerKind, listener: NamedListener): Acceptor => {
    const { address, guard } = listenerSecurity({
      listener,
      config,
      ports,
      scram: () => services.image().scram,
      voterCount: services.raft.membership.voters.size,
      gssapiProblems,
    })
    const router = new Router(
      API_ROUTES,
      kind,
      services,
      kind === 'broker' ? services.release : null,
      interceptor,
      kind === 'broker' ? options.audit : null,
    )
    return new Acceptor({
      network,
      clock,
      events,
      kind,
      name: listener.name,
      address,
      openRoute: (connection) => guard(router, connection),
      // Kafka opens a broker's listeners once it is unfenced. Binding first finds a port conflict
      // before the broker joins the cluster. The quorum needs the controller's listeners at once.
      isHeld: kind === 'broker',
      maxFrameBytes: config.int('socket.request.max.bytes'),
      budget,
      maxIdleMs: config.long('connections.max.idle.ms'),
      quotas: services.quotas,
    })
  }
  return [
    ...plan.controllers.map((listener) => acceptor('controller', listener)),
    ...plan.brokers.map((listener) => acceptor('broker', listener)),
  ]
}
