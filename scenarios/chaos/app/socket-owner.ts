import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { findGroupMembers, findSocketInodes, hasSocket } from '../../../src/real/linux-processes.ts'

const LSOF_TIMEOUT_MS = 2000

/**
 * Returns the process group that has a TCP connection with this local port. Returns null if none
 * has, and on platforms other than Linux and macOS.
 */
export async function findSocketOwner(
  localPort: number,
  groupIds: readonly number[],
): Promise<number | null> {
  if (process.platform === 'darwin') return await askLsof(localPort, groupIds).catch(() => null)
  // Wine shows its host's /proc, which is slow to read and has other process IDs.
  if (process.platform !== 'linux') return null

  const inodes = await findSocketInodes(localPort)
  if (inodes.length === 0) return null
  return findGroupMembers(groupIds).find(({ pid }) => hasSocket(pid, inodes))?.groupId ?? null
}

async function askLsof(localPort: number, groupIds: readonly number[]): Promise<number | null> {
  const lsof = new LaunchedProcess(['lsof', '-nP', `-iTCP:${localPort}`, '-Fgn'])
  let groupId = 0
  // A line is one field: `g` starts a group ID, and `n` a connection written as LOCAL->REMOTE.
  for (const line of (await lsof.wait(LSOF_TIMEOUT_MS)).stdout.split('\n')) {
    if (line.startsWith('g')) groupId = Number(line.slice(1))
    else if (line.includes(`:${localPort}->`) && groupIds.includes(groupId)) return groupId
  }
  return null
}
