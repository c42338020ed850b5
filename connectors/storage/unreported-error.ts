import { DataError } from '../../connect/api/index.ts'

/** A bad record that fails the task of the Java connector even if the connector has a dead letter queue. */
export class UnreportedError extends DataError {
  override readonly name: string = 'DataError'
}
