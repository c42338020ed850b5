// Runs a broker's command up to its launcher, for a file that the plan needs.
import type { ContainerSpec } from '../model/container-spec.ts'
import { IMAGE_COMMANDS, SERVER_COMMANDS } from './image-commands.ts'
import { SUCCESS } from '../shell/command.ts'
import { Shell } from '../shell/shell.ts'

const TIMEOUT_MS = 10_000

/** Returns null unless the command writes the file, and nothing about its run was assumed. */
export async function generateFile(
  service: ContainerSpec,
  words: readonly string[],
  path: string,
): Promise<string | null> {
  const deadlineMs = performance.now() + TIMEOUT_MS
  const shell: Shell = new Shell({
    service,
    isServer: true,
    commands: { ...IMAGE_COMMANDS, ...SERVER_COMMANDS, 'kafka-storage': () => SUCCESS },
    sleep: () => Promise.resolve(),
    warn: (text) => shell.stop(text),
    onStep: () => {
      if (performance.now() > deadlineMs) shell.stop('it timed out')
    },
  })

  const { kind } = await shell.run(words, 'command')
  const { errors, files } = shell
  const isCertain =
    errors.size === 0 && [...files.missed].every((each) => files.isKnownAbsent(each))
  if (kind !== 'idle' || !isCertain || !files.has(path)) return null

  return (await files.stat(path)).isFile ? shell.readScript(path) : null
}
