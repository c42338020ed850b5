// Reads processes and sockets from /proc, which also works for stopped processes. A process may exit
// at any time and other platforms lack these files, so a file that cannot be read counts as empty.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { readFile } from 'node:fs/promises'

const LISTEN_STATE = '0A'

export interface GroupMember {
  readonly pid: number
  readonly groupId: number
}

/**
 * Finds the processes with these process, group or session IDs, and their descendants. Zombies are
 * omitted, because a container may have no init process that reaps them.
 */
export function findGroupMembers(groupIds: readonly number[]): readonly GroupMember[] {
  const pids = orElse([], () => readdirSync('/proc')).filter((name) => /^\d+$/.test(name))
  const members = new Map<number, number>()
  const others: { pid: number; parent: number }[] = []
  for (const pid of pids.map(Number)) {
    const stat = orElse('', () => readFileSync(`/proc/${pid}/stat`, 'latin1'))
    // The fields follow the program's name, which may contain spaces and parentheses.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ', 4)
    if (stat === '' || fields[0] === 'Z') continue
    const [, parent = 0, group, session] = fields.map(Number)
    const groupId = groupIds.find((id) => id === pid || id === group || id === session)
    if (groupId === undefined) others.push({ pid, parent })
    else members.set(pid, groupId)
  }
  const children = Map.groupBy(others, ({ parent }) => parent)
  // The loop also visits the entries that it adds.
  for (const [parent, groupId] of members) {
    for (const { pid } of children.get(parent) ?? []) members.set(pid, groupId)
  }
  return [...members].map(([pid, groupId]) => ({ pid, groupId }))
}

/** The inodes of the TCP connections with this local port that some process still has open. */
export async function findSocketInodes(localPort: number): Promise<readonly string[]> {
  const port = `:${localPort.toString(16).toUpperCase().padStart(4, '0')}`
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => '')),
  )
  const lines = tables.flatMap((table) => table.split('\n')).filter((line) => line.includes(port))
  return lines.flatMap((line) => {
    const { 1: local = '', 3: state, 9: inode = '0' } = line.trim().split(/\s+/)
    return local.endsWith(port) && state !== LISTEN_STATE && inode !== '0' ? inode : []
  })
}

export function hasSocket(pid: number, inodes: readonly string[]): boolean {
  const links = new Set(inodes.map((inode) => `socket:[${inode}]`))
  return orElse([], () => readdirSync(`/proc/${pid}/fd`)).some((fd) =>
    links.has(orElse('', () => readlinkSync(`/proc/${pid}/fd/${fd}`))),
  )
}

function orElse<T>(fallback: NoInfer<T>, read: () => T): T {
  try {
    return read()
  } catch {
    return fallback
  }
}
