import type { ProcessState } from './frame.ts'

export function hasExited(process: ProcessState | undefined): boolean {
  return process === 'stopped' || process === 'killed'
}
