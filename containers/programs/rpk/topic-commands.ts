import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../../src/base/patterns/pattern-error.ts'
import {
  AlterOperation,
  CONFIG_SOURCES,
  ConfigResourceType,
  OffsetSpec,
  type Admin,
} from '../../../src/client/index.ts'
import type { TopicMetadata } from '../../../src/client/network/metadata.ts'
import { consumeForever, ProgramExit, unsupported } from '../outcome.ts'
import {
  errorText,
  pairsOf,
  rejectionOf,
  table,
  type RpkRow,
  type RpkCall,
  type RpkCommand,
} from './rpk-call.ts'

type Topic = Pick<TopicMetadata, 'name' | 'partitions'>

const REDPANDA_ONLY =
  /^(redpanda\.|confluent\.|(initial\.)?retention\.local\.|write\.caching$|flush\.bytes$|compaction\.strategy$)/

export const TOPIC_COMMANDS: Readonly<Record<string, RpkCommand>> = {
  'topic create': {
    options: 'topic-config|c= partitions|p= replicas|r= dry|d compact if-not-exists',
    minArguments: 1,
    change: 'topics',
    run: create,
  },
  'topic delete': { options: 'regex|r', minArguments: 1, change: 'topics', run: remove },
  'topic add-partitions': {
    options: 'num|n= force|f',
    minArguments: 1,
    change: 'topics',
    run: addPartitions,
  },
  'topic alter-config': {
    options: 'set|s= delete|d= append= subtract= no-confirm',
    minArguments: 1,
    change: 'configs',
    run: alterConfig,
  },
  'topic consume': {
    options: 'group|g= offset|o= format|f= partitions|p= regex|r pretty-print',
    minArguments: 1,
    run: consume,
  },
  'topic list': { options: 'internal|i regex|r detailed|d format=', run: list },
  'topic describe': {
    options: 'print-summary|s print-configs|c print-partitions|p print-all|a regex|r',
    minArguments: 1,
    run: describe,
  },
}

export function topicTable(topics: readonly Topic[]): string {
  return table([
    ['NAME', 'PARTITIONS', 'REPLICAS'],
    ...topics.map((topic) => Object.values(summaryOf(topic))),
  ])
}

async function create(rpk: RpkCall): Promise<void> {
  const { flags } = rpk
  const pairs = pairsOf(flags, 'topic-config').filter(([name]) => isKafkaConfig(rpk, name))
  const settings = {
    partitions: flags.integer('partitions'),
    replicationFactor: flags.integer('replicas'),
    configs: {
      ...(flags.has('compact') && { 'cleanup.policy': 'compact' }),
      ...Object.fromEntries(pairs),
    },
  }
  const options = { validateOnly: flags.has('dry'), ifNotExists: flags.has('if-not-exists') }

  const isDone = await changeEach(rpk, (admin, name) =>
    admin.createTopics([{ name, ...settings }], options),
  )
  if (!isDone) throw new ProgramExit(1)
}

/** Like alter-config, this exits with 0 even if the broker rejects a topic. */
async function remove(rpk: RpkCall): Promise<void> {
  await changeEach(
    rpk,
    async (admin, name) => {
      await admin.describeTopics([name])
      await admin.deleteTopics([name])
    },
    'UNKNOWN_TOPIC_OR_PARTITION',
  )
}

async function addPartitions(rpk: RpkCall): Promise<void> {
  const added = rpk.flags.integer('num') ?? 0
  if (added <= 0) throw rpk.flags.usageError('--num must be positive')

  const isDone = await changeEach(rpk, async (admin, name) => {
    const [topic] = await admin.describeTopics([name])
    await admin.createPartitions(name, (topic?.partitions.length ?? 0) + added)
  })
  if (!isDone) throw new ProgramExit(1)
}

async function alterConfig(rpk: RpkCall): Promise<void> {
  const alterations = [
    ...(['SET', 'APPEND', 'SUBTRACT'] as const).flatMap((kind) =>
      [...new Map(pairsOf(rpk.flags, kind.toLowerCase()))].map(([name, value]) => ({
        name,
        value,
        operation: AlterOperation[kind],
      })),
    ),
    ...rpk.flags
      .values('delete')
      .map((name) => ({ name, value: null, operation: AlterOperation.DELETE })),
  ].filter(({ name }) => isKafkaConfig(rpk, name))

  await changeEach(rpk, (admin, name) =>
    admin.configResources.alter([
      { resource: { type: ConfigResourceType.TOPIC, name }, alterations },
    ]),
  )
}

function isKafkaConfig({ call }: RpkCall, name: string): boolean {
  if (name === 'replication.factor') throw unsupported('replication.factor as a topic config')
  if (!REDPANDA_ONLY.test(name)) return true

  call.warn(`ignoring the topic config ${name}: Kafka has no equivalent`)
  return false
}

/** Prints each topic's status, and returns whether all succeeded. `harmless` is not reported. */
async function changeEach(
  rpk: RpkCall,
  change: (admin: Admin, topic: string) => Promise<unknown>,
  harmless?: string,
): Promise<boolean> {
  const rows: RpkRow[] = []
  const failures: string[] = []
  await rpk.withKafka(async (admin) => {
    for (const name of await selectNames(rpk, admin)) {
      const error = await rejectionOf(change(admin, name))
      rows.push([name, error === null ? 'OK' : errorText(error)])
      if (error !== null && error.code !== harmless) failures.push(`${name}: ${errorText(error)}`)
    }
  })

  rpk.print(table([['TOPIC', 'STATUS'], ...rows]))
  if (failures.length > 0) rpk.outcome.failure = failures.join('; ')
  return failures.length === 0
}

