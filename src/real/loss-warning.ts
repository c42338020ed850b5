import { setBounded } from '../base/bounded-map.ts'
import { reportLoss } from '../base/data-loss.ts'

const MAX_REMEMBERED = 1000
const warned = new Map<string, true>()

/** Emits a process warning, once for each message. Inside `tolerateLoss`, its listener gets it instead. */
export function warnOfLoss(message: string): void {
  if (reportLoss(message) || warned.has(message)) return
  setBounded(warned, message, true, MAX_REMEMBERED)
  process.emitWarning(message, { type: 'KafketteWarning', code: 'KAFKETTE_LOSSY_DATA' })
}
