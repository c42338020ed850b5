// Runs the full program of every round with the real clients. Needs a `python` with confluent-kafka.
import { afterAll, beforeAll, expect, it, vi, type TestContext } from 'vitest'
import { linkClusters, startCluster, type Cluster } from '../../../fixture/index.ts'
import { CODE_LANGUAGES, type CodeLanguage } from '../../../teaching/model/round-code.ts'
import { numbered } from '../../../teaching/lessons/api/phrases.ts'
import { CODE_VARIANTS, type CodeVariant } from '../../support/lessons/round-code.ts'
import { EFFECTS, type Effect } from './effects.ts'
import { ProgramHost, type RunningProgram } from './program-host.ts'

const WAIT = { timeout: 120_000, interval: 200 }
const PROBE = 'probe'
/** No broker is fenced, and no record or lock expires, however slowly a program runs. */
const PROPERTIES = {
  'broker.session.timeout.ms': '60000',
  'group.share.max.record.lock.duration.ms': '600000',
  'group.share.record.lock.duration.ms': '600000',
  'log.initial.task.delay.ms': '600000',
  'log.retention.check.interval.ms': '600000',
}

interface Case extends Pick<CodeVariant, 'values'> {
  readonly title: string
  readonly name: string
  readonly language: CodeLanguage
  readonly program: string
  readonly effect: Effect
}

const CASES = listCases()
const hosts = new Map<CodeLanguage, ProgramHost>()

beforeAll(async () => {
  await Promise.all(CODE_LANGUAGES.map(startHost))
})
afterAll(() => Promise.all([...hosts.values()].map((host) => host.process.stop())))

const rows = CASES.map((each) => [each.title, each] as const)
/** These producers have a timeout of two seconds and no retries, so they run alone. */
const alone = rows.filter(([title]) => /^acks, round [12]/.test(title))

it.concurrent.for(rows.filter((row) => !alone.includes(row)))('%s', ([, each], context) =>
  checkProgram(each, context),
)
it.for(alone)('%s', ([, each], context) => checkProgram(each, context))

async function startHost(language: CodeLanguage) {
  const own = CASES.filter((each) => each.language === language)
  const sources = new Map(own.map(({ name, program }) => [name, program]))

  hosts.set(language, await ProgramHost.start(language, sources))
}

async function checkProgram(each: Case, { onTestFailed }: TestContext) {
  const host = hosts.get(each.language)!
  onTestFailed(() => console.error(`${each.program}\n${host.process.stderr}`))

  const { given, output } = each.effect
  await using stack = new AsyncDisposableStack()
  const k = stack.use(await startClusterFor(each.program))
  if (each.program.includes('MirrorMaker')) await mirrorInto(k, each, stack)
  if (given === 'lost response') k.fault({ api: 'Produce', disconnect: true, applied: true })

  const running = host.run(each.name, k.env)
  const hasEffect = () =>
    vi.waitFor(async () => {
      if (given === 'probe') await probe(k, running)
      expect(running.output.filter((line) => !line.endsWith(PROBE))).toEqual(output)
      await checkCluster(k, each)
    }, WAIT)

  if (each.program.includes('Ctrl-C')) {
    await Promise.race([hasEffect(), running.ended]).finally(() => running.interrupt())
  }
  expect(await running.ended).toBe('')
  await hasEffect()
}

/** Lists each distinct program of the defaults, and those whose shown lines another choice changes. */
function listCases() {
  const cases: Case[] = []
  const seen = new Set<string>()

  for (const { lesson, change, values, rounds } of CODE_VARIANTS) {
    for (const [index, round] of rounds.entries()) {
      for (const language of CODE_LANGUAGES) {
        const { lines, program } = round[language]
        const shown = `${lesson} ${index} ${lines}`
        if (seen.has(shown) || seen.has(program)) continue
        seen.add(shown).add(program)

        const title = `${lesson}, round ${index + 1} in ${language} ${change}`.trim()
        const effect = EFFECTS[lesson]?.(values, language)[index]
        if (effect === undefined) throw new Error(`effects.ts has no entry for ${title}`)
        cases.push({ title, name: `round${cases.length}`, language, values, program, effect })
      }
    }
  }

  return cases
}

