import { checkOptionNames } from '../../src/base/option-checks.ts'
import type { ScanOptions } from '../api/stores.ts'

const OPTION_NAMES = ['reverse']

export function isReverseScan(options: ScanOptions | undefined): boolean {
  if (options === undefined) return false
  checkOptionNames('for a scan', options, OPTION_NAMES)
  return options.reverse === true
}
