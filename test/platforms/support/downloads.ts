import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cachedDirectory } from '../../../fixture/launch/apache-kafka/jars.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { manifest } from '../../../tools/build/manifest.ts'

/**
 * Runs an installer on first use, and returns its directory in the user's cache. Several processes
 * can call this at once.
 */
export async function download(installer: 'wine' | 'musl' | 'npm-package', ...args: string[]) {
  const script = join(import.meta.dirname, `../install/${installer}.sh`)
  const specification = [readFileSync(script, 'utf8'), ...args].join()
  const directory = cachedDirectory(installer, specification, process.env)

  const name = `The installer ${installer}.sh`
  await new LaunchedProcess(['bash', script, directory, ...args], { name }).succeeded()
  return directory
}

/** Returns the directory with the pinned Node's executable for another platform. */
export async function downloadNode(target: 'win-x64' | 'linux-arm64') {
  const version = manifest.devDependencies['node']
  return join(await download('npm-package', `node-${target}@${version}`), 'bin')
}
