// Stops a user's command with its descendants, because `npm start` or `sh -c` runs the program as a
// child and may not forward signals.
import { spawn, type ChildProcess } from 'node:child_process'
import { existsSync } from 'node:fs'
import { poll } from './until.ts'
import { findGroupMembers } from './linux-processes.ts'

const POLL_MS = 50

/** Signals a process, or a process group if `pid` is negative. Returns false if there is none. */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal)
  } catch {
    return false
  }
}

/** Kills the process group when this process ends, even by SIGKILL. The result cancels that. */
export function guardGroup(groupId: number): () => void {
  // The guard's input closes when this process ends.
  const guard = spawn('/bin/sh', ['-c', `read _; kill -s KILL -- -${groupId}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  })
  guard.once('error', () => undefined).unref()
  return () => void guard.kill('SIGKILL')
}

/**
 * Sends `signal`, if any, to the child, the process group that it may lead and, on Linux, its other
 * descendants. Kills those that are left after `graceMs`, and returns false if there were any.
 */
export async function stopProcessTree(
  child: ChildProcess,
  signal: NodeJS.Signals | null,
  graceMs: number,
): Promise<boolean> {
  const { pid } = child
  if (pid === undefined) return true
  let targets: readonly number[] = []
  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null
  const findTargets = (): readonly number[] => {
    // Earlier targets are followed by ID, because an orphan no longer has its parent.
    if (existsSync('/proc/self/stat'))
      return findGroupMembers([pid, ...targets]).map((each) => each.pid)
    return signalProcess(-pid, 0) ? [-pid] : isRunning() ? [pid] : []
  }
  targets = findTargets()
  if (signal !== null) for (const target of targets) signalProcess(target, signal)
  const hasStopped = await poll({ timeoutMs: graceMs, everyMs: POLL_MS }, () => {
    targets = findTargets()
    return targets.length === 0 ? true : null
  })
  if (hasStopped !== null) return true
  for (const target of [-pid, ...targets]) signalProcess(target, 'SIGKILL')
  return false
}
