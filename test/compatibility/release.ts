// The arguments of a sample's writer: the built checkout of a release, and the output directory.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const [checkout, directory] = process.argv.slice(2)
if (checkout === undefined || directory === undefined) throw new Error('Expected two directories')

export const release = resolve(checkout)
export const output = resolve(directory)
export const releaseMain = join(release, 'dist/cli/main.js')

/** The parts of today's paths that 0.2.0 did not have. */
const ADDED_FOLDERS = /^(platform|teaching|scenarios(?=\/(chaos|simulator)))\/|catalogue\//

/** Runs the release's `kafkette` command, and returns its output. */
export function runRelease(args: readonly string[], input = ''): Buffer {
  return execFileSync(process.execPath, [releaseMain, ...args], { input })
}

/** Imports a source file of the release by its current path. */
export function load(file: string): Promise<unknown> {
  const older = file.replace('teaching/app/', 'teaching/dashboard/')
  const path =
    [file, older].find((each) => existsSync(join(release, each))) ??
    older.replace(ADDED_FOLDERS, '')
  return import(pathToFileURL(join(release, path)).href)
}
