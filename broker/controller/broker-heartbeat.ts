import { present } from '../../src/base/assert.ts'
import type { BrokerId, Offset } from '../../src/base/ids.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../../src/wire/messages/63-broker-heartbeat.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { isActiveBroker, type BrokerRegistration } from '../metadata/cluster-image.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import type { ControlContext } from './control-context.ts'
import type { ControllerResult, PendingEvent } from './controller-result.ts'
import {
  controlledShutdownRecords,
  fenceRecords,
  hasLeaderships,
  offlineDirectoryRecords,
  unfenceRecords,
  cordoningRecords,
} from './replica-changes.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'

/**
 * A broker starts `fenced` and becomes `unfenced` once it has replayed its own registration. It is
 * `shutting-down` while its leaderships move away, and `left` once it may exit. The metadata
 * records `left` as fenced (KIP-631).
 */
type BrokerPhase = 'fenced' | 'unfenced' | 'shutting-down' | 'left'

/** Whether the broker epoch is current. Callers return STALE_BROKER_EPOCH if it is not. */
export function isCurrentBroker(context: ControlContext, id: BrokerId, epoch: Offset): boolean {
  return context.image.brokers.get(id)?.epoch === epoch
}

/** Handles BrokerHeartbeat, which renews the session and advances the broker's state. */
export function heartbeat(
  context: ControlContext,
  sessions: BrokerSessions,
  request: BrokerHeartbeatRequest,
): ControllerResult<BrokerHeartbeatResponse> {
  const { brokerId, currentMetadataOffset } = request
  if (!isCurrentBroker(context, brokerId, request.brokerEpoch)) {
    return { records: [], response: { errorCode: ErrorCode.STALE_BROKER_EPOCH } }
  }
  const broker = present(context.image.brokers.get(brokerId), 'the broker of this epoch')
  const phase = phaseOf(broker)
  const offline = hasMetadataLevel(context.image, MetadataLevel.DIRECTORY_ASSIGNMENT)
    ? offlineDirectoryRecords(context, broker, request.offlineLogDirs)
    : []
  const cordoning = hasMetadataLevel(context.image, MetadataLevel.CORDONED_DIRECTORIES)
    ? cordoningRecords(broker, request.cordonedLogDirs)
    : []
  // The state change must see the effects of an offline directory, so it waits one heartbeat.
  const next = offline.length > 0 ? phase : nextPhase(context, sessions, broker, request)
  if (next === 'left') sessions.end(brokerId)
  else sessions.touch(brokerId, currentMetadataOffset)
  return {
    records: [
      ...(phase === next ? offline : transitionRecords(next, context, broker)),
      ...cordoning,
    ],
    response: {
      errorCode: ErrorCode.NONE,
      isCaughtUp: currentMetadataOffset >= broker.registrationOffset,
      isFenced: next === 'fenced' || next === 'left',
      shouldShutDown: next === 'left',
    },
    events: [
      ...(offline.length > 0 ? [offlineEventOf(broker, request)] : []),
      ...(phase === next ? [] : [eventOf(next, broker)]),
    ],
    onAppended: (lastOffset) => {
      if (next === 'shutting-down') sessions.beginShutdown(brokerId, lastOffset)
    },
  }
}

function phaseOf(broker: BrokerRegistration): BrokerPhase {
  if (broker.isFenced) return 'fenced'
  return broker.isInControlledShutdown ? 'shutting-down' : 'unfenced'
}

function nextPhase(
  context: ControlContext,
  sessions: BrokerSessions,
  broker: BrokerRegistration,
  request: BrokerHeartbeatRequest,
): BrokerPhase {
  const phase = phaseOf(broker)
  if (phase === 'shutting-down') {
    return canShutDown(context, sessions, broker) ? 'left' : 'shutting-down'
  }
  if (phase === 'fenced') {
    if (request.wantShutDown) return 'left'
    // A broker that began a controlled shutdown stays fenced until it registers again.
    if (request.wantFence || broker.isInControlledShutdown) return 'fenced'
    return request.currentMetadataOffset >= broker.registrationOffset ? 'unfenced' : 'fenced'
  }
  if (request.wantFence) return request.wantShutDown ? 'left' : 'fenced'
  if (!request.wantShutDown) return 'unfenced'
  return hasLeaderships(context, broker.id) ? 'shutting-down' : 'left'
}

/**
 * A broker may exit once it leads no partitions and every active broker has replayed the records
 * that moved its leaderships.
 */
function canShutDown(
  context: ControlContext,
  sessions: BrokerSessions,
  broker: BrokerRegistration,
): boolean {
  if (hasLeaderships(context, broker.id)) return false
  const active = [...context.image.brokers.values()].filter(isActiveBroker).map(({ id }) => id)
  return (sessions.shutdownOffset(broker.id) ?? -1) <= sessions.lowestMetadataOffset(active)
}

function transitionRecords(
  phase: BrokerPhase,
  context: ControlContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  if (phase === 'unfenced') return unfenceRecords(context, broker)
  if (phase === 'shutting-down') return controlledShutdownRecords(context, broker)
  return broker.isFenced ? [] : fenceRecords(context, broker)
}

function offlineEventOf(
  broker: BrokerRegistration,
  { offlineLogDirs }: BrokerHeartbeatRequest,
): PendingEvent {
  const directories = broker.logDirs.filter((id) => offlineLogDirs.includes(id))
  return { kind: 'controller.directories-offline', fields: { broker: broker.id, directories } }
}

function eventOf(phase: BrokerPhase, broker: BrokerRegistration): PendingEvent {
  const fields = { broker: broker.id, epoch: broker.epoch }
  return { kind: `controller.broker-${phase}`, fields }
}
