// The differences between operating systems that tests have to allow for.
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { EOL, networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { TestRunner } from 'vitest'

const isPosix = () => process.platform !== 'win32'
const isLinux = () => process.platform === 'linux'

const FEATURES = {
  '/proc': isLinux,
  '127.0.0.2': () => process.platform !== 'darwin',
  '::1': hasIpv6Loopback,
  'POSIX signals': isPosix,
  'POSIX tools': isPosix,
  'symbolic links': () => isPosix() || canCreateSymlink(),
}

/** Skips the rest of the current test, with the reason. Concurrent tests cannot use it. */
export function skipWithout(feature: keyof typeof FEATURES) {
  if (!FEATURES[feature]()) TestRunner.getCurrentTest()!.context.skip(`needs ${feature}`)
}

export function hasIpv6Loopback() {
  return Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.address === '::1')
}

/** Reads a file that has this platform's line separator, such as the output of FileStreamSink. */
export function readWithLf(path: string) {
  return readFileSync(path, 'utf8').replaceAll(EOL, '\n')
}

/** The variables that set `os.tmpdir()`. */
export function tmpdirVariables(path: string) {
  return { TMPDIR: path, TEMP: path }
}

/** Windows requires Developer Mode or an administrator. Wine reports success, but creates nothing. */
function canCreateSymlink() {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-link-'))
  const link = join(directory, 'link')

  try {
    symlinkSync(import.meta.filename, link)
    return existsSync(link)
  } catch {
    return false
  } finally {
    rmSync(directory, { recursive: true })
  }
}
