import type { BrokerId, Offset } from '../../src/base/ids.ts'
import { uuidToBytes, type Uuid } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../src/wire/messages/62-broker-registration.ts'
import type {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../src/wire/messages/64-unregister-broker.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import type { BrokerRegistration } from '../metadata/cluster-image.ts'
import { METADATA_VERSION, OLDEST_METADATA_VERSION_LEVEL } from '../metadata/features.ts'
import { finalizedLevels } from '../release/release-features.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import type { ControlContext } from './control-context.ts'
import { apiError, type ApiError, type ControllerResult } from './controller-result.ts'
import { replacementRecords, unregisterRecords } from './replica-changes.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

/**
 * Handles BrokerRegistration. A new incarnation starts fenced, and its broker epoch is the offset
 * of its registration record. A repeated registration keeps its epoch and state.
 *
 * While another incarnation has a live session, the response is DUPLICATE_BROKER_REGISTRATION,
 * unless the request carries that incarnation's epoch (KIP-966). That epoch comes from the clean
 * shutdown file, which proves that the old process has exited. Kafka waits for the session even
 * then, which slows down the restart of a stopped cluster.
 */
export function registerBroker(
  context: ControlContext,
  sessions: BrokerSessions,
  request: BrokerRegistrationRequest,
  nextOffset: Offset,
): ControllerResult<BrokerRegistrationResponse> {
  const error = validateRegistration(context, sessions, request)
  if (error !== null) {
    const fields = { broker: request.brokerId, reason: error.errorMessage }
    return {
      records: [],
      response: { errorCode: error.errorCode },
      events: [{ kind: 'controller.registration-refused', fields }],
    }
  }
  const existing = context.image.brokers.get(request.brokerId)
  const isSame = existing?.incarnationId === request.incarnationId
  // The records that fence the previous incarnation must precede the new registration.
  const fencing =
    existing === undefined || isSame
      ? []
      : replacementRecords(context, existing, existing.epoch === request.previousBrokerEpoch)
  const epoch = isSame ? existing.epoch : nextOffset + fencing.length
  const fields = { broker: request.brokerId, epoch, incarnation: request.incarnationId }
  return {
    records: [...fencing, registrationRecord(request, epoch, isSame ? existing : null)],
    response: { errorCode: ErrorCode.NONE, brokerEpoch: epoch },
    events: [{ kind: 'controller.broker-registered', fields }],
    onAppended: () => {
      sessions.track(request.brokerId, epoch)
    },
  }
}

/** Handles UnregisterBroker, which removes the broker from every ISR and from the cluster. */
export function unregisterBroker(
  context: ControlContext,
  sessions: BrokerSessions,
  request: UnregisterBrokerRequest,
): ControllerResult<UnregisterBrokerResponse> {
  const broker = context.image.brokers.get(request.brokerId)
  if (broker === undefined) {
    const message = `Broker ID ${request.brokerId} is not currently registered`
    return { records: [], response: apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, message) }
  }
  return {
    records: unregisterRecords(context, broker),
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
    events: [{ kind: 'controller.broker-unregistered', fields: { broker: broker.id } }],
    onAppended: () => {
      sessions.remove(broker.id)
    },
  }
}

function registrationRecord(
  request: BrokerRegistrationRequest,
  epoch: Offset,
  same: BrokerRegistration | null,
): MetadataRecord {
  return metadataRecord('RegisterBrokerRecord', {
    brokerId: request.brokerId,
    incarnationId: request.incarnationId,
    brokerEpoch: epoch,
    endPoints: request.listeners,
    features: request.features,
    rack: request.rack,
    fenced: same?.isFenced ?? true,
    inControlledShutdown: same?.isInControlledShutdown ?? false,
    logDirs: request.logDirs,
  })
}

function validateRegistration(
  context: ControlContext,
  sessions: BrokerSessions,
  request: BrokerRegistrationRequest,
): ApiError | null {
  if (request.clusterId !== context.clusterId) {
    const message = `Expected cluster ID ${context.clusterId}, but got cluster ID ${request.clusterId}`
    return apiError(ErrorCode.INCONSISTENT_CLUSTER_ID, message)
  }
  const existing = context.image.brokers.get(request.brokerId)
  if (
    existing !== undefined &&
    existing.incarnationId !== request.incarnationId &&
    existing.epoch !== request.previousBrokerEpoch &&
    sessions.isAlive(existing.id, existing.epoch) &&
    context.hasExited?.(existing.id) !== true
  ) {
    const message = `Another broker is registered with broker id ${request.brokerId}.`
    return apiError(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message)
  }
  if (request.isMigratingZkBroker) {
    const message = 'The controller does not register brokers that migrate from ZooKeeper.'
    return apiError(ErrorCode.BROKER_ID_NOT_REGISTERED, message)
  }
  return validateDirectories(context, request) ?? validateFeatures(context, request)
}

function validateDirectories(
  context: ControlContext,
  request: BrokerRegistrationRequest,
): ApiError | null {
  if (!hasMetadataLevel(context.image, MetadataLevel.DIRECTORY_ASSIGNMENT)) return null

  const { logDirs } = request
  const invalid = (message: string): ApiError => apiError(ErrorCode.INVALID_REGISTRATION, message)
  if (logDirs.length === 0) return invalid('No directories specified in request')
  if (logDirs.some(isReserved)) return invalid('Reserved directory ID in request')
  if (new Set(logDirs).size !== logDirs.length) return invalid('Duplicate directory ID in request')
  for (const [directory, id] of ownersOfDirectories(context)) {
    if (id !== request.brokerId && logDirs.includes(directory)) {
      return invalid(`Broker ${id} is already registered with directory ${directory}`)
    }
  }
  return null
}

function* ownersOfDirectories(context: ControlContext): Iterable<readonly [Uuid, BrokerId]> {
  for (const broker of context.image.brokers.values()) {
    for (const directory of broker.logDirs) yield [directory, broker.id]
  }
}

/** The broker must support every finalized feature level. */
function validateFeatures(
  context: ControlContext,
  request: BrokerRegistrationRequest,
): ApiError | null {
  const supported = new Map(request.features.map((feature) => [feature.name, feature]))
  for (const { name, level } of finalizedLevels(context.config, context.image)) {
    const oldest = name === METADATA_VERSION ? OLDEST_METADATA_VERSION_LEVEL : 0
    const min = supported.get(name)?.minSupportedVersion ?? oldest
    const max = supported.get(name)?.maxSupportedVersion ?? oldest
    if (level < min || level > max) {
      const message =
        `Unable to register because the broker does not support finalized version ${level} of ${name}. ` +
        `The broker wants a version between ${min} and ${max}, inclusive.`
      return apiError(ErrorCode.UNSUPPORTED_VERSION, message)
    }
  }
  return null
}

/** Kafka reserves the first 100 ids for lost, unassigned and migrating directories. */
function isReserved(directory: Uuid): boolean {
  const bytes = uuidToBytes(directory)
  return bytes.subarray(0, 15).every((byte) => byte === 0) && (bytes[15] ?? 0) < 100
}
