import {
  UnsupportedCall,
  type ClusterChange,
  type ContainerProgram,
  type ProgramCall,
} from '../model/program.ts'
import { KafketteError } from '../../src/base/errors.ts'

/** A failure that the real program has too. A message goes to standard error. */
export class ProgramExit extends Error {
  readonly exitCode: number

  constructor(exitCode: number, message = '') {
    super(message)
    this.exitCode = exitCode
  }
}

/** A program sets `change` before it tries the change, so that every kind of failure reports it. */
export interface ProgramOutcome {
  change?: ClusterChange
  failure?: string
}

/** `run` returns the exit code. */
export function defineProgram(
  run: (call: ProgramCall, outcome: ProgramOutcome) => Promise<number>,
): ContainerProgram {
  return async (call) => {
    const outcome: ProgramOutcome = {}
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

/** A consumer without a limit never exits, so it ends a script as an endless sleep does. */
export async function consumeForever(call: ProgramCall, program: string): Promise<number> {
  call.warn(`${program} has no limit and would never exit, so it reads no records`)
  await call.sleep(Infinity)
  return 1
}
