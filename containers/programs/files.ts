import { UnsupportedCall, type ProgramCall } from '../model/program.ts'
import { isObject } from '../../src/base/is-object.ts'
import { parseManifests } from '../../src/real/yaml-file.ts'
import { ProgramExit } from './outcome.ts'

/** Returns null if the script has no such file, or cannot read it. */
export function findFile(call: ProgramCall, path: string): Buffer | null {
  try {
    return path === '/dev/stdin' ? call.stdin : call.readFile(path)
  } catch (error) {
    if (error instanceof UnsupportedCall) throw error
    return null
  }
}

export function requireFile(call: ProgramCall, path: string, exitCode = 1): Buffer {
  const content = findFile(call, path)
  if (content === null) throw new ProgramExit(exitCode, `${path}: No such file or directory`)
  return content
}

/** Writes to a file, or to standard output for `-`. */
export async function writeOutput(
  call: ProgramCall,
  path: string,
  data: Buffer,
  exitCode: number,
): Promise<void> {
  if (path === '/dev/null') return
  if (path === '-' || path === '/dev/stdout') return call.stdout(data)
  if (path === '/dev/stderr') return call.stderr(data.toString())

  try {
    await call.writeFile(path, data)
  } catch (error) {
    if (error instanceof UnsupportedCall) throw error
    throw new ProgramExit(exitCode, `cannot write to ${path}`)
  }
}

/** Reads YAML. A missing file is empty. */
export function readMapping(call: ProgramCall, path: string): Readonly<Record<string, unknown>> {
  const [document] = parseManifests(path, findFile(call, path)?.toString() ?? '').documents
  return isObject(document) ? document : {}
}
