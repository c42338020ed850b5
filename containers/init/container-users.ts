// Runs the command of `kafkette server --container`, which may create SCRAM users before the start.
import { ConfigError } from '../../src/base/errors.ts'
import type { ScramUser, ServiceDefinition } from '../images/index.ts'
import { ContainerFiles } from '../model/container-files.ts'
import { SERVER_COMMANDS } from './image-commands.ts'
import { runStorage, zookeeperUsers } from './initial-users.ts'
import { UnsupportedCall } from '../model/program.ts'
import { locate } from '../shell/location.ts'
import { SUCCESS, type Output } from '../shell/command.ts'
import { Shell } from '../shell/shell.ts'

/** The script sees only the files that the command names. Throws `ConfigError` unless it finishes. */
export async function runForUsers(
  { command, env, hostname, readFile }: ServiceDefinition,
  warn: (message: string) => void,
): Promise<readonly ScramUser[]> {
  const paths = command.join(' ').match(/(?<![\w.:/])\/[\w./-]+/g) ?? []
  const mounts = paths
    .filter((path) => !/\/(bin|dev)\/|\/(run|launch)$/.test(path))
    .flatMap((path) => {
      const content = readFile(path)
      return content === null ? [] : [[path, { content }] as const]
    })
  const environment = Object.fromEntries(
    Object.entries(env).map(([name, value = '']) => [name, value]),
  )

  const users: ScramUser[] = []
  const addUsers = (added: readonly ScramUser[] | undefined): Output => {
    if (added === undefined) throw new UnsupportedCall('the broker has not started yet')
    users.push(...added)
    return SUCCESS
  }

  const shell = new Shell({
    service: { environment, hostname, files: new ContainerFiles(new Map(mounts)) },
    isServer: true,
    commands: {
      ...SERVER_COMMANDS,
      'kafka-storage': (call) => runStorage(call, addUsers),
      'kafka-configs': ({ args }) => addUsers(zookeeperUsers(args)?.users),
    },
    sleep: () => Promise.resolve(),
    warn,
    onStep: () => undefined,
  })

  const outcome = await shell.run(command, 'command')
  const isFinished =
    outcome.kind === 'idle' || (outcome.kind === 'exited' && outcome.exitCode === 0)
  if (isFinished && users.length > 0) return users

  const reason =
    outcome.kind === 'stopped' ? outcome.reason : 'it ended without creating all of them'
  throw new ConfigError(`The command's SCRAM users may be missing: ${locate(outcome.at, reason)}`)
}
