import { DataError } from '../../connect/api/index.ts'

/** A bad record that fails the Java connector's task even if it has a dead letter queue. */
export class UnreportedError extends DataError {
  override readonly name: string = 'DataError'
}
