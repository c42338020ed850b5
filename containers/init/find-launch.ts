// Dry-runs a Compose service's command before any server starts, to see how it launches its server.
import { identifyCommand } from '../images/identify.ts'
import type { ContainerSpec, ContainerLaunch } from '../model/container-spec.ts'
import { UnsupportedCall } from '../model/program.ts'
import { SUCCESS, type CommandCall } from '../shell/command.ts'
import { dryRun } from './dry-run.ts'
import { serverCommands } from './image-commands.ts'
import { runStorage } from './initial-users.ts'
import { readLaunch } from './read-launch.ts'
import { locate, printable } from '../shell/location.ts'
import { setsUpKafka } from './setup-commands.ts'

/** Finds no launch unless the command reaches a launcher without any guessed result. */
export async function findLaunch(
  service: ContainerSpec,
  words: readonly string[],
): Promise<Pick<ContainerSpec, 'launch' | 'launchStop'>> {
  const launches: ContainerLaunch[] = []

  const onLauncher = (call: CommandCall, launcher: readonly string[]): void => {
    const launch = readLaunch(call, launcher)
    if (identifyCommand({ ...service, ...launch }, launch.words) === 'zookeeper') return

    const { files } = call.shell
    if (![...files.missed].every((path) => files.isKnownAbsent(path)))
      throw new UnsupportedCall('it depends on a file of the image')
    launches.push(launch)
  }

  const { shell, outcome } = await dryRun(service, words, true, {
    ...serverCommands(onLauncher),
    // A random cluster ID stays blank, so that the cluster keeps the ID of its data directory.
    'kafka-storage': (call) =>
      call.args[0] === 'format' ? runStorage(call, () => SUCCESS) : SUCCESS,
  })

  // An init script runs again with the servers, and then reports what it cannot do.
  const isUnfinished = outcome.kind === 'stopped' && !setsUpKafka(service, words)
  const launchStop = isUnfinished ? printable(locate(outcome.at, outcome.reason)) : undefined

  const [launch, other] = launches
  if (launch === undefined || shell.errors.size > 0) return { launchStop }
  if (other !== undefined) return { launch: { ...launch, gap: 'it starts a second server' } }
  return { launch: { ...launch, gap: launchStop ?? launch.gap }, launchStop }
}
