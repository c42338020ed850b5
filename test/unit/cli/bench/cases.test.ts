import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { casesOf } from '../../../../cli/bench/cases.ts'
import { duration, size } from '../../../../cli/option-values.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-suite-'))
afterAll(() => rmSync(directory, { recursive: true }))

function casesIn(text: string, flags = {}) {
  const suite = join(directory, 'suite.txt')
  writeFileSync(suite, text)
  return casesOf('throughput', { suite, ...flags })
}

it('parses sizes and durations with units', () => {
  const sizes = ['100', '100B', '64KiB', '64k', '1.5 MiB', '1MB'].map(size(0, 2 ** 30))
  expect(sizes).toEqual([100, 100, 65_536, 65_536, 1_572_864, 1_000_000])
  expect(['0', '250ms', '1.5s'].map(duration(0))).toEqual([0, 250, 1500])
  for (const text of ['', '-1', '1XB', '2GiB']) expect(() => size(0, 2 ** 30)(text)).toThrow('size')
  expect(() => duration(0)('5')).toThrow('with a unit')
})

it('makes a case for each combination of the listed values', () => {
  const cases = casesIn('curve: --record-size 100,1KiB --partitions 1,10', { acks: ['1'] })
  expect(cases.map(({ name }) => name)).toEqual([
    'curve, record size 100 B, partitions 1',
    'curve, record size 100 B, partitions 10',
    'curve, record size 1 KiB, partitions 1',
    'curve, record size 1 KiB, partitions 10',
  ])
  expect(cases[3]!.settings).toMatchObject({ recordSize: 1024, partitions: 10, acks: '1' })
})

it('reads a suite with a BOM, CRLF, comments and trailing spaces like a clean one', () => {
  expect(casesIn('\uFEFF# Cases\r\n\r\na: --acks 1, all  \r\nb: \r\n')).toEqual(
    casesIn('a: --acks 1,all\nb:'),
  )
})

it('selects cases of the standard suite by name', () => {
  const cases = casesOf('throughput', { suite: true, only: ['fan-out', 'factor 3'] })
  expect(cases.map(({ settings }) => settings)).toMatchObject([
    { workload: 'fetch', fanOut: 8, connections: 1, brokers: 1 },
    { workload: 'produce', replicationFactor: 3, brokers: 3 },
  ])
})

it('skips the production cases that an option of the whole suite contradicts, and says so', () => {
  const warnings: string[] = []
  const flags = { suite: true, compression: ['gzip'] } as const
  const cases = casesOf('throughput', flags, (line) => warnings.push(line))

  expect(cases).toHaveLength(11)
  expect(warnings).toHaveLength(4)
  expect(warnings[0]).toContain('"production load with lz4" is skipped: --compression cannot')
  expect(() => casesOf('throughput', { ...flags, only: ['production'] })).toThrow('--compression')
})

it('matches the end of a name with a final $', () => {
  const cases = casesOf('throughput', { suite: true, only: ['1 KiB records$', '1 connection'] })
  expect(cases.map(({ name }) => name)).toEqual([
    'produce 1 KiB records',
    'fetch with 1 connection',
  ])
})

it('parses network limits, and lists of acks and rates', () => {
  const cases = casesIn(
    'a: --acks 1,-1 --rate 5,unlimited --client-rtt 0.5ms --client-bandwidth 50MB/s',
  )
  expect(cases.map(({ name }) => name)).toEqual([
    'a, acks 1, rate 5',
    'a, acks 1, rate unlimited',
    'a, acks all, rate 5',
    'a, acks all, rate unlimited',
  ])
  expect(cases[0]!.settings).toMatchObject({ clientRttMs: 0.5, clientBandwidth: 400e6 })
})

it('limits the links between brokers only in the cases that replicate', () => {
  const cases = casesIn('a:\nb: --replication-factor 2', { brokerRtt: [1, 2] })
  expect(cases.map(({ settings }) => settings.brokerRttMs)).toEqual([null, 1, 2])
})

it.each([
  ['a: --broker-rtt 1ms', {}, 'a --replication-factor above 1'],
  ['a:', { brokerBandwidth: [1e9] }, 'a --replication-factor above 1'],
  ['a: --client-rtt 20', {}, 'with a unit'],
  ['a: --client-bandwidth 100MB', {}, 'Expected a bandwidth'],
  ['', {}, 'contains no cases'],
  ['a:\n--acks 1', {}, 'suite.txt:2: expected "NAME: OPTIONS"'],
  ['a:\na:', {}, 'suite.txt:2: the name "a" is used twice'],
  ['a: --runs 2', {}, "suite.txt:1: unknown option '--runs'"],
  ['a: --partitions 1,x', {}, 'Expected an integer from 1 to 100000'],
  ['a: --duration 1s', { duration: 5 }, '--duration cannot be used here'],
  ['a: --fan-out 2', {}, '--fan-out requires --workload fetch'],
  ['a: --workload fetch --rate 5', {}, '--rate cannot be combined'],
  ['a: --replication-factor 3 --brokers 2', {}, 'requires at least as many brokers, not 2'],
  ['a: --idempotent --acks 1,all', {}, '--idempotent requires --acks all'],
  ['a: --idempotent --in-flight 6', {}, '--in-flight of at most 5'],
  ['a: --keys --client kafkajs', {}, 'require --client raw'],
  ['a: --consumers 1 --workload fetch', {}, 'require --workload produce'],
  ['a: --tls', { bootstrapServer: 'localhost:1' }, 'use --command-config'],
  ['a: --tls --client-rtt 1ms', {}, '--tls cannot be combined with network limits'],
  ['a: --brokers 2', { bootstrapServer: 'localhost:1' }, 'cannot set --brokers'],
  ['a:', { only: ['b'] }, '--only "b" matches none of the cases: "a"'],
])('rejects the suite %j with the flags %j', (text, flags, message) => {
  expect(() => casesIn(text, flags)).toThrow(message)
})
