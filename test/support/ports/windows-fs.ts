// Makes node:fs follow the rules of Windows under one directory, on a case-sensitive POSIX host.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join, relative, sep } from 'node:path'
import { onTestFinished } from 'vitest'

export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: injected`), { code })
}

/** Replaces properties of a built-in module or of `process` until the current test ends. */
export function override(target: object, values: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(values)) {
    const original = Object.getOwnPropertyDescriptor(target, name) ?? {}
    Object.defineProperty(target, name, { value })
    onTestFinished(() => {
      Object.defineProperty(target, name, original)
      syncBuiltinESMExports()
    })
  }
  syncBuiltinESMExports()
}

/** Names ignore case but keep their spelling, as on NTFS and by default on APFS. */
export function ignoreCase(root: string): void {
  const { readdirSync, statSync, renameSync } = fs
  const child = (parent: string, name: string): string => {
    const isDirectory = statSync(parent, { throwIfNoEntry: false })?.isDirectory() === true
    const entries = isDirectory ? readdirSync(parent) : []
    return join(parent, entries.find((entry) => entry.toLowerCase() === name.toLowerCase()) ?? name)
  }
  const stored = (path: string): string =>
    typeof path === 'string' && path.startsWith(root)
      ? relative(root, path).split(sep).reduce(child, root)
      : path
  for (const name of [
    'open',
    'openSync',
    'existsSync',
    'mkdirSync',
    'readdirSync',
    'lstatSync',
    'unlinkSync',
    'rmdirSync',
  ] as const) {
    const original = fs[name] as (...args: unknown[]) => unknown
    override(fs, { [name]: (path: string, ...rest: unknown[]) => original(stored(path), ...rest) })
  }
  override(fs, { renameSync: (from: string, to: string) => renameSync(stored(from), stored(to)) })
}

/**
 * A directory cannot be synced. An open file can be renamed and deleted, but not replaced, and its
 * directory can be neither renamed nor removed. Load native addons before calling this.
 */
export function imitateWindows(root: string): void {
  const { openSync, closeSync, renameSync, rmdirSync, fsync } = fs
  const open = new Map<number, string>()
  const hasOpenFiles = (directory: string): boolean =>
    [...open.values()].some((path) => path.startsWith(directory + sep))
  override(process, { platform: 'win32' })
  override(fs, {
    openSync: (path: string, flags: number, mode?: number) => {
      const fd = openSync(path, flags, mode)
      if (typeof path === 'string' && path.startsWith(root)) open.set(fd, path)
      return fd
    },
    closeSync: (fd: number) => {
      open.delete(fd)
      closeSync(fd)
    },
    renameSync: (from: string, to: string) => {
      if (hasOpenFiles(from) || [...open.values()].includes(to)) throw systemError('EPERM')
      renameSync(from, to)
      for (const [fd, path] of open) if (path === from) open.set(fd, to)
    },
    rmdirSync: (path: string) => {
      if (hasOpenFiles(path)) throw systemError('ENOTEMPTY')
      rmdirSync(path)
    },
    fsync: (fd: number, done: fs.NoParamCallback) => {
      if (fs.fstatSync(fd).isDirectory()) process.nextTick(done, systemError('EPERM'))
      else fsync(fd, done)
    },
  })
}
