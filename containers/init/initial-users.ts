// The SCRAM users that a script creates before the brokers start, which may need them to log in.
import { parseArgs } from 'node:util'
import { newClusterId } from '../../src/real/node-random.ts'
import type { ScramUser } from '../images/index.ts'
import { UnsupportedCall, type ProgramAddress } from '../model/program.ts'
import type { CommandCall, Output } from '../shell/command.ts'

const CREDENTIAL = /(SCRAM-SHA-(?:256|512))=(?:\[([^\]]*)\]|(password=[^,]*))/g
const FEATURE_OPTION = /^(--feature|--release-version|-[fr])(?==|$)/
const TEXT = { type: 'string' } as const

/** Kafkette formats the storage itself, so only the users of `format` apply. Throws `UnsupportedCall`. */
export function runStorage(
  { args, shell }: CommandCall,
  addUsers: (users: readonly ScramUser[]) => Output,
): Output {
  if (args[0] === 'random-uuid') return { exitCode: 0, stdout: `${newClusterId()}\n` }
  if (args[0] !== 'format') throw new UnsupportedCall(`kafka-storage ${args[0]} is not supported`)

  const option = args.map((arg) => FEATURE_OPTION.exec(arg)?.[0]).find(Boolean)
  if (option !== undefined) {
    shell.options.warn(`kafka-storage ignores ${option}; the release selects the feature levels`)
  }
  return addUsers(parseCredentials(args.join(' ')))
}

/** Returns null unless the arguments of `kafka-configs` only add credentials through ZooKeeper. */
export function zookeeperUsers(
  args: readonly string[],
): { readonly address: ProgramAddress; readonly users: ScramUser[] } | null {
  const options = { zookeeper: TEXT, 'add-config': TEXT, 'entity-name': TEXT, user: TEXT }
  const { values } = parseArgs({ args, options, strict: false })
  const { zookeeper, 'add-config': config, user = values['entity-name'] } = values
  if (typeof zookeeper !== 'string' || typeof config !== 'string' || typeof user !== 'string')
    return null
  if (!args.includes('--alter') || /[^,\s]/.test(config.replaceAll(CREDENTIAL, ''))) return null

  const [host = '', port = '2181'] = zookeeper.replace(/[,/].*/, '').split(':')
  return { address: { host, port: Number(port) }, users: parseCredentials(config, user) }
}

/** Reads each `SCRAM-SHA-256=[name=a,password=b]`. Only kafka-storage has the name in the list. */
function parseCredentials(text: string, givenName?: string): ScramUser[] {
  return [...text.matchAll(CREDENTIAL)].map(([, mechanism = '', list, single = '']) => {
    const field = (key: string): string | undefined =>
      new RegExp(`(?:^|,)\\s*${key}="?([^,]*?)"?(?:,|$)`).exec(list ?? single)?.[1]
    const name = givenName ?? field('name')
    const password = field('password')
    if (name && password) return { mechanism, name, password }

    const error = new UnsupportedCall('a SCRAM credential needs a name and a plain password')
    error.concernsSecurity = true
    throw error
  })
}
