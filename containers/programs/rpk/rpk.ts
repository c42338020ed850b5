import { parseArgs } from 'node:util'
import type { ContainerProgram } from '../../model/program.ts'
import { Flags, optionsOf } from '../flags.ts'
import { defineProgram, unsupported } from '../outcome.ts'
import { CLUSTER_COMMANDS } from './cluster-commands.ts'
import { PRODUCE_COMMAND } from './produce-command.ts'
import { PROFILE_COMMANDS } from './profile-commands.ts'
import { CONNECTION_OPTIONS } from './profiles.ts'
import { REGISTRY_COMMANDS } from './registry-commands.ts'
import { RpkCall, type RpkCommand } from './rpk-call.ts'
import { SECURITY_COMMANDS } from './security-commands.ts'
import { TOPIC_COMMANDS } from './topic-commands.ts'

const COMMANDS: ReadonlyMap<string, RpkCommand> = new Map(
  Object.entries({
    ...TOPIC_COMMANDS,
    'topic produce': PRODUCE_COMMAND,
    ...CLUSTER_COMMANDS,
    ...SECURITY_COMMANDS,
    ...REGISTRY_COMMANDS,
    ...PROFILE_COMMANDS,
  }),
)
const ALIASES = [
  [/^acl user/, 'security user'],
  [/^acl/, 'security acl'],
  [/^sr /, 'registry '],
  [/ ls$/, ' list'],
  [/^topic info/, 'topic describe'],
  [/^cluster (status|metadata)/, 'cluster info'],
] as const
const MAX_COMMAND_WORDS = 3

export const rpk: ContainerProgram = defineProgram(async (call, outcome) => {
  const { name, command, args } = findCommand(call.args)
  outcome.change = command.change

  const options = `${CONNECTION_OPTIONS} ${command.options ?? ''}`
  const flags = new Flags(args, { program: `rpk ${name}`, options, isGo: true })
  if (flags.positionals.length < (command.minArguments ?? 0))
    throw flags.usageError('an argument is missing')

  await command.run(new RpkCall(call, flags, outcome))
  return 0
})

/** The connection options may come before or between the words of a command. */
function findCommand(args: readonly string[]): {
  name: string
  command: RpkCommand
  args: string[]
} {
  const { tokens } = parseArgs({
    args,
    options: optionsOf(CONNECTION_OPTIONS),
    strict: false,
    tokens: true,
  })
  const words = tokens.filter((token) => token.kind === 'positional')

  let name = ''
  for (let count = 1; count <= MAX_COMMAND_WORDS; count += 1) {
    const path = words.slice(0, count)
    name = path.map(({ value }) => value).join(' ')
    for (const [alias, canonical] of ALIASES) name = name.replace(alias, canonical)

    const command = COMMANDS.get(name)
    if (command === undefined) continue
    return { name, command, args: args.filter((_, at) => !path.some(({ index }) => index === at)) }
  }

  const error = unsupported(`rpk ${name}`)
  error.concernsSecurity = /^(security|cluster config (import|edit))/.test(name)
  throw error
}
