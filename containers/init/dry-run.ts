// Runs a Compose service's command before any server starts, so without Kafka's clients.
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ShellCommands } from '../shell/command.ts'
import { Shell, type ShellOutcome } from '../shell/shell.ts'
import { IMAGE_COMMANDS } from './image-commands.ts'

const TIMEOUT_MS = 10_000
/** Nothing changes during a dry run, so a command that keeps sleeping waits for another service. */
const MAX_SLEEPS = 100

/** The command stops wherever a result would be a guess. */
export async function dryRun(
  service: ContainerSpec,
  words: readonly string[],
  isServer: boolean,
  commands: ShellCommands,
): Promise<{ readonly shell: Shell; readonly outcome: ShellOutcome }> {
  const deadlineMs = performance.now() + TIMEOUT_MS
  let sleeps = 0

  const shell: Shell = new Shell({
    service,
    isServer,
    commands: { ...IMAGE_COMMANDS, ...commands },
    sleep: async () => {
      sleeps += 1
      if (sleeps > MAX_SLEEPS) shell.stop('it keeps waiting')
    },
    warn: (text) => shell.stop(text),
    onStep: () => {
      if (performance.now() > deadlineMs) shell.stop('it timed out')
    },
  })
  return { shell, outcome: await shell.run(words, 'command') }
}
