// Reads a process's resource usage from /proc, or else from `ps`. Every function returns NaN if
// that is unavailable, as it is on Windows.
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { attempt } from '../../src/base/attempt.ts'
import { contentOf } from '../../src/real/data-directory.ts'

const KIB = 1024
/** The indexes of utime and stime for `readStat`. */
const CPU_FIELDS = [11, 12]
export const TICK_MS = 10
const HAS_PROC = existsSync('/proc/self/status')

export function residentMib(pid: number): number {
  return HAS_PROC ? statusMib(pid, 'VmRSS') : usageFromPs(pid).residentMib
}

/** The largest resident size since the process started. `ps` does not report it. */
export function peakResidentMib(pid: number): number {
  return statusMib(pid, 'VmHWM')
}

/** The resident size without mapped files, which the kernel can evict. `ps` does not report it. */
export function anonymousResidentMib(pid: number): number {
  return statusMib(pid, 'RssAnon')
}

/** User and system CPU time since the process started. */
export function cpuMs(pid: number): number {
  if (!HAS_PROC) return usageFromPs(pid).cpuMs
  const fields = readStat(pid)
  return CPU_FIELDS.reduce((sum, at) => sum + Number(fields[at]) * TICK_MS, 0)
}

/** The fields of /proc/PID/stat that follow the command name. None if the process has exited. */
export function readStat(pid: number): readonly number[] {
  const stat = contentOf(`/proc/${pid}/stat`)
  const fields = stat.slice(stat.lastIndexOf(')') + 2)
  return fields === '' ? [] : fields.split(' ').map(Number)
}

export function openFiles(pid: number): number {
  return attempt(() => readdirSync(`/proc/${pid}/fd`).length) ?? Number.NaN
}

/** The time is `[[days-]hours:]minutes:seconds`. macOS and the BSDs add hundredths of a second. */
export function usageFromPs(pid: number): { readonly residentMib: number; readonly cpuMs: number } {
  const args = ['-o', 'rss=', '-o', 'time=', '-p', String(pid)]
  const { stdout } = spawnSync('ps', args, { encoding: 'utf8' })
  const [, kib, days = 0, hours = 0, minutes, seconds] =
    /(\d+)\s+(?:(?:(\d+)-)?(\d+):)?(\d+):([\d.]+)/.exec(stdout ?? '') ?? []
  const totalMinutes = (Number(days) * 24 + Number(hours)) * 60 + Number(minutes)
  return { residentMib: Number(kib) / KIB, cpuMs: (totalMinutes * 60 + Number(seconds)) * 1000 }
}

function statusMib(pid: number, field: string): number {
  const status = contentOf(`/proc/${pid}/status`)
  const [, kib] = new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(status) ?? []
  return Number(kib) / KIB
}
