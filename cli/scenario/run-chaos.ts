import { readRecordsFile } from '../../chaos/records-file.ts'
import { randomFaults } from '../../chaos/index.ts'
import type { Guarantee, RandomFaultKind, RecordMatch, Scenario } from '../../chaos/index.ts'
import { readSettings, type SettingFlags } from '../secret-input.ts'
import { runAndReport } from './run-and-report.ts'
import type { RunFlags } from './run-flags.ts'
import { redactCommand } from '../../src/base/redaction.ts'

export interface ChaosFlags extends RunFlags, SettingFlags {
  readonly input: string
  readonly output: string
  readonly expect: Guarantee
  readonly match?: RecordMatch
  readonly outputMatch?: RecordMatch
  readonly records?: string
  readonly rate?: number
  readonly faults?: readonly RandomFaultKind[]
  readonly topic?: readonly string[]
  readonly partitions?: number
  readonly brokers?: number
  readonly timeout?: number
}

export async function runChaos(command: readonly string[], flags: ChaosFlags): Promise<void> {
  const { input, output, match, outputMatch, partitions, records } = flags
  const scenario: Scenario = {
    name: redactCommand(command).join(' '),
    cluster: {
      brokers: flags.brokers,
      properties: {
        ...(partitions !== undefined && { 'num.partitions': partitions }),
        ...readSettings(flags),
      },
    },
    topics: Object.fromEntries((flags.topic ?? []).map((name) => [name, {}])),
    app: command,
    input: {
      topic: input,
      records: records === undefined ? undefined : readRecordsFile(records),
      rate: flags.rate,
    },
    faults: randomFaults(flags.faults),
    expect: { output, guarantee: flags.expect, match, outputMatch },
    timeout: flags.timeout,
  }
  await runAndReport(scenario, flags, ['chaos', ...scenarioWords(flags), '--', ...command])
}

/** The flags that define the scenario, as they would be typed. */
function scenarioWords(flags: ChaosFlags): readonly string[] {
  const { input, output, expect, match, records, rate, partitions, brokers, timeout } = flags
  const values = {
    input,
    output,
    expect,
    match,
    'output-match': flags.outputMatch,
    records,
    rate,
    faults: flags.faults?.join(),
    topic: flags.topic,
    partitions,
    brokers,
    set: Object.entries(flags.set ?? {}).map((setting) => setting.join('=')),
    'set-file': flags.setFile,
    timeout: timeout === undefined ? undefined : `${timeout}ms`,
  }
  return Object.entries(values).flatMap(([name, value]) =>
    [value ?? []].flat().flatMap((each) => [`--${name}`, String(each)]),
  )
}
