import type { ErrorCode } from '../../../src/wire/error-codes.ts'

/** An error for a consumer group request. It is returned, not thrown. Messages match Kafka's. */
export class GroupError {
  readonly errorCode: ErrorCode
  readonly errorMessage: string

  constructor(errorCode: ErrorCode, errorMessage: string) {
    this.errorCode = errorCode
    this.errorMessage = errorMessage
  }
}
