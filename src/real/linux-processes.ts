// Reads processes and sockets from /proc, which also works for stopped processes. A process may exit
// at any time and other platforms lack these files, so a file that cannot be read counts as empty.
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { readFile } from 'node:fs/promises'

const LISTEN_STATE = '0A'
const OWNER_MAY_WRITE = 0o200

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
  const sockets = await readSockets(`:${localPort.toString(16).toUpperCase().padStart(4, '0')}`)
  return sockets
    .filter((each) => each.localPort === localPort && !each.isListening && each.inode !== '0')
    .map(({ inode }) => inode)
}

export interface Resources {
  /** Apart from the standard streams. */
  readonly writableFiles: readonly string[]
  readonly listeningPorts: readonly number[]
  /** The remote ports of the outgoing TCP connections. */
  readonly peerPorts: readonly number[]
}

/** What these processes have open. */
export async function readResources(pids: readonly number[]): Promise<Resources> {
  const paths = pids.flatMap((pid) =>
    orElse([], () => readdirSync(`/proc/${pid}/fd`))
      .filter((fd) => Number(fd) > 2)
      .map((fd) => `/proc/${pid}/fd/${fd}`),
  )
  const targetOf = (path: string): string => orElse('', () => readlinkSync(path))
  const writable = paths.filter((path) => orElse(0, () => lstatSync(path).mode) & OWNER_MAY_WRITE)

  const targets = new Set(paths.map(targetOf))
  const sockets = (await readSockets()).filter(({ inode }) => targets.has(`socket:[${inode}]`))
  const listeningPorts = sockets.filter((each) => each.isListening).map((each) => each.localPort)

  return {
    writableFiles: writable.map(targetOf).filter((target) => target.startsWith('/')),
    listeningPorts,
    peerPorts: sockets
      .filter((each) => !listeningPorts.includes(each.localPort))
      .map((each) => each.peerPort),
  }
}

/** How much a process has written to files on a disk; null if that is unknown. */
export function readWrittenBytes(pid: number): number | null {
  const match = /^write_bytes: (\d+)/m.exec(
    orElse('', () => readFileSync(`/proc/${pid}/io`, 'latin1')),
  )
  return match === null ? null : Number(match[1])
}

export function hasSocket(pid: number, inodes: readonly string[]): boolean {
  const links = new Set(inodes.map((inode) => `socket:[${inode}]`))
  return orElse([], () => readdirSync(`/proc/${pid}/fd`)).some((fd) =>
    links.has(orElse('', () => readlinkSync(`/proc/${pid}/fd/${fd}`))),
  )
}

interface Socket {
  readonly inode: string
  readonly localPort: number
  readonly peerPort: number
  readonly isListening: boolean
}

/** The tables can be long, so only the lines that contain `text` are parsed. */
async function readSockets(text = ':'): Promise<readonly Socket[]> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'latin1').catch(() => '')),
  )
  const lines = tables.flatMap((table) => table.split('\n')).filter((line) => line.includes(text))
  const portOf = (address: string): number => Number.parseInt(address.slice(-4), 16)

  return lines.map((line) => {
    const { 1: local = '', 2: peer = '', 3: state, 9: inode = '0' } = line.trim().split(/\s+/)
    return {
      inode,
      localPort: portOf(local),
      peerPort: portOf(peer),
      isListening: state === LISTEN_STATE,
    }
  })
}

function orElse<T>(fallback: NoInfer<T>, read: () => T): T {
  try {
    return read()
  } catch {
    return fallback
  }
}
