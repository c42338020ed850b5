import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from '../../src/wire/messages/70-controller-registration.ts'
import type {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../../src/wire/messages/94-unregister-controller.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import { hasMetadataLevel, MetadataLevel } from '../metadata/metadata-level.ts'
import type { ControlContext } from './control-context.ts'
import { apiError, type ApiError, type ControllerResult } from './controller-result.ts'

const TOO_OLD = 'The current MetadataVersion is too old to support controller'

/**
 * Handles ControllerRegistration (KIP-919). The latest registration wins. UpdateFeatures checks new
 * levels against the registered features.
 */
export function registerController(
  { image }: ControlContext,
  request: ControllerRegistrationRequest,
): ControllerResult<ControllerRegistrationResponse> {
  if (!hasMetadataLevel(image, MetadataLevel.CONTROLLER_REGISTRATION)) {
    return rejected(ErrorCode.UNSUPPORTED_VERSION, `${TOO_OLD} registrations.`)
  }

  const { controllerId, incarnationId, zkMigrationReady, listeners, features } = request
  const data = { controllerId, incarnationId, zkMigrationReady, endPoints: listeners, features }
  const fields = { controller: controllerId, incarnation: incarnationId }
  return {
    records: [metadataRecord('RegisterControllerRecord', data)],
    response: { errorCode: ErrorCode.NONE, errorMessage: '' },
    events: [{ kind: 'controller.controller-registered', fields }],
  }
}

/** Handles UnregisterController (KIP-1312), after which the controller no longer limits upgrades. */
export function unregisterController(
  { image, nodeId }: ControlContext,
  { controllerId }: UnregisterControllerRequest,
): ControllerResult<UnregisterControllerResponse> {
  if (controllerId === nodeId) {
    return rejected(
      ErrorCode.INVALID_REQUEST,
      'Controller cannot unregister itself while it is active.',
    )
  }
  if (!hasMetadataLevel(image, MetadataLevel.CONTROLLER_UNREGISTRATION)) {
    return rejected(ErrorCode.UNSUPPORTED_VERSION, `${TOO_OLD} unregistration.`)
  }
  if (!image.controllers.has(controllerId)) {
    const message = `Controller ID ${controllerId} is not currently registered.`
    return rejected(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, message)
  }

  return {
    records: [metadataRecord('UnregisterControllerRecord', { controllerId })],
    response: { errorCode: ErrorCode.NONE },
    events: [{ kind: 'controller.controller-unregistered', fields: { controller: controllerId } }],
  }
}

function rejected(errorCode: ErrorCode, message: string): ControllerResult<ApiError> {
  return { records: [], response: apiError(errorCode, message) }
}
