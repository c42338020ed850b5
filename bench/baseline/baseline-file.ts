import { readFileSync, statSync } from 'node:fs'
import * as v from 'valibot'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { decodeConfigText } from '../../src/base/properties-text.ts'
import { METRIC_NAMES } from '../report/metrics.ts'
import { spreadOf, type CaseResult, type Report } from '../report/report.ts'
import { requiredFigures } from './compare.ts'

const MAX_FILE_MIB = 64
/** Allows for a tool that rounds numbers when it rewrites JSON. */
const ROUNDING = 1e-3

const SIDE = v.looseObject({
  runs: v.array(v.looseObject({ figures: v.record(v.string(), v.nullable(v.number())) })),
  summary: v.record(
    v.string(),
    v.nullable(v.looseObject({ median: v.number(), min: v.number(), max: v.number() })),
  ),
})
const CASE = v.looseObject({
  name: v.string(),
  settings: v.record(v.string(), v.nullable(v.union([v.string(), v.number(), v.boolean()]))),
  sides: v.tupleWithRest([SIDE], SIDE),
})
const REPORT = v.looseObject({
  format: v.literal(1),
  benchmark: v.picklist(['throughput', 'latency', 'failover', 'startup', 'service']),
  startedAt: v.string(),
  environment: v.looseObject({
    cpu: v.string(),
    cores: v.number(),
    os: v.string(),
    node: v.string(),
    kafkette: v.string(),
  }),
  settings: v.looseObject({
    runs: v.pipe(v.number(), v.integer(), v.maxValue(1000)),
    bootstrapServer: v.nullable(v.string()),
    brokerProperties: v.record(v.string(), v.string()),
  }),
  cases: v.tupleWithRest([CASE], CASE),
})

/** Reads the output of `--json`. Throws `ConfigError`. */
export function readBaseline(file: string): Report {
  try {
    if (statSync(file).size > MAX_FILE_MIB * 2 ** 20)
      throw new Error(`it is larger than ${MAX_FILE_MIB} MiB`)
    const report = parseReport(decodeConfigText(readFileSync(file)))
    for (const each of report.cases) checkCase(report, each)
    return report
  } catch (error) {
    throw new ConfigError(`cannot use the baseline "${file}": ${messageOf(error)}`)
  }
}

function parseReport(text: string): Report {
  if (text.trim() === '') {
    throw new Error('it is empty; a redirection to the same file empties it before it is read')
  }
  const advice = 'expected the standard output of "kafkette bench --json"'
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    throw new Error(`${advice}: ${messageOf(error).replaceAll(/\s+/g, ' ')}`, { cause: error })
  }
  const [issue] = v.safeParse(REPORT, json, { abortEarly: true }).issues ?? []
  if (issue === undefined) return json as Report
  const problem = issue.input === undefined ? 'is missing' : `is ${issue.received.slice(0, 40)}`
  throw new Error(`${advice}, but ${v.getDotPath(issue) ?? 'the content'} ${problem}`)
}

function checkCase(report: Report, result: CaseResult): void {
  const { name, settings, sides } = result
  const { runs, summary } = sides[0]!
  const fail = (problem: string): never => {
    throw new Error(`the case "${name}" ${problem}`)
  }
  if (report.cases.find((each) => each.name === name) !== result) fail('appears twice')
  if (runs.length !== report.settings.runs) {
    fail(`has ${runs.length} runs instead of ${report.settings.runs}`)
  }
  for (const figure of requiredFigures(report.benchmark, settings)) {
    if (!runs.every(({ figures }) => figures[figure]! > 0)) fail(`has a run without ${figure}`)
  }
  for (const figure of METRIC_NAMES) {
    const found = spreadOf(runs.map(({ figures }) => figures[figure] ?? Number.NaN))
    const isSame = (['median', 'min', 'max'] as const).every((key) => {
      const [ofRuns, stated] = [found?.[key] ?? 0, summary[figure]?.[key] ?? 0]
      return Math.abs(ofRuns - stated) <= ROUNDING * ofRuns
    })
    if (!isSame) fail(`has a summary of ${figure} that does not match its runs`)
  }
}
