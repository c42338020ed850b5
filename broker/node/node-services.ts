import { present } from '../../src/base/assert.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { API_ROUTES } from '../api/index.ts'
import type { Authorizer } from '../authorizer/authorizer.ts'
import type { ListenerPlan } from '../config/listener-config.ts'
import type { BrokerConfigs } from '../config/broker-configs.ts'
import type { BrokerServer } from './broker-server.ts'
import type { ControllerServer } from './controller-server.ts'
import type { RaftManager } from './raft-manager.ts'
import { createNodeQuotas, type NodeQuotas } from '../quota/node-quotas.ts'
import { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import { BrokerLoggers } from '../telemetry/broker-loggers.ts'
import type { RoutedResponse } from '../server/frame-route.ts'
import type { ListenerKind, NodeServices, ServedApi } from '../api/request-context.ts'
import { forwardedRoutes } from '../server/forwarded-routes.ts'
import type { RequestStats } from '../telemetry/request-stats.ts'
import { Router, servedApis } from '../server/router.ts'
import { policyOf } from '../config/policy/policy-setting.ts'

const SIZE_PREFIX_BYTES = 4

export interface NodeServicesOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly brokerConfigs: BrokerConfigs
  readonly authorizer: Authorizer | null
  readonly plan: ListenerPlan
  readonly ports: NodePorts
  readonly quorum: RaftManager
  readonly broker: BrokerServer | null
  readonly controller: ControllerServer | null
  readonly requestStats: RequestStats
}

/**
 * Builds the services that API handlers use. A listener serves only the APIs of its role, so
 * accessing the component of a role that the node lacks is an assertion failure.
 */
export function nodeServices(options: NodeServicesOptions): NodeServices {
  const { nodeId, clusterId, brokerConfigs, ports, quorum } = options
  const { release } = brokerConfigs
  const broker = (): BrokerServer => present(options.broker, 'the broker role')
  const served: Record<ListenerKind, readonly ServedApi[]> = {
    broker: servedApis(API_ROUTES, 'broker', release),
    controller: servedApis(API_ROUTES, 'controller'),
  }
  let telemetry: ClientTelemetry | null = null
  let forwarded: Router | null = null
  const services: NodeServices = {
    nodeId,
    clusterId,
    release,
    policy: policyOf(brokerConfigs.live),
    config: brokerConfigs.live,
    brokerConfigs,
    authorizer: options.authorizer,
    brokerLoggers: new BrokerLoggers(brokerConfigs.live.list('kafkette.log.levels'), ports.events),
    clock: ports.clock,
    events: ports.events,
    image: () => quorum.publisher.image,
    raft: quorum.raft,
    get replicas() {
      return broker().replicas
    },
    get fetchSessions() {
      return broker().fetchSessions
    },
    get groups() {
      return broker().groups.get()
    },
    get transactions() {
      return broker().transactions.get()
    },
    get shareCoordinator() {
      return broker().shares.get().coordinator
    },
    get shareLeader() {
      return broker().shares.get().leader
    },
    get controllerChannel() {
      return broker().channel
    },
    get producerIds() {
      return broker().producerIds
    },
    get topicCreation() {
      return broker().topicCreation
    },
    get controller() {
      return present(options.controller, 'the controller role').controller
    },
    get telemetry() {
      return (telemetry ??= telemetryOf(options))
    },
    requestStats: options.requestStats,
    quotas: quotasOf(options),
    apiVersions: (listener) => served[listener],
    handleForwarded: (frame, origin, done) => {
      forwarded ??= new Router(forwardedRoutes(services.config), 'controller', services)
      forwarded.route(frame, { ...origin, isForwarded: true }, (outcome) => done(bodyOf(outcome)))
    },
  }
  return services
}

/** The response without its size prefix, or null if there is none. */
function bodyOf(outcome: RoutedResponse): Buffer | null {
  return typeof outcome === 'string' ? null : Buffer.concat(outcome).subarray(SIZE_PREFIX_BYTES)
}

function telemetryOf({ brokerConfigs, ports, quorum }: NodeServicesOptions): ClientTelemetry {
  return new ClientTelemetry({
    config: brokerConfigs.live,
    configs: () => quorum.publisher.image.configs,
    clock: ports.clock,
    random: ports.random.fork('telemetry'),
    events: ports.events,
  })
}

function quotasOf({ brokerConfigs, plan, ports, quorum }: NodeServicesOptions): NodeQuotas {
  const quotas = createNodeQuotas({
    config: brokerConfigs.live,
    perBroker: () => brokerConfigs.perBroker,
    image: () => quorum.publisher.image,
    clock: ports.clock,
    events: ports.events,
    listenerNames: {
      broker: plan.brokers.map(({ name }) => name),
      controller: plan.controllers.map(({ name }) => name),
    },
    interBrokerName: plan.interBrokerName,
  })
  quorum.publisher.subscribe(({ changedConfigs }) => {
    if (changedConfigs.length === 0) return
    for (const connections of Object.values(quotas.connections)) connections.admitWaiting()
  })
  return quotas
}

/** The versions that a broker listener accepts from a client that is exempt from its release. */
export function uncappedApis(): readonly ServedApi[] {
  return servedApis(API_ROUTES, 'broker')
}
