import { acceptLoss, ROUNDED_NUMBER } from '../../../src/base/data-loss.ts'
import { findOutOfRangeNumber } from '../../../src/base/record-json.ts'
import { InvalidDataError } from './schema-format.ts'

/** Throws `InvalidDataError` if valid JSON has a number such as 1e400, unless the loss is tolerated. */
export function checkNumberRange(json: string): void {
  const number = findOutOfRangeNumber(json)
  if (number === null || acceptLoss(ROUNDED_NUMBER)) return
  throw new InvalidDataError(`The number ${number} is out of range for a double`)
}