async function selectNames({ flags }: RpkCall, admin: Admin): Promise<readonly string[]> {
  if (!flags.has('regex')) return flags.positionals

  const patterns = flags.positionals.map(compileRegex)
  const names = (await admin.listTopics()).map(({ name }) => name)
  return names.filter((name) => patterns.some((pattern) => pattern.test(name)))
}

function compileRegex(source: string): JavaPattern {
  const pattern = catchPatternError(() => new JavaPattern(source))
  if (pattern instanceof JavaPattern) return pattern
  throw new ProgramExit(1, `--regex: ${pattern.message}`)
}

/** Only a consumer without a limit is supported. */
async function consume({ call, flags }: RpkCall): Promise<void> {
  if (/:|\d-/.test(flags.value('offset') ?? ''))
    throw unsupported('rpk topic consume with an end offset')
  throw new ProgramExit(await consumeForever(call, 'rpk topic consume'))
}

function summaryOf({ name, partitions }: Topic): Record<string, string | number> {
  return { name, partitions: partitions.length, replicas: partitions[0]?.replicas.length ?? 0 }
}

/** rpk lists a missing topic with no partitions. */
function findTopic(all: readonly TopicMetadata[], name: string): Topic {
  return all.find((topic) => topic.name === name) ?? { name, partitions: [] }
}

function list(rpk: RpkCall): Promise<void> {
  return rpk.withKafka(async (admin) => {
    const all = await admin.describeAllTopics()
    const names = await selectNames(rpk, admin)
    const topics =
      names.length > 0
        ? names.toSorted().map((name) => findTopic(all, name))
        : all.filter(({ isInternal }) => !isInternal || rpk.flags.has('internal'))
    if (!rpk.flags.has('detailed')) return rpk.printAs(topics.map(summaryOf), topicTable(topics))
    if (rpk.flags.value('format') !== undefined)
      throw unsupported('rpk topic list --detailed --format')

    for (const { name, partitions } of topics) {
      const rows = partitions.map((each) => [
        '',
        each.partition,
        each.leader,
        each.leaderEpoch,
        each.replicas,
      ])
      rpk.print(
        `${name}, ${partitions.length} partitions, ${partitions[0]?.replicas.length ?? 0} replicas`,
      )
      rpk.print(`${table([['', 'PARTITION', 'LEADER', 'EPOCH', 'REPLICAS'], ...rows])}\n`)
    }
  })
}

/** A missing topic fails the command only if its configs are printed. */
function describe(rpk: RpkCall): Promise<void> {
  return rpk.withKafka(async (admin) => {
    const all = await admin.describeAllTopics()
    const names = await selectNames(rpk, admin)
    const chosen = ['summary', 'configs', 'partitions'].filter(
      (name) => names.length > 1 || rpk.flags.has('print-all') || rpk.flags.has(`print-${name}`),
    )
    const shown = chosen.length > 0 ? chosen : ['summary', 'configs']

    for (const name of names) {
      const topic = findTopic(all, name)
      const error = await rejectionOf(admin.describeTopics([name]))
      const summary = Object.entries(summaryOf(topic)).map(([key, value]) => [
        key.toUpperCase(),
        value,
      ])
      if (error !== null) summary.splice(-1, 1, ['ERROR', errorText(error)])

      const sections = new Map<string, string>()
      if (shown.includes('summary')) sections.set('SUMMARY', table(summary))
      if (shown.includes('configs'))
        sections.set('CONFIGS', error === null ? await configTable(admin, name) : '')
      if (shown.includes('partitions'))
        sections.set('PARTITIONS', await partitionTable(admin, topic))

      rpk.printSections(sections)
      if (error !== null && shown.includes('configs')) throw new ProgramExit(1, errorText(error))
    }
  })
}

async function configTable(admin: Admin, topic: string): Promise<string> {
  const configs = await admin.configResources.describe({
    type: ConfigResourceType.TOPIC,
    name: topic,
  })
  const rows = configs
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, value, source }) => [name, value ?? '', CONFIG_SOURCES[source] ?? 'UNKNOWN'])
  return table([['KEY', 'VALUE', 'SOURCE'], ...rows])
}

async function partitionTable(admin: Admin, { name, partitions }: Topic): Promise<string> {
  const offsets = await Promise.all(
    [OffsetSpec.EARLIEST, OffsetSpec.LATEST].map((timestampMs) =>
      admin.listOffsets(
        partitions.map(({ partition }) => ({ topic: name, partition, timestampMs })),
      ),
    ),
  )
  const rows = partitions.map(({ partition, leader, leaderEpoch, replicas }) => [
    partition,
    leader,
    leaderEpoch,
    replicas,
    ...offsets.map((each) => each.get(`${name}-${partition}`)?.offset ?? -1),
  ])
  return table([
    ['PARTITION', 'LEADER', 'EPOCH', 'REPLICAS', 'LOG-START-OFFSET', 'HIGH-WATERMARK'],
    ...rows,
  ])
}
