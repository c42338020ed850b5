import { setBounded } from '../base/bounded-map.ts'
import { acceptLoss, tolerateLoss } from '../base/data-loss.ts'

const MAX_REMEMBERED = 1000
const warned = new Map<string, true>()

/** Emits a process warning, once for each message. Inside `tolerateLoss`, its listener gets it instead. */
export function warnOfLoss(message: string): void {
  if (acceptLoss(message) || warned.has(message)) return
  setBounded(warned, message, true, MAX_REMEMBERED)
  process.emitWarning(message, { type: 'KafketteWarning', code: 'KAFKETTE_LOSSY_DATA' })
}

/** Call between tests, so that each gets its own warnings. */
export function forgetLossWarnings(): void {
  warned.clear()
}

/** Runs a conversion that may change data, and warns about each change. */
export function warnIfLossy<T>(convert: () => T, describe: (loss: string) => string): T {
  const losses = new Set<string>()
  const result = tolerateLoss(convert, (loss) => losses.add(loss))
  for (const loss of losses) warnOfLoss(describe(loss))
  return result
}
