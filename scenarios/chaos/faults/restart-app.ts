import { GRACE_MS } from '../app/application.ts'
import type { FaultContext, InjectorOptions } from './fault-context.ts'

const POLL_MS = 100

/** Restarts every instance as a part of another fault, once none of them is down. */
export async function restartApp(
  { app, clock, traffic, timeoutMs }: InjectorOptions,
  how: 'kill' | 'stop',
  { log }: FaultContext,
  change?: () => unknown,
): Promise<void> {
  const graceMs = how === 'kill' ? 0 : Math.min(GRACE_MS, timeoutMs)
  const whileDown = (): unknown => {
    traffic.dropHeld()
    return change?.()
  }

  const endMs = clock.nowMs() + timeoutMs
  while (!(await app.restart({ graceMs, log, reason: '', whileDown })) && clock.nowMs() < endMs) {
    await clock.sleep(POLL_MS)
  }
}
