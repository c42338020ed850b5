// Translates the command lines of older releases into those of our tools, which follow the latest.
import { releaseOfImage } from '../../containers/images/image-release.ts'
import {
  findZooKeeper,
  splitPair,
  unsupported,
  type ProgramCall,
  type SuperUser,
} from '../../containers/programs/index.ts'
import { compareReleases, DEFAULT_RELEASE, type ReleaseName } from '../../fixture/internal.ts'
import { parseConfigs } from '../configs/config-changes.ts'
import { hasOption, isOption, type ToolRun } from '../kafka-scripts.ts'

export interface Translation {
  /** One old command can take several requests that a current tool does not combine. */
  readonly runs: readonly ToolRun[]
  /** Set if the command goes through ZooKeeper. */
  readonly superUser: SuperUser | null
}

/** The tool, the old option, its replacement, and the release that removed or deprecated it. */
const RENAMED: readonly (readonly [string, string, string | null, ReleaseName])[] = [
  ['topics', 'force', null, '3.0'],
  ['topics', 'disable-rack-aware', null, '3.0'],
  ['configs', 'force', null, '4.0'],
  ['console-producer', 'broker-list', 'bootstrap-server', '4.0'],
  ['console-producer', 'property', 'reader-property', '4.2'],
  ['console-producer', 'producer-property', 'command-property', '4.2'],
  ['console-producer', 'producer.config', 'command-config', '4.2'],
  ['console-consumer', 'new-consumer', null, '2.0'],
  ['console-consumer', 'whitelist', 'include', '4.0'],
  ['console-consumer', 'property', 'formatter-property', '4.2'],
  ['console-consumer', 'consumer-property', 'command-property', '4.2'],
  ['console-consumer', 'consumer.config', 'command-config', '4.2'],
  ['consumer-groups', 'new-consumer', null, '2.0'],
  ['get-offsets', 'broker-list', 'bootstrap-server', '4.0'],
  ['get-offsets', 'topic-white-list', 'topic', '4.0'],
]

/** The release in which each tool lost its access to ZooKeeper. */
const ZOOKEEPER_UNTIL: Readonly<Record<string, ReleaseName>> = {
  topics: '3.0',
  configs: '4.0',
  acls: '4.0',
  'reassign-partitions': '3.0',
}

/** An option that the image's release lacks stays in place, and the tool rejects it. */
export function translateOldOptions(
  call: ProgramCall,
  { tool, args: given }: ToolRun,
): Translation {
  const release = pinnedRelease(call.image)
  const isBefore = (end: ReleaseName | undefined): boolean =>
    end !== undefined && (release === null || compareReleases(release, end) < 0)

  const args = given.flatMap((word) => {
    const [, old, now, end] =
      RENAMED.find(([name, option]) => name === tool && isOption(word, option)) ?? []
    if (old === undefined || !isBefore(end)) return word
    return now ? word.replace(old, now) : []
  })

  if (tool.includes('consumer') && hasOption(args, 'zookeeper') && isBefore('2.0')) {
    throw unsupported(`kafka-${tool} --zookeeper`)
  }
  const zookeeper = isBefore(ZOOKEEPER_UNTIL[tool]) ? takeZooKeeper(tool, args) : undefined
  if (zookeeper === undefined) return { runs: [{ tool, args }], superUser: null }

  const superUser = findZooKeeper(call, zookeeper)
  const server = ['--bootstrap-server', superUser.properties['bootstrap.servers'] ?? '']
  const runs = splitRequests(tool, args).map((run) => ({ ...run, args: [...server, ...run.args] }))
  return { runs, superUser }
}

/** Null for a tag such as `latest`, since the script may have been written for any release. */
export function pinnedRelease(image: string | null): ReleaseName | null {
  // All of Confluent's images with one tag have the same tools.
  const broker = image?.replace(/\bconfluentinc\/cp-[\w-]+/, 'confluentinc/cp-kafka') ?? null
  const { name } = releaseOfImage(broker)
  return name !== DEFAULT_RELEASE || /(?:\/kafka:4|\/cp-kafka:8)\./.test(broker ?? '') ? name : null
}

/** Removes an option from `args`, and returns its values. */
function take(args: string[], name: string): string[] {
  const at = args.findIndex((word) => isOption(word, name))
  if (at < 0) return []

  const [word = ''] = args.splice(at, 1)
  const value = splitPair(word, '=')[1] ?? args.splice(at, 1).join('')
  return [value, ...take(args, name)]
}

function takeZooKeeper(tool: string, args: string[]): string | undefined {
  if (hasOption(args, 'bootstrap-server')) return undefined

  // These select and secure the connection to ZooKeeper, which does not exist here.
  take(args, 'zk-tls-config-file')
  if (tool !== 'acls') return take(args, 'zookeeper').at(-1)

  const custom = take(args, 'authorizer').find((name) => !name.startsWith('kafka.security.'))
  if (custom !== undefined) throw unsupported(`the authorizer ${custom}`)
  const entries = take(args, 'authorizer-properties').map((entry) => splitPair(entry, '='))
  return new Map(entries).get('zookeeper.connect')
}

function splitRequests(tool: string, args: string[]): ToolRun[] {
  if (tool === 'topics' && hasOption(args, 'alter') && hasOption(args, 'config', 'delete-config')) {
    return alterTopic(args)
  }
  if (tool !== 'configs' || !args.some((word) => word.includes('SCRAM-SHA-')))
    return [{ tool, args }]

  // A request can change only one credential of a user, and no quota with it.
  const added = take(args, 'add-config').flatMap(parseConfigs)
  const deleted = take(args, 'delete-config').flatMap((names) => names.split(','))
  const changes = [
    ...added.map(([name, value]) => `--add-config=${name}=[${value}]`),
    ...deleted.map((name) => `--delete-config=${name}`),
  ]
  return changes.map((change) => ({ tool, args: [...args, change] }))
}

function alterTopic(args: string[]): ToolRun[] {
  const [topic = ''] = take([...args], 'topic')
  if (!/^[\w.-]+$/.test(topic)) throw unsupported('kafka-topics --alter --config with a pattern')

  const added = take(args, 'config').map((entry) => entry.replace(/=(.*)/s, '=[$1]'))
  const changes = take(args, 'delete-config').map((name) => `--delete-config=${name}`)
  if (added.length > 0) changes.push(`--add-config=${added.join(',')}`)

  const configs = { tool: 'configs', args: ['--alter', '--topic', topic, ...changes] }
  return hasOption(args, 'partitions') ? [configs, { tool: 'topics', args }] : [configs]
}
