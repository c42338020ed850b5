// How `kafkette compose exec` finds the socket of a running project.
import { createHash } from 'node:crypto'
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { cacheDirectory, contentOf } from '../../src/real/data-directory.ts'
import { removeFile } from '../../src/real/remove-files.ts'
import type { Project } from '../model/container-spec.ts'

/** The project's own command gets the path in this variable, and needs no file. */
export const SOCKET_VARIABLE = 'KAFKETTE_COMPOSE_SOCKET'

/** Publishes the socket's path. Returns the function that withdraws it. */
export function announceSocket(project: Project, path: string): () => void {
  const file = announcementOf(project)
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(file, path)
  } catch {
    // A read-only home directory must not prevent the start.
    return () => undefined
  }

  return () => {
    if (contentOf(file) === path) removeFile(file)
  }
}

/** Returns the empty string if the project has not been started. */
export function findSocket(project: Project): string {
  return contentOf(announcementOf(project))
}

/** Two checkouts of a repository have projects with the same name. */
function announcementOf({ name, files: [file = ''] }: Project): string {
  const key = JSON.stringify([name, realpathSync(dirname(file))])
  return join(
    cacheDirectory(),
    'compose',
    createHash('sha256').update(key).digest('hex').slice(0, 32),
  )
}
