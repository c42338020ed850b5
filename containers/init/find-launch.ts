// Dry-runs a Compose service's command before any server starts, to see how it launches its server.
import { identifyCommand } from '../images/identify.ts'
import type { ContainerSpec, ContainerLaunch } from '../model/container-spec.ts'
import { UnsupportedCall } from '../model/program.ts'
import { SUCCESS, type CommandCall } from '../shell/command.ts'
import { Shell } from '../shell/shell.ts'
import { IMAGE_COMMANDS, serverCommands } from './image-commands.ts'
import { runStorage } from './initial-users.ts'
import { readLaunch } from './read-launch.ts'
import { setsUpKafka } from './setup-commands.ts'

const TIMEOUT_MS = 10_000
/** Nothing changes during a dry run, so a command that keeps sleeping waits for another service. */
const MAX_SLEEPS = 100

/** Returns undefined unless the command reaches a launcher without any guessed result. */
export async function findLaunch(
  service: ContainerSpec,
  words: readonly string[],
): Promise<ContainerLaunch | undefined> {
  const deadlineMs = performance.now() + TIMEOUT_MS
  const launches: ContainerLaunch[] = []
  let sleeps = 0

  const onLauncher = (call: CommandCall, launcher: readonly string[]): void => {
    const launch = readLaunch(call, launcher)
    if (identifyCommand({ ...service, ...launch }, launch.words) === 'zookeeper') return

    const { files } = shell
    if (![...files.missed].every((path) => files.isKnownAbsent(path)))
      throw new UnsupportedCall('it depends on a file of the image')
    launches.push(launch)
  }

  const shell: Shell = new Shell({
    service,
    isServer: true,
    commands: {
      ...IMAGE_COMMANDS,
      ...serverCommands(onLauncher),
      // A random cluster ID stays blank, so that the cluster keeps the ID of its data directory.
      'kafka-storage': (call) =>
        call.args[0] === 'format' ? runStorage(call, () => SUCCESS) : SUCCESS,
    },
    sleep: async () => {
      sleeps += 1
      if (sleeps > MAX_SLEEPS) shell.stop('it keeps waiting')
    },
    warn: (text) => shell.stop(text),
    onStep: () => {
      if (performance.now() > deadlineMs) shell.stop('it timed out')
    },
  })
  const outcome = await shell.run(words, 'command')

  const [launch, other] = launches
  if (launch === undefined || shell.errors.size > 0) return undefined
  if (other !== undefined) return { ...launch, gap: 'it starts a second server' }

  // An init script runs again with the servers, and then reports what it cannot do.
  const isUnfinished = outcome.kind === 'stopped' && !setsUpKafka(service, words)
  return isUnfinished ? { ...launch, gap: outcome.reason } : launch
}
