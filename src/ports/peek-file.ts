import type { Disk } from './disk.ts'

/** Calls `Disk.peek`, or reads the file if the disk injects no faults. A missing file is empty. */
export function peekFile(disk: Disk, path: string, position: number, length: number): Buffer {
  if (disk.peek !== undefined) return disk.peek(path, position, length)
  if (!disk.exists(path)) return Buffer.alloc(0)
  const file = disk.open(path)
  try {
    return file.read(position, length)
  } finally {
    file.close()
  }
}
