// Versions: 0-2 (broker and controller listeners).
// Behaviour: returns the live brokers (broker listener) or the voters (controller listener) with
//   their addresses.
// Added: v1 endpoint type (KIP-919) with MISMATCHED_ENDPOINT_TYPE and UNSUPPORTED_ENDPOINT_TYPE; v2
//   fenced brokers on request (KIP-1073).
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeClusterApi,
  type DescribeClusterResponse,
} from '../../src/wire/messages/60-describe-cluster.ts'
import type { Input } from '../../src/wire/schema.ts'
import { endpointNamed } from '../metadata/cluster-image.ts'
import { clusterOperations } from './authorization/access.ts'
import { depending, onCluster, UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'

const BROKERS = 1
const CONTROLLERS = 2

export const describeClusterHandler: HandlerOf<typeof describeClusterApi> = {
  api: describeClusterApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker', 'controller'],
  authorization: depending('nothing; on a controller, ALTER on the cluster', ({ listener }) =>
    listener === 'controller' ? onCluster('ALTER') : UNRESTRICTED,
  ),
  handle(context, request, respond) {
    const served = context.listener === 'broker' ? BROKERS : CONTROLLERS
    const requested = context.apiVersion === 0 ? BROKERS : request.endpointType
    if (requested !== served) {
      respond(endpointTypeError(context.apiVersion, requested, served))
      return
    }
    const endpoints =
      served === BROKERS ? brokers(context, request.includeFencedBrokers) : controllers(context)
    respond({
      clusterId: context.services.clusterId,
      controllerId:
        served === BROKERS
          ? (endpoints.find(({ isFenced }) => isFenced !== true)?.brokerId ?? -1)
          : context.services.raft.leaderId,
      endpointType: served,
      brokers: endpoints,
      ...(request.includeClusterAuthorizedOperations
        ? { clusterAuthorizedOperations: clusterOperations(context) }
        : {}),
    })
  },
}

type Endpoint = NonNullable<Input<DescribeClusterResponse>['brokers']>[number]

function endpointTypeError(
  version: number,
  requested: number,
  served: number,
): Input<DescribeClusterResponse> {
  if (requested !== BROKERS && requested !== CONTROLLERS) {
    return {
      errorCode: ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
      errorMessage: `Unsupported endpoint type ${requested}`,
    }
  }
  const nameOf = (type: number): string => (type === BROKERS ? 'BROKER' : 'CONTROLLER')
  return {
    // Version 0 clients do not know MISMATCHED_ENDPOINT_TYPE.
    errorCode: version === 0 ? ErrorCode.INVALID_REQUEST : ErrorCode.MISMATCHED_ENDPOINT_TYPE,
    errorMessage: `The request was sent to an endpoint of type ${nameOf(served)}, but we wanted an endpoint of type ${nameOf(requested)}`,
  }
}

function brokers({ services, listenerName }: RequestContext, withFenced: boolean): Endpoint[] {
  const endpoints: Endpoint[] = []
  for (const broker of services.image().brokers.values()) {
    const listener = endpointNamed(broker.listeners, listenerName)
    if (listener === undefined || (broker.isFenced && !withFenced)) continue
    const { host, port } = listener
    const { id, rack, isFenced } = broker
    endpoints.push({ brokerId: id, host, port, rack, isFenced })
  }
  return endpoints.sort((a, b) => (a.brokerId ?? 0) - (b.brokerId ?? 0))
}

/** As in Kafka, this includes registered controllers that are not voters. */
function controllers({ services, listenerName }: RequestContext): Endpoint[] {
  const { membership } = services.raft
  const registered = services.image().controllers
  const ids = new Set([...membership.voters.ids, ...registered.keys()])

  return [...ids]
    .sort((a, b) => a - b)
    .flatMap((id) => {
      const address =
        membership.addressOf(id, listenerName) ??
        endpointNamed(registered.get(id)?.listeners ?? [], listenerName) ??
        membership.addressOf(id)
      return address === null ? [] : { brokerId: id, host: address.host, port: address.port }
    })
}
