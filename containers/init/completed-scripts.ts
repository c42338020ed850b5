// Remembers the scripts that have completed with a data directory. Many scripts fail on a second
// run, because their topics exist.
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { InitScript } from './find-scripts.ts'
import { ScriptFiles } from '../shell/script-files.ts'

/** `paths` are the files and directories that the script used. */
export async function recordCompletion(
  dataDir: string,
  script: InitScript,
  paths: readonly string[],
): Promise<void> {
  const file = recordPath(dataDir, script)
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, JSON.stringify({ paths, digest: await digestOf(script, paths) }))
}

/** Whether the script has completed with the same commands, variables and files. */
export async function hasCompleted(dataDir: string, script: InitScript): Promise<boolean> {
  try {
    const text = readFileSync(recordPath(dataDir, script), 'utf8')
    const { paths, digest } = JSON.parse(text) as { paths: string[]; digest: string }
    return digest === (await digestOf(script, paths))
  } catch {
    return false
  }
}

function recordPath(dataDir: string, { service }: InitScript): string {
  return join(dataDir, '.completed-scripts', `${encodeURIComponent(service.name)}.json`)
}

async function digestOf({ service, text }: InitScript, paths: readonly string[]): Promise<string> {
  // The script may have changed its own copy.
  const files = new ScriptFiles(service.files, false, () => undefined)
  await files.mount()

  const hash = createHash('sha256').update(JSON.stringify([service.environment, text]))
  for (const path of paths.filter((each) => files.has(each))) {
    const { isDirectory } = await files.stat(path)
    hash.update(path).update(isDirectory ? (await files.readdir(path)).join('/') : files.read(path))
  }
  return hash.digest('hex')
}
