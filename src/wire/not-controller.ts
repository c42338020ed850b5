import { ErrorCode } from './error-codes.ts'

/**
 * Whether a response contains NOT_CONTROLLER at any level, as found by Kafka's `errorCounts`. If
 * so, the request must be retried on the new active controller.
 */
export function hasNotControllerError(response: unknown): boolean {
  if (typeof response !== 'object' || response === null || Buffer.isBuffer(response)) return false
  if (Array.isArray(response)) return response.some(hasNotControllerError)
  const hasCode = 'errorCode' in response && response.errorCode === ErrorCode.NOT_CONTROLLER
  return hasCode || Object.values(response).some(hasNotControllerError)
}
