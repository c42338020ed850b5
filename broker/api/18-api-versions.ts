// Versions: 0-5 (broker and controller listeners).
// Behaviour: lists the API versions that this listener serves. The router responds to a version
//   above the maximum in v0 format (KIP-511). A broker listener reports the versions and
//   features of the node's release.
// Added: v3 client software name and version, features; v4 features with minimum version 0; v5
//   expected cluster and node, with REBOOTSTRAP_REQUIRED on a mismatch (KIP-1242).
// Not done: no known gaps.
import { KRAFT_VERSION } from '../../src/base/feature-levels.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  apiVersionsApi,
  type ApiVersionsRequest,
  type ApiVersionsResponse,
} from '../../src/wire/messages/18-api-versions.ts'
import { produceApi } from '../../src/wire/messages/00-produce.ts'
import { finalizedLevels, highestLevelOf, supportedFeatures } from '../release/release-features.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { HandlerOf, RequestContext, Respond } from './request-context.ts'

const SOFTWARE_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/
/**
 * Some clients mishandle a higher minimum, so Kafka 4 advertises 0 but rejects 0-2 (KAFKA-18659).
 */
const PRODUCE_ADVERTISED_MIN = 0
const ANY_NODE = -1

export const apiVersionsHandler: HandlerOf<typeof apiVersionsApi> = {
  api: apiVersionsApi,
  minVersion: 0,
  maxVersion: 5,
  listeners: ['broker', 'controller'],
  authorization: UNRESTRICTED,
  handle(context, request, respond) {
    const isHalfAddressed = (request.clusterId === null) !== (request.nodeId === ANY_NODE)
    if (isHalfAddressed || (context.apiVersion >= 3 && !hasSoftwareNames(request))) {
      respond({ errorCode: ErrorCode.INVALID_REQUEST })
      return
    }
    if (!isIntendedNode(context, request)) {
      respond({ errorCode: ErrorCode.REBOOTSTRAP_REQUIRED })
      return
    }
    respondWithVersions(context, respond)
  },
}

/** As in Kafka, only a broker listener checks this. */
function isIntendedNode(
  { services, listener }: RequestContext,
  { clusterId, nodeId }: ApiVersionsRequest,
): boolean {
  if (clusterId === null || listener === 'controller') return true
  return clusterId === services.clusterId && nodeId === services.nodeId
}

function hasSoftwareNames(request: ApiVersionsRequest): boolean {
  return (
    SOFTWARE_NAME.test(request.clientSoftwareName) &&
    SOFTWARE_NAME.test(request.clientSoftwareVersion)
  )
}

function respondWithVersions(context: RequestContext, respond: Respond<ApiVersionsResponse>): void {
  const { services, listener, apiVersion } = context
  const image = services.image()
  const kraftLevel = Math.min(
    services.raft.kraftVersion,
    highestLevelOf(services.release, KRAFT_VERSION),
  )
  const levels = [
    ...finalizedLevels(services.config, image),
    ...(kraftLevel > 0 ? [{ name: KRAFT_VERSION, level: kraftLevel }] : []),
  ]
  const finalized = levels.map(({ name, level }) => ({
    name,
    minVersionLevel: level,
    maxVersionLevel: level,
  }))
  const supported = supportedFeatures(services.release)
    .map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minVersion: minSupportedVersion,
      maxVersion: maxSupportedVersion,
    }))
    .filter((feature) => apiVersion >= 4 || feature.minVersion > 0)
  respond({
    errorCode: ErrorCode.NONE,
    apiKeys: services
      .apiVersions(listener)
      .map((served) =>
        served.apiKey === produceApi.key
          ? { ...served, minVersion: PRODUCE_ADVERTISED_MIN }
          : served,
      ),
    supportedFeatures: supported,
    // With ZooKeeper, this is the version of an empty znode.
    finalizedFeaturesEpoch: services.release.rules.usesKRaft ? image.lastOffset : 0,
    finalizedFeatures: finalized,
  })
}
