// Reads a process's resource usage from /proc. Every function returns NaN if that is unavailable.
import { readdirSync, readFileSync } from 'node:fs'

const KIB = 1024
/** The indexes of utime and stime in /proc/PID/stat, counted from the end of the command name. */
const CPU_FIELDS = [11, 12]
const TICK_MS = 10

export function residentMib(pid: number): number {
  const [, kib] = /^VmRSS:\s*(\d+)/m.exec(readProc(pid, 'status')) ?? []
  return Number(kib) / KIB
}

/** User and system CPU time since the process started. */
export function cpuMs(pid: number): number {
  const stat = readProc(pid, 'stat')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return CPU_FIELDS.reduce((sum, at) => sum + Number(fields[at]) * TICK_MS, 0)
}

export function openFiles(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/fd`).length
  } catch {
    return Number.NaN
  }
}

function readProc(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8')
  } catch {
    return ''
  }
}
