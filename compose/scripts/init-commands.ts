// Finds the topics and users that a service's command would create with Kafka's tools or `rpk`.
import { posix } from 'node:path'
import type { TopicOptions } from '../../fixture/index.ts'
import type { ScramUser } from '../../fixture/internal.ts'
import { UNKNOWN } from './shell-commands.ts'

const TOOL =
  /^(kafka-(topics|configs|storage|acls|console-producer|avro-console-producer)(\.sh)?|rpk|kcat|kafkacat|curl)$/
/** These programs only mention a tool, as in `echo kafka-topics --create`. */
const PRINTER = /^(echo|printf|which|command|type)$/
const SWITCH =
  /^(--(create|alter|delete|add|list|describe|if-not-exists|if-exists|force|verbose|dry|disable-rack-aware|tls-enabled)|-v|-d)$/
const CREDENTIAL = /(SCRAM-SHA-\d+)=\[([^\]]{0,1000})\]/g

export const UNKNOWN_USER = 'creates a SCRAM user without a literal name and password'

/** What one command would do. `server` is its first broker or ZooKeeper address. */
export type InitAction = { readonly server: string | null } & (
  | { readonly kind: 'topic'; readonly name: string; readonly options: TopicOptions }
  | { readonly kind: 'user'; readonly user: ScramUser }
  /** `security` actions cannot be skipped in a cluster that has an authorizer. */
  | {
      readonly kind: 'unsupported' | 'security'
      readonly what: string
      readonly createsUser?: true
    }
)

export function findInitActions(words: readonly string[]): InitAction[] {
  if (PRINTER.test(words[0] ?? '')) return []
  const start = words.findIndex((word) => TOOL.test(posix.basename(word)))
  const tool = posix.basename(words[start] ?? '', '.sh')
  const args = new Arguments(words.slice(start + 1))
  const given = args.last('--bootstrap-server', '--zookeeper', '--brokers') ?? args.rpkBrokers()
  const server = given?.split(',')[0] ?? null
  const actions = (): Action[] => {
    if (tool === 'kafka-topics') return kafkaTopics(args)
    if (tool === 'kafka-configs') return kafkaConfigs(args)
    if (tool === 'kafka-storage') return credentials(args.words.join(' '))
    if (tool === 'rpk') return rpk(args)
    if (tool === 'kafka-acls') return args.has('--add') ? [security('creates ACLs')] : []
    if (tool === 'curl') return curl(args)
    const isProducer = tool.endsWith('producer') || (tool.endsWith('cat') && args.has('-P'))
    return isProducer ? [unsupported('produces records')] : []
  }
  return actions().map((action) => ({ ...action, server }))
}

type WithoutServer<T> = T extends unknown ? Omit<T, 'server'> : never
type Action = WithoutServer<InitAction>

const unsupported = (what: string): Action => ({ kind: 'unsupported', what })
const security = (what: string): Action => ({ kind: 'security', what })
const unknownUser: Action = { kind: 'security', what: UNKNOWN_USER, createsUser: true }

function kafkaTopics(args: Arguments): Action[] {
  if (args.has('--alter') || args.has('--delete')) return [unsupported('alters or deletes topics')]
  if (!args.has('--create')) return []
  const layout = args.last('--replica-assignment')?.split(',')
  const sizes = layout
    ? [layout.length, layout[0]?.split(':').length].map(String)
    : [args.last('--partitions'), args.last('--replication-factor')]
  const created = topic(args.last('--topic') ?? UNKNOWN, sizes, args.all('--config'))
  return layout ? [created, unsupported('assigns replicas to chosen brokers')] : [created]
}

function kafkaConfigs(args: Arguments): Action[] {
  if (!args.has('--alter')) return []
  const config = args.last('--add-config') ?? ''
  if (!config.includes('SCRAM-')) return [unsupported('alters configs')]
  const users = credentials(config, args.last('--entity-name', '--user'))
  return users.length > 0 ? users : [unknownUser]
}

