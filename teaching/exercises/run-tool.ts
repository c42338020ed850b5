import { once } from 'node:events'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { commandSpawner } from '../../src/real/user-command.ts'

const MAX_OUTPUT_LENGTH = 4000

/** Runs a compiler or Maven. Returns the start of its output if it fails, or else null. */
export async function runTool(
  [program = '', ...args]: readonly string[],
  cwd: string,
  signal: AbortSignal,
): Promise<string | null> {
  const child = commandSpawner()(program, args, { cwd, signal, stdio: ['ignore', 'pipe', 'pipe'] })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(0, MAX_OUTPUT_LENGTH)
    })
  }

  const [code] = (await once(child, 'close').catch((cause: NodeJS.ErrnoException) => {
    signal.throwIfAborted()
    const reason = cause.code === 'ENOENT' ? 'it is not on the PATH' : messageOf(cause)
    throw new KafketteError('COMMAND', `Cannot run ${program}: ${reason}`, { cause })
  })) as [number | null]
  return code === 0 ? null : output.trim() || `${program} failed`
}
