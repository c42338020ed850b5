// Writes a directory of the overlay to disk, for a shell command that reads the service's output.
import fs from 'node:fs'
import { join, sep } from 'node:path'
import { systemError } from './fs-errors.ts'
import type { Inode } from './inode.ts'
import type { Overlay } from './overlay.ts'
import { copyDatabase } from './sqlite-files.ts'

export function mirrorDirectory(overlay: Overlay, directory: string): string {
  const mirrored = new Map<Inode, string>()

  function write(path: string, inode: Inode, target: string): void {
    if (inode.kind === 'directory') {
      fs.mkdirSync(target)
      mirrored.set(inode, target)
      for (const [name, child] of overlay.list(inode))
        show(join(path, name), child, join(target, name))
    } else if (inode.kind === 'file') {
      if (inode.isDatabase) copyDatabase(inode, target)
      else inode.content.copyTo(target)
      fs.chmodSync(target, inode.mode | 0o600)
    }
  }

  function show(path: string, inode: Inode, target: string): void {
    // The kernel would resolve a symbolic link to the real file, so it is resolved here.
    const entry = inode.kind === 'symlink' ? overlay.tryLocate(directory, path) : { path, inode }
    if (!entry?.inode) return

    // Windows allows links without privileges only to directories.
    const canLink = sep === '/' || entry.inode.kind === 'directory'
    const source = mirrored.get(entry.inode) ?? (mayDiffer(entry.inode) ? null : entry.inode.source)
    if (canLink && source !== null) fs.symlinkSync(source, target, 'junction')
    else write(entry.path, entry.inode, target)
  }

  const call = { syscall: 'scandir', path: directory }
  const { path, inode } = overlay.locate(directory, directory, call)
  if (inode?.kind !== 'directory') throw systemError(inode ? 'ENOTDIR' : 'ENOENT', call)

  const root = overlay.scratch.newPath()
  write(path, inode, root)
  return root
}

function mayDiffer(inode: Inode | null): boolean {
  if (inode === null) return false
  if (inode.isChanged || inode.kind === 'symlink') return true
  return inode.kind === 'directory' && [...inode.entries.values()].some(mayDiffer)
}
