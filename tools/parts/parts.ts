import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../build/manifest.ts'

/** A part is a top-level folder with this file. */
export const DEPS_FILE = 'DEPS.list'

const TIER_FOLDERS = ['unit', 'sim', 'smoke', 'system']

export const PARTS: readonly string[] = readdirSync(ROOT).filter((name) =>
  existsSync(join(ROOT, name, DEPS_FILE)),
)

/** Finds the part that a command's argument names. A shell's completion adds a slash. */
export function findPart(argument: string): string | undefined {
  return PARTS.find((part) => part === argument.replace(/[\\/]$/, ''))
}

/** Each folder ends in a slash, so that a filter for `connect` does not select `connectors`. */
export function listTestFolders(part: string): string[] {
  return TIER_FOLDERS.map((tier) => `test/${tier}/${part}/`).filter((folder) =>
    existsSync(join(ROOT, folder)),
  )
}
