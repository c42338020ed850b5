// Yarn Plug'n'Play replaces FileHandle with a class whose `sync` and `datasync` throw.
import { fdatasync, fsync } from 'node:fs'
import type { FileHandle } from 'node:fs/promises'

export function syncFile(handle: FileHandle): Promise<void> {
  return run(fsync, handle)
}

export function syncFileData(handle: FileHandle): Promise<void> {
  return run(fdatasync, handle)
}

function run(sync: typeof fsync, { fd }: FileHandle): Promise<void> {
  return new Promise((resolve, reject) => sync(fd, (error) => (error ? reject(error) : resolve())))
}
