import {
  UnsupportedCall,
  type Change,
  type Program,
  type ProgramCall,
} from '../../../fixture/compose/init/program.ts'
import { KafketteError } from '../../../src/base/errors.ts'

/** A failure that the real program has too. A message goes to standard error. */
export class ProgramExit extends Error {
  readonly exitCode: number

  constructor(exitCode: number, message = '') {
    super(message)
    this.exitCode = exitCode
  }
}

/** A program sets `change` before it tries the change, so that every kind of failure reports it. */
export interface Outcome {
  change?: Change
  failure?: string
}

/** `run` returns the exit code. */
export function defineProgram(
  run: (call: ProgramCall, outcome: Outcome) => Promise<number>,
): Program {
  return async (call) => {
    const outcome: Outcome = {}
    try {
      const exitCode = await run(call, outcome)
      return { exitCode, ...outcome }
    } catch (error) {
      if (error instanceof UnsupportedCall) {
        error.concernsSecurity ||= outcome.change === 'acls' || outcome.change === 'users'
      }
      if (!(error instanceof ProgramExit || error instanceof KafketteError)) throw error

      if (error.message !== '') call.stderr(`${error.message}\n`)
      return { exitCode: error instanceof ProgramExit ? error.exitCode : 1, ...outcome }
    }
  }
}

export function unsupported(feature: string): UnsupportedCall {
  return new UnsupportedCall(`${feature} is not supported`)
}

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
