import { cpus, platform, release as osRelease, totalmem } from 'node:os'
import Table from 'cli-table3'
import type { MatrixResult } from './authorization/compare-matrix.ts'
import { BASELINES, type Baseline } from './baseline.ts'
import type { ClientResult } from './client-programs.ts'
import type { FoundDifference, Pair, PairState } from './comparison.ts'
import type { Tolerated } from './tolerated.ts'

const GIB = 1024 ** 3

export interface ConformanceResult {
  readonly kafkaVersion: string
  readonly pairs: readonly Pair[]
  /** Null if the comparison with Apache Kafka did not run. */
  readonly authorization: MatrixResult | null
  readonly clients: readonly ClientResult[]
  /** The parts that could not run, each with the prerequisite to install. */
  readonly skipped: readonly string[]
  readonly unusedTolerated: readonly Tolerated[]
}

interface KeyRow {
  readonly key: number
  readonly api: string
  readonly cases: number
  readonly counts: Readonly<Record<PairState, number>>
  readonly pairs: number
}

export function isGood(result: ConformanceResult): boolean {
  const { pairs, authorization, clients, unusedTolerated } = result
  return (
    (authorization === null ||
      authorization.differences.length + authorization.problems.length === 0) &&
    pairs.every(({ state }) => state !== 'different' && state !== 'not compared') &&
    clients.every(({ state }) => state !== 'failed') &&
    unusedTolerated.length === 0
  )
}

/** Counts the API versions that match Apache Kafka or have only documented differences. */
export function verdict(pairs: readonly Pair[]): string {
  const equal = pairs.filter(({ state }) => state === 'equal' || state === 'tolerated').length
  return `${equal} of ${pairs.length} API versions match Apache Kafka or have only documented differences`
}

function matrixVerdict({ apis }: MatrixResult): string {
  const sum = (name: 'cases' | 'denied' | 'different'): number =>
    apis.reduce((total, api) => total + api[name], 0)
  return (
    `${sum('cases') - sum('different')} of ${sum('cases')} authorization cases on ${apis.length} ` +
    `APIs match or have documented differences. Apache Kafka denies or filters ${sum('denied')} of them`
  )
}

export function printed(result: ConformanceResult): string {
  const lines: string[] = []
  if (result.pairs.length > 0) lines.push(keyTable(result.pairs))
  for (const pair of result.pairs) {
    const subject = `${pair.api} v${pair.version}`
    lines.push(...differenceLines(subject, pair.differences))
    for (const line of differenceLines(subject, pair.unsteady)) {
      lines.push(`Apache Kafka matched only on a retry: ${line}`)
    }
  }
  for (const { name, state, stepsPassed, reason } of result.clients) {
    lines.push(
      `client ${name}: ${state}, ${stepsPassed} steps passed${reason === '' ? '' : ` (${reason})`}`,
    )
  }
  for (const line of result.skipped) lines.push(`skipped: ${line}`)
  for (const { api, versions, path, reason } of result.unusedTolerated) {
    lines.push(`tolerated.json: remove the unused entry ${api} ${versions} ${path} (${reason})`)
  }
  if (result.authorization !== null) {
    const { differences, problems } = result.authorization
    lines.push(...differenceLines('authorization:', differences))
    lines.push(...problems.map((problem) => `authorization: ${problem}`))
    lines.push(matrixVerdict(result.authorization))
  }
  if (result.pairs.length > 0) lines.push(verdict(result.pairs))
  return `${lines.join('\n')}\n`
}

function keyTable(pairs: readonly Pair[]): string {
  const table = new Table({
    head: [
      'key',
      'API',
      'cases',
      'equal',
      'tolerated',
      'known bug',
      'different',
      'not implemented',
    ],
    style: { head: [], border: [], compact: true },
  })
  for (const { key, api, cases, counts } of keyRows(pairs)) {
    table.push([
      key,
      api,
      cases,
      counts.equal,
      counts.tolerated,
      counts.open,
      counts.different,
      counts['not served'],
    ])
  }
  return table.toString()
}

/** Prints one example of each distinct difference. */
function differenceLines(
  subject: string,
  differences: readonly FoundDifference[],
): readonly string[] {
  const kinds = new Map<string, { readonly first: FoundDifference; count: number }>()
  for (const difference of differences) {
    if (difference.tolerated !== null) continue
    const kind = `${difference.path} ${JSON.stringify(difference.kafka)} ${JSON.stringify(difference.ours)}`
    const known = kinds.get(kind)
    if (known === undefined) kinds.set(kind, { first: difference, count: 1 })
    else known.count += 1
  }
  return [...kinds.values()].map(
    ({ first, count }) =>
      `${subject} ${first.path === '' ? 'response' : first.path}: Kafka ${short(first.kafka)}, ` +
      `Kafkette ${short(first.ours)} (${first.case}${count > 1 ? `, and ${count - 1} more` : ''})`,
  )
}