/** Reads each `SCRAM-SHA-256=[name=a,password=b]`. Only kafka-storage has the name in the list. */
function credentials(text: string, name?: string): Action[] {
  return [...text.matchAll(CREDENTIAL)].map(([, mechanism = '', fields = '']) => {
    const field = (key: string): string =>
      new RegExp(`(?:^|,)\\s*${key}="?([^,]*?)"?(?:,|$)`).exec(fields)?.[1] || UNKNOWN
    return user({ mechanism, name: name ?? field('name'), password: field('password') })
  })
}

function rpk(args: Arguments): Action[] {
  const text = args.operands.join(' ')
  if (text.startsWith('topic create')) {
    const sizes = [args.last('-p', '--partitions'), args.last('-r', '--replicas')]
    const configs = args.all('-c', '--topic-config')
    return args.operands.slice(2).map((name) => topic(name, sizes, configs))
  }
  if (/^(acl|security) user create/.test(text)) {
    const mechanism = args.last('--mechanism')?.toUpperCase() ?? 'SCRAM-SHA-256'
    const name = args.operands[3] ?? args.last('--new-username') ?? UNKNOWN
    const password = args.last('-p', '--new-password', '--password') ?? UNKNOWN
    return [user({ mechanism, name, password })]
  }
  if (/^(security )?acl create/.test(text)) return [security('creates ACLs')]
  if (text.startsWith('topic produce')) return [unsupported('produces records')]
  const isChange = /^(topic (alter-config|add-partitions|delete)|cluster config set)/.test(text)
  return isChange ? [unsupported('alters topics or configs')] : []
}

function curl({ words }: Arguments): Action[] {
  const text = words.join(' ')
  if (!/-X ?(POST|PUT)|(^| )(-d|--data)/.test(text)) return []
  if (text.includes('/connectors')) return [unsupported('creates connectors')]
  return text.includes('/subjects/') ? [unsupported('registers schemas')] : []
}

function topic(
  name: string,
  sizes: readonly (string | undefined)[],
  configs: readonly string[],
): Action {
  const [partitions = -1, replicationFactor = -1] = sizes.map((size) => Number(size ?? -1))
  const isKnown =
    [partitions, replicationFactor].every(Number.isSafeInteger) &&
    ![name, ...configs].some((text) => text.includes(UNKNOWN))
  if (!isKnown) return unsupported('creates a topic whose arguments only a shell can compute')
  const entries = configs.map((entry) => entry.split(/=(.*)/s, 2) as [string, string])
  const options = { partitions, replicationFactor, configs: Object.fromEntries(entries) }
  return { kind: 'topic', name, options }
}

function user(given: ScramUser): Action {
  return Object.values(given).some((text: string) => text.includes(UNKNOWN))
    ? unknownUser
    : { kind: 'user', user: given }
}

/** Accepts `--name value`, `--name=value`, `-n value` and `-nvalue`. */
class Arguments {
  readonly words: readonly string[]
  readonly operands: string[] = []
  readonly #options: (readonly [name: string, value: string])[] = []

  constructor(words: readonly string[]) {
    this.words = words
    for (let index = 0; index < words.length; index += 1) {
      // In a folded YAML string, a backslash that should continue the line escapes a space instead.
      const word = words[index]?.trim() ?? ''
      const [, long, short, value] = /^(?:(--[\w-]+)|(-\w))=?(.+)?$/s.exec(word) ?? []
      const name = long ?? short
      if (name !== undefined) {
        this.#options.push([name, value ?? (SWITCH.test(name) ? '' : (words[++index] ?? ''))])
      } else if (word !== '') {
        this.operands.push(word)
      }
    }
  }

  has(name: string): boolean {
    return this.words.some((word) => word.trim() === name)
  }

  all(...names: readonly string[]): string[] {
    return this.#options.filter(([name]) => names.includes(name)).map(([, value]) => value)
  }

  last(...names: readonly string[]): string | undefined {
    return this.all(...names).at(-1)
  }

  rpkBrokers(): string | undefined {
    return this.all('-X').flatMap((each) => /^brokers=(.*)/.exec(each)?.[1] ?? [])[0]
  }
}
