import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from '../../src/wire/messages/70-controller-registration.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { ControllerResult } from './controller-result.ts'

/**
 * Handles ControllerRegistration (KIP-919). The latest registration wins. UpdateFeatures checks new
 * levels against the registered features.
 */
export function registerController(
  request: ControllerRegistrationRequest,
): ControllerResult<ControllerRegistrationResponse> {
  const { controllerId, incarnationId, zkMigrationReady, listeners, features } = request
  const data = { controllerId, incarnationId, zkMigrationReady, endPoints: listeners, features }
  const fields = { controller: controllerId, incarnation: incarnationId }
  return {
    records: [metadataRecord('RegisterControllerRecord', data)],
    response: { errorCode: ErrorCode.NONE, errorMessage: '' },
    events: [{ kind: 'controller.controller-registered', fields }],
  }
}
