// Reads the variables and files that a script passes to a server's launcher.
import { posix } from 'node:path'
import { ContainerFiles } from '../model/container-files.ts'
import type { ContainerLaunch } from '../model/container-spec.ts'
import type { CommandCall } from '../shell/command.ts'

/** The images generate or ship these files. Here they exist as empty files. */
const SERVER_CONFIG =
  /^\/(etc|opt|kafka)\/(.*\/)?(kafka|server|broker|controller|kafka-connect|connect-distributed|schema-registry)\.properties(\.template)?$/

export function readLaunch(
  { env, cwd, shell }: CommandCall,
  given: readonly string[],
): ContainerLaunch {
  const words = given.map((word) =>
    /^[^=]*\.properties$/.test(word) ? posix.resolve(cwd, word) : word,
  )

  const isUnknown = (path: string): boolean =>
    SERVER_CONFIG.test(path) && !shell.files.isProvided(path)
  const { mounts, workingDirectory } = shell.files.snapshot()
  const known = new Map([...mounts].filter(([path]) => !isUnknown(path)))

  // A file that the script passes to the launcher may be a copy of one that it has read.
  const passesOwnFile = words.some((word) => known.has(word) && !shell.files.isProvided(word))
  const edited = [...shell.files.getAllPaths(), ...(passesOwnFile ? shell.files.used : [])].find(
    isUnknown,
  )
  const gap =
    edited === undefined ? null : `it edits the image's ${edited}, whose content is unknown`
  return { environment: env, files: new ContainerFiles(known, workingDirectory), words, gap }
}
