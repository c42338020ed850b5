import { readFileSync } from 'node:fs'
import { Command } from 'commander'
import {
  expandCases,
  limitedLinks,
  type CaseOptions,
  type LoadBenchmark,
  type NamedCase,
  type SuiteEntry,
} from '../../bench/cluster/load-case.ts'
import { PRODUCTION_CASES, STANDARD_SUITE } from '../../bench/cluster/standard-suite.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { decodeConfigText } from '../../src/base/properties-text.ts'
import { caseOptions } from './options.ts'

export interface CaseFlags {
  readonly suite?: string | true
  readonly only?: readonly string[]
  readonly bootstrapServer?: string
}

/** Returns the cases of a command line and its suite. Throws `ConfigError`. */
export function casesOf(
  benchmark: LoadBenchmark,
  flags: CaseFlags,
  warn: (line: string) => void = () => undefined,
): readonly NamedCase[] {
  const shared = toCaseOptions(benchmark, flags)
  const isExternal = flags.bootstrapServer !== undefined
  const entries = entriesOf(benchmark, flags)

  // Options that apply to the other standard cases stay usable with the whole suite.
  const isProduction = ({ name }: SuiteEntry): boolean => name in PRODUCTION_CASES
  const maySkip = flags.suite === true && !entries.every(isProduction)
  const cases = entries.flatMap((entry) => {
    try {
      return expandEntry(benchmark, entry, shared, isExternal)
    } catch (error) {
      if (!(error instanceof ConfigError && maySkip && isProduction(entry))) throw error
      warn(`warning: the case "${entry.name}" is skipped: ${error.message}`)
      return []
    }
  })
  checkBrokerLink(shared, cases, '')
  return cases
}

function expandEntry(
  benchmark: LoadBenchmark,
  { name, options }: SuiteEntry,
  shared: CaseOptions,
  isExternal: boolean,
): readonly NamedCase[] {
  const repeated = Object.keys(options).find((key) => key in shared)
  if (repeated !== undefined) {
    const flag = repeated.replace(/Ms$/, '').replaceAll(/[A-Z]/g, '-$&').toLowerCase()
    throw new ConfigError(`--${flag} cannot be used here, because the case "${name}" sets it`)
  }
  if (isExternal && options.brokers !== undefined) {
    throw new ConfigError(`the case "${name}" cannot set --brokers with --bootstrap-server`)
  }

  const cases = expandCases(benchmark, { name, options: { ...shared, ...options } }, isExternal)
  checkBrokerLink(options, cases, `the case "${name}": `)
  return cases
}

function checkBrokerLink(options: CaseOptions, cases: readonly NamedCase[], prefix: string): void {
  if (options.brokerRttMs === undefined && options.brokerBandwidth === undefined) return
  if (cases.some(({ settings }) => limitedLinks(settings).includes('broker'))) return
  throw new ConfigError(
    `${prefix}--broker-rtt and --broker-bandwidth require a produce case with a --replication-factor above 1`,
  )
}

function entriesOf(benchmark: LoadBenchmark, { suite, only }: CaseFlags): readonly SuiteEntry[] {
  if (suite === undefined) {
    if (only !== undefined) throw new ConfigError('--only requires --suite')
    return [{ name: '', options: {} }]
  }
  const entries = suite === true ? STANDARD_SUITE : readSuite(benchmark, suite)
  const unmatched = only?.find((text) => !entries.some(({ name }) => matches(name, text)))
  if (unmatched !== undefined) {
    const names = entries.map(({ name }) => `"${name}"`).join(', ')
    throw new ConfigError(`--only "${unmatched}" matches none of the cases: ${names}`)
  }
  return entries.filter(({ name }) => only?.some((text) => matches(name, text)) ?? true)
}

/** A final `$` selects a case whose name is the start of another's. */
function matches(name: string, text: string): boolean {
  return name.includes(text) || (text.endsWith('$') && name.endsWith(text.slice(0, -1)))
}

/** Each line is `NAME: OPTIONS`. Empty lines and lines that start with `#` are skipped. */
function readSuite(benchmark: LoadBenchmark, file: string): readonly SuiteEntry[] {
  let text: string
  try {
    text = decodeConfigText(readFileSync(file))
  } catch (error) {
    throw new ConfigError(`cannot read the suite ${file}: ${messageOf(error)}`)
  }
  const names = new Set<string>()
  const entries = text.split(/\r\n?|\n/).flatMap((untrimmed, index) => {
    const line = untrimmed.trim()
    if (line === '' || line.startsWith('#')) return []
    try {
      const entry = parseEntry(benchmark, line)
      if (names.has(entry.name)) throw new ConfigError(`the name "${entry.name}" is used twice`)
      names.add(entry.name)
      return entry
    } catch (error) {
      throw new ConfigError(`${file}:${index + 1}: ${messageOf(error).replace(/^error: /, '')}`)
    }
  })
  if (entries.length === 0) throw new ConfigError(`the suite ${file} contains no cases`)
  return entries
}

function parseEntry(benchmark: LoadBenchmark, line: string): SuiteEntry {
  const [, name, args] = /^(.*\S)\s*:([^:]*)$/.exec(line) ?? []
  if (name === undefined) throw new ConfigError(`expected "NAME: OPTIONS", found "${line}"`)
  const parser = new Command()
    .helpOption(false)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
  for (const option of caseOptions(benchmark)) parser.addOption(option)
  parser.parse(args?.replaceAll(/\s*,\s*/g, ',').match(/\S+/g) ?? [], { from: 'user' })
  return { name, options: toCaseOptions(benchmark, parser.opts()) }
}

function toCaseOptions(benchmark: LoadBenchmark, flags: object): CaseOptions {
  const names = new Set(caseOptions(benchmark).map((option) => option.attributeName()))
  return Object.fromEntries(
    Object.entries(flags)
      .filter(([name]) => names.has(name))
      .map(([name, value]) => [/^duration$|Rtt$/.test(name) ? `${name}Ms` : name, value]),
  )
}
