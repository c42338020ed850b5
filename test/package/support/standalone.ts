import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, symlinkSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { vi } from 'vitest'
import { tryLockFile } from '../../../src/real/file-lock.ts'
import { buildStandalone } from '../../../tools/release/artifacts.ts'
import { directoryName, HOST_TARGET } from '../../../tools/standalone/targets.ts'
import { workspace } from './workspace.ts'

const NODE_PROGRAMS = new Set(['node', 'nodejs', 'npm', 'npx', 'corepack', 'kafkette'])

/**
 * Copies the self-contained build for this machine into `parent`, and returns the directory with
 * `node`, `kafkette` and `package/`. Tests cannot share a copy, because running it writes caches.
 */
export async function copyStandalone(parent: string) {
  const out = await createOnce('standalone', (staging) => buildStandalone([HOST_TARGET], staging))
  cpSync(out, parent, { recursive: true })
  return join(parent, directoryName(HOST_TARGET))
}

/** This process's PATH, with every program except Node, its package managers and Kafkette. */
export async function pathWithoutNode() {
  const directories = [...new Set(process.env['PATH']!.split(delimiter))].filter(
    (directory) => !directory.includes('node_modules') && existsSync(directory),
  )
  const filtered = directories.map(async (directory) => {
    const programs = readdirSync(directory)
    if (!programs.some((program) => NODE_PROGRAMS.has(program))) return directory
    return createOnce(`path${directory.replaceAll('/', '-')}`, (links) => {
      for (const program of programs.filter((name) => !NODE_PROGRAMS.has(name))) {
        symlinkSync(join(directory, program), join(links, program))
      }
    })
  })
  return (await Promise.all(filtered)).join(delimiter)
}

/** Creates a directory of the workspace, unless another test file has created it. */
async function createOnce(name: string, fill: (staging: string) => Promise<void> | void) {
  const directory = workspace(name)
  const lock = await vi.waitUntil(
    () => {
      const result = tryLockFile(`${directory}.lock`)
      return result === 'held' ? null : result
    },
    { timeout: 540_000 },
  )
  try {
    if (!existsSync(directory)) {
      const staging = `${directory}-${crypto.randomUUID()}`
      mkdirSync(staging)
      await fill(staging)
      renameSync(staging, directory)
    }
  } finally {
    if (lock !== 'unsupported') lock.release()
  }
  return directory
}