/** Starts the cluster that the program's opening comment asks for. */
function startClusterFor(program: string) {
  return startCluster({
    brokers: program.includes('--brokers 3') ? 3 : 1,
    registry: program.includes('--registry'),
    ...(program.includes('--connect 2') && { connect: { workers: 2 } }),
    properties: PROPERTIES,
    // Twenty clusters share this process.
    startTimeoutMs: WAIT.timeout,
    leaks: 'ignore',
  })
}

/** Mirrors seven orders, of which `billing` has processed four. */
async function mirrorInto(
  backup: Cluster,
  { language, values }: Case,
  stack: AsyncDisposableStack,
) {
  const primary = stack.use(await startClusterFor(''))
  await primary.admin.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 1 }])

  const policy = values['MirrorMaker.replication.policy.class']
  const properties = {
    'replication.policy.class': `org.apache.kafka.connect.mirror.${policy}`,
    'offset.lag.max': '0',
    'sync.group.offsets.enabled': String(language !== 'java'),
  }
  const options = { topics: ['orders'], groups: ['billing'], properties }
  const link = stack.use(await linkClusters({ primary, backup }, options))
  const mirror = async (first: number, last: number) => {
    const records = numbered('order', first, last).map((value) => ({ value }))
    await primary.produce('orders', records)
    await primary.admin.groups.alterOffsets('billing', [
      { topic: 'orders', partition: 0, offset: 4 },
    ])
    await link.caughtUp({ timeoutMs: WAIT.timeout })
  }

  await mirror(1, 4)
  await mirror(5, 7)
  if (language !== 'java') await vi.waitFor(() => checkCommitted(backup, 'billing', 4), WAIT)
}

/** Rejects until the program has printed a probe. */
async function probe(k: Cluster, { output }: RunningProgram) {
  if (output.some((line) => line.endsWith(PROBE))) return

  // The program must create and fill the topic first.
  if ((await k.countRequests({ api: 'Fetch' })) > 0) {
    await k.produce('orders', [{ key: PROBE, value: PROBE }])
  }
  throw new Error('The program has printed no probe')
}

async function checkCluster(k: Cluster, { effect, values }: Case) {
  const { records = {}, committed, apis = [], configured, schema } = effect
  if (committed !== undefined) await checkCommitted(k, ...committed)

  for (const api of apis)
    expect(await k.countRequests({ api }), `${api} requests`).toBeGreaterThan(0)

  for (const [topic, expected] of Object.entries(records)) {
    const stored = (await k.read(topic, { isolation: 'read_committed' }))
      .filter(({ key }) => key !== PROBE)
      .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
    expect(stored.map(({ key, bytes }) => `${key}=${String(bytes)}`)).toEqual(expected)
  }

  if (configured !== undefined) {
    const configs = await k.admin.configs.describe({ type: 'TOPIC', name: configured })
    const chosen = Object.entries(values).filter(([id]) => id.startsWith('topic.'))
    const actual = configs.map(({ name, value }) => [`topic.${name}`, value?.replace(/\.0$/, '')])
    expect(actual).toEqual(expect.arrayContaining(chosen))
  }

  if (schema !== undefined) {
    const latest = await k.registry.components.client.version('orders-value', 'latest')
    const { fields } = JSON.parse(latest.schema) as { fields: object[] }
    expect(fields.map((field) => Object.values(field).join(' ')).join(', ')).toBe(schema)
  }
}

async function checkCommitted(k: Cluster, group: string, offset: number) {
  const offsets = await k.admin.groups.offsets(group)
  expect([...offsets.values()].map((each) => each.offset)).toEqual([offset])
}
