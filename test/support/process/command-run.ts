// Runs command lines in the test's own process, for checks of usage errors and output formats.
import { Console } from 'node:console'
import type { EventEmitter } from 'node:events'
import { stripVTControlCharacters } from 'node:util'
import { expect, vi } from 'vitest'
import { run } from '../../../cli/program.ts'

export interface CommandResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** A command expects to own its process, so it does not remove its listeners for these events. */
const PROCESS_EVENTS = ['SIGINT', 'uncaughtException', 'unhandledRejection', 'warning']

/** Runs `kafkette` in this process, with the restrictions of `runProgram`. */
export function runKafkette(...args: readonly string[]): Promise<CommandResult> {
  return runProgram(run, args)
}

/**
 * Lends this process's arguments, output streams and exit code to `main`, so calls must not overlap.
 * A command that serves, reads standard input or calls `process.exit` needs a `CliProcess`. That
 * includes a successful `demo` or `scenario FILE`, which exits from a timer.
 */
export async function runProgram(
  main: (argv: readonly string[]) => Promise<void>,
  args: readonly string[],
): Promise<CommandResult> {
  using cleanup = new DisposableStack()
  for (const event of PROCESS_EVENTS) cleanup.use(preserveListeners(process, event))

  const stdout = capture(process.stdout, cleanup)
  const stderr = capture(process.stderr, cleanup)
  using exit = vi.spyOn(process, 'exit')

  // Vitest's console does not write to the streams.
  cleanup.use(replace(globalThis, 'console', new Console(process.stdout, process.stderr)))
  cleanup.use(replace(process, 'argv', [process.execPath, 'main', ...args]))
  cleanup.use(replace(process, 'exitCode', 0))

  await main(process.argv)

  // Vitest's `process.exit` throws, which the command would report as an ordinary failure.
  expect(exit, 'this command needs its own process').not.toHaveBeenCalled()
  return { code: Number(process.exitCode), stdout: stdout(), stderr: stderr() }
}

/** Returns a function that reads the stream's output, without colours. */
function capture(stream: NodeJS.WriteStream, cleanup: DisposableStack): () => string {
  let text = ''
  const write = (chunk: string | Uint8Array): boolean => {
    text += Buffer.from(chunk).toString()
    return true
  }

  cleanup.use(preserveListeners(stream, 'error'))
  cleanup.use(replace(stream, 'write', write))
  return () => stripVTControlCharacters(text)
}

function replace<T, Key extends keyof T>(target: T, key: Key, value: T[Key]): Disposable {
  const original = target[key]
  target[key] = value
  return { [Symbol.dispose]: () => void (target[key] = original) }
}

function preserveListeners(emitter: EventEmitter, event: string): Disposable {
  const listeners = emitter.rawListeners(event) as (() => void)[]
  return {
    [Symbol.dispose]() {
      emitter.removeAllListeners(event)
      for (const listener of listeners) emitter.on(event, listener)
    },
  }
}