/** Replaces the baseline's part of `docs/reference/conformance.md` with the result of a full run. */
export function record(
  page: string,
  baseline: Baseline,
  result: ConformanceResult,
  now: Date,
  commit: string,
): string {
  const [first, ...sections] = page.split(/\n(?=## Release )/)
  const run = `- Date: ${now.toISOString().slice(0, 10)}, commit ${commit}`

  return BASELINES.flatMap((each) => {
    if (each.release.isDefault) return each === baseline ? defaultPart(result, run) : (first ?? [])
    if (each === baseline) return releaseSection(baseline, result, run)
    return sections.filter((section) => section.startsWith(`## Release ${each.name}\n`))
  }).join('\n')
}

function summary(pairs: readonly Pair[]): string {
  const counts = countStates(pairs)
  return (
    `Of ${pairs.length} API versions, ${counts.equal} match Apache Kafka, ${counts.tolerated} have ` +
    `documented differences, ${counts.open} have known bugs, ${counts.different} have unexplained ` +
    `differences and ${counts['not served']} are not implemented.`
  )
}

function releaseSection(
  { name, release }: Baseline,
  result: ConformanceResult,
  run: string,
): string {
  const { pairs, authorization, kafkaVersion } = result
  const mode = release.rules.usesKRaft
    ? 'KRaft and the StandardAuthorizer'
    : 'ZooKeeper and the AclAuthorizer'
  const cases = pairs.reduce((sum, pair) => sum + pair.cases, 0)
  const different = pairs.reduce(
    (sum, { differences }) => sum + new Set(differences.map((each) => each.case)).size,
    0,
  )
  const listApis = (label: string, state: PairState): string[] => {
    const names = new Set(pairs.filter((pair) => pair.state === state).map(({ api }) => api))
    return names.size === 0 ? [] : [`- ${label}: ${[...names].join(', ')}`]
  }

  return [
    `## Release ${name}`,
    '',
    `${summary(pairs)} The responses are equal in ${cases - different} of ${cases} cases.`,
    ...(authorization === null ? [] : [`${matrixVerdict(authorization)}.`]),
    '',
    run,
    `- Command: \`npm run conformance -- --record --release ${name}\``,
    `- Compared with one broker of Apache Kafka ${kafkaVersion}, using ${mode}`,
    "- Not compared: controller listeners, which keep the default release's versions, and APIs that only controllers serve or send",
    ...listApis('Documented differences', 'tolerated'),
    ...listApis('Known bugs', 'open'),
    ...listApis('Unexplained differences', 'different'),
    ...listApis('Not implemented', 'not served'),
    '',
  ].join('\n')
}

function defaultPart(result: ConformanceResult, run: string): string {
  const { pairs, clients, kafkaVersion } = result
  const links = BASELINES.filter(({ release }) => !release.isDefault).map(
    ({ name }) => `[${name}](#release-${name.replace('.', '')})`,
  )

  return [
    '# Conformance',
    '',
    'Generated by `npm run conformance -- --record`. Do not edit.',
    '',
    run,
    `- Compared with Apache Kafka ${kafkaVersion}, using one combined broker and controller on each side`,
    `- Machine: ${cpus().length} x ${cpus()[0]?.model ?? 'unknown'}, ${Math.round(totalmem() / GIB)} GiB, ` +
      `${platform()} ${osRelease()}, Node ${process.versions.node}`,
    '',
    `${summary(pairs)} The reason for each documented difference is in ` +
      '[tolerated.json](../../tools/conformance/tolerated.json).',
    `These results are for the default release. Releases ${new Intl.ListFormat('en-GB').format(links)} have their own sections.`,
    '',
    'The table gives the number of test cases for each API, then the number of versions with each result.',
    '',
    '| key | API | cases | equal | tolerated | known bug | different | not implemented |',
    '| --- | --- | --- | --- | --- | --- | --- | --- |',
    ...keyRows(pairs).map(
      ({ key, api, cases, counts: own }) =>
        `| ${key} | ${api} | ${cases} | ${own.equal} | ${own.tolerated} | ${own.open} | ${own.different} | ${own['not served']} |`,
    ),
    '',
    ...(result.authorization === null ? [] : matrixSection(result.authorization)),
    '## Clients',
    '',
    'Each client runs against three Kafkette broker processes. It covers admin calls, producing, consuming, groups and every compression codec, unless its row lists other tests.',
    '',
    '| client | description | result |',
    '| --- | --- | --- |',
    ...clients.map(
      ({ name, about, state, reason }) =>
        `| ${name} | ${about} | ${state}${reason === '' ? '' : `: ${reason}`} |`,
    ),
    '',
  ].join('\n')
}

function matrixSection(matrix: MatrixResult): readonly string[] {
  return [
    '## Authorization',
    '',
    `${matrixVerdict(matrix)}.`,
    '',
    'Both nodes run the StandardAuthorizer. Users log in with SASL/PLAIN on the broker and on the controller, and send each request with no ACL, exactly the needed ACLs, one of them missing, only other operations, a DENY over an ALLOW, and prefixed, wildcard and host rules. Other cases mix allowed, denied and missing resources, reuse fetch and share sessions, and validate ACLs and filters.',
    '',
    'Whole responses are compared, except for the dump of the request that Apache Kafka puts in some error messages. No difference that concerns authorization is tolerated.',
    '',
    '| key | API | cases | denied or filtered | different |',
    '| --- | --- | --- | --- | --- |',
    ...matrix.apis.map(
      ({ key, api, cases, denied, different }) =>
        `| ${key} | ${api} | ${cases} | ${denied} | ${different} |`,
    ),
    '',
  ]
}

function keyRows(pairs: readonly Pair[]): readonly KeyRow[] {
  const keys = [...new Set(pairs.map(({ key }) => key))]
  return keys.map((key) => {
    const own = pairs.filter((pair) => pair.key === key)
    return {
      key,
      api: own[0]?.api ?? '',
      cases: own.reduce((sum, { cases }) => sum + cases, 0),
      counts: countStates(own),
      pairs: own.length,
    }
  })
}

function countStates(pairs: readonly Pair[]): Readonly<Record<PairState, number>> {
  const counts = {
    equal: 0,
    tolerated: 0,
    open: 0,
    different: 0,
    'not served': 0,
    'not compared': 0,
  }
  for (const { state } of pairs) counts[state] += 1
  return counts
}

function short(value: unknown): string {
  const text = JSON.stringify(value) ?? 'absent'
  return text.length > 160 ? `${text.slice(0, 160)}...` : text
}
