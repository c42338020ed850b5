// The signals with which a client ends a container.
import { KafketteError } from '../../src/base/errors.ts'
import type { Container } from '../engine/container.ts'
import { KILLED, TERMINATED } from '../model/docker-conventions.ts'

const STOP_SECONDS = 10
/** Linux's numbers, which differ from those of this machine's system. */
const NAMES: Readonly<Record<string, string>> = {
  2: 'INT',
  9: 'KILL',
  15: 'TERM',
  18: 'CONT',
  19: 'STOP',
}
const EXIT_CODES = new Map([
  ['INT', 130],
  ['KILL', KILLED],
  ['TERM', TERMINATED],
])

export function isStopSignal(signal: string): boolean {
  return EXIT_CODES.has(nameOf(signal))
}

/**
 * The arguments of `Container.stop`. Without a signal or a time, the container's own apply. A
 * negative time means no limit. Throws `KafketteError` UNSUPPORTED.
 */
export function stopArguments(
  { options }: Container,
  signal: string,
  givenSeconds: number | null,
): [graceMs: number, exitCode: number] {
  const exitCode = EXIT_CODES.get(nameOf(signal || (options.stopSignal ?? 'TERM')))
  if (exitCode === undefined)
    throw new KafketteError(
      'UNSUPPORTED',
      `Kafkette cannot send the signal ${signal} to a container`,
    )

  const seconds = givenSeconds ?? options.stopSeconds ?? STOP_SECONDS
  if (exitCode === KILLED || seconds === 0) return [0, KILLED]
  return [seconds < 0 ? Infinity : seconds * 1000, exitCode]
}

/** Throws `KafketteError`. */
export async function kill(container: Container, signal: string): Promise<void> {
  if (!container.isRunning) container.expectStatus('running')

  if (nameOf(signal) === 'STOP') await container.pause()
  else if (nameOf(signal) === 'CONT') await container.resume()
  else await container.stop(...stopArguments(container, signal || 'KILL', STOP_SECONDS))
}

function nameOf(signal: string): string {
  return NAMES[signal] ?? signal.toUpperCase().replace(/^SIG/, '')
}
