import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { caseResult, type Report } from '../../../bench/report/report.ts'
import { faults, startCluster, type Cluster } from '../../../fixture/index.ts'
import { PATIENCE_MS } from '../../support/eventually.ts'
import { skipWithout, tmpdirVariables } from '../../support/platform.ts'
import { CliProcess, isAlive, kafketteWith } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'
import { wordsOf } from '../../support/process/command-words.ts'

const SHORT = '--warm-up 0 --runs 1'
let directory: string

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'bench-test-'))
})

afterEach(() => rmSync(directory, { recursive: true }))

/** The brokers must not take settings from the environment, so the variable has no effect. */
function bench(line: string) {
  const env = { ...tmpdirVariables(directory), KAFKA_NUM_PARTITIONS: 'invalid' }
  return kafketteWith(env, 'bench', ...wordsOf(line))
}

function leftovers() {
  return readdirSync(directory).filter((name) => name.startsWith('kafkette-'))
}

async function report(line: string): Promise<Report> {
  const { code, stdout, stderr } = await bench(`${line} --json`).end()
  expect({ code, stderr }).toMatchObject({ code: 0 })
  expect(leftovers()).toEqual([])
  return JSON.parse(stdout) as Report
}

function childrenOf({ pid }: CliProcess) {
  const rows = execFileSync('ps', ['-A', '-o', 'ppid=', '-o', 'pid=', '-o', 'args='], {
    encoding: 'utf8',
  })
  return [...rows.matchAll(new RegExp(`^ *${pid} +(\\d+) (.*)`, 'gm'))].map(([, child, args]) => ({
    pid: Number(child),
    isBroker: args!.includes(' server '),
  }))
}

describe('with its own cluster', () => {
  it('warms up, then measures the throughput and resource use for each value of a list', async () => {
    const { cases, environment } = await report(
      '--runs 2 --warm-up 1ms --max-warm-up 1ms --duration 100ms --max-bytes 1MiB --partitions 1,3 --bare-loop',
    )
    expect(environment).toMatchObject({ node: process.versions.node, java: null })
    expect(cases.map(({ name, sides }) => [name, sides[0]!.warmUp !== null])).toEqual([
      ['partitions 1', true],
      ['partitions 3', false],
    ])
    const { runs, summary } = cases[1]!.sides[0]!
    expect(runs).toHaveLength(2)
    expect('machineLoad' in runs[0]!).toBe(process.platform === 'linux')
    const { details, figures, verification } = runs[0]!
    expect(details!['records']! * 1024).toBeLessThanOrEqual(2 ** 20)
    expect(verification!.readBackRecords).toBe(details!['records'])
    expect(figures.mbPerSecond).toBeCloseTo((figures.recordsPerSecond! * 1024) / 1e6)
    expect(summary.brokerRssMib!.min).toBeGreaterThan(0)
    expect(cases[1]!.bareLoop!.shares[0]!.min).toBeGreaterThan(0)
  })

  it.each(['100', '20KiB'])('verifies a production load of %s records over TLS', async (size) => {
    const producers =
      '--idempotent --keys --partitions 8 --partitions-per-request 2 --connections 4'
    const data = `--compression zstd --record-size ${size} --batch-size 1KiB --max-bytes 2MiB`
    const { cases } = await report(
      `${SHORT} ${producers} ${data} --consumers 2 --replication-factor 2 --tls --duration 200ms`,
    )

    const { details, verification } = cases[0]!.sides[0]!.runs[0]!
    expect(details!['records']).toBeGreaterThan(0)
    expect(verification!.acknowledgedRecords).toBe(details!['records'])
  })

  it('warms up the bare loop although an earlier case without it has warmed up the broker', async () => {
    const { cases } = await report(
      '--runs 1 --warm-up 1ms --max-warm-up 1ms --duration 100ms --max-bytes 1MiB --rate 1000,unlimited --bare-loop',
    )
    expect(cases[1]!.sides[0]!.warmUp).toBeNull()
    expect(cases[1]!.bareLoop!.warmUp).not.toBeNull()
  })

  it('delays clients and followers, and never exceeds the bandwidth', async () => {
    const network = '--client-rtt 20ms --client-bandwidth 10Mbit --broker-rtt 60ms'
    const { cases } = await report(
      `${SHORT} --max-bytes 512KiB --replication-factor 2 --partitions 1 --connections 1 ${network}`,
    )
    const { figures } = cases[0]!.sides[0]!.runs[0]!
    expect(figures.latencyP50Ms).toBeGreaterThan(20 + 60)
    expect(figures.mbPerSecond).toBeLessThan(10 / 8)
    expect(figures.brokerMbitPerSecond).toBeGreaterThan(figures.mbPerSecond! * 8)
    const [client, broker] = cases[0]!.links!
    expect(client!.measuredBitsPerSecond).toBeLessThanOrEqual(10e6)
    expect(broker!.measuredRttMs).toBeGreaterThanOrEqual(60)
  })

  it('kills the leader, measures the failover and finds every record on the new leader', async () => {
    const session = '--set broker.session.timeout.ms=1500 --set broker.heartbeat.interval.ms=200'
    const { cases } = await report(`failover --runs 1 --rate 100 ${session}`)
    const { figures, verification } = cases[0]!.sides[0]!.runs[0]!
    expect(figures.unavailableMs).toBeGreaterThan(0)
    expect(figures.electionMs).toBeGreaterThan(0)
    expect(verification!.readBackRecords).toBeGreaterThanOrEqual(100)
  })

  it.each([
    ['Ctrl-C', 130, /Interrupted\n$/],
    ['the death of a broker', 1, /kafkette: Kafkette server \(node 1\) was killed by SIGKILL/],
  ])('leaves no process or directory behind after %s', async (_, code, message) => {
    skipWithout('POSIX tools')

    await using run = bench('latency --warm-up 0 --duration 1h --rate 10 --max-bytes 1MiB')
    await run.text(/Case 1 of 1/, 'stderr')
    const children = childrenOf(run)
    expect(children).toHaveLength(2)
    if (code === 130) run.kill('SIGINT')
    else process.kill(children.find(({ isBroker }) => isBroker)!.pid, 'SIGKILL')
    expect(await run.end()).toMatchObject({
      code,
      stdout: '',
      stderr: expect.stringMatching(message),
    })
    expect(children.filter(({ pid }) => isAlive(pid))).toEqual([])
    expect(leftovers()).toEqual([])
  })
})

describe('with an external cluster', () => {
  const OWN_TOPIC = 'kafkette-bench-not-from-this-run'
  let k: Cluster
  let server: string

  beforeEach(async () => {
    k = await startCluster({ brokers: 3, topics: { [OWN_TOPIC]: {} } })
    server = `--bootstrap-server ${k.bootstrapServers}`
    return () => k.stop()
  })

  async function benchTopics() {
    const names = (await k.admin.listTopics()).map(({ name }) => name)
    expect(names).toContain(OWN_TOPIC)
    return names.filter((name) => name !== OWN_TOPIC)
  }

  /** Resolves once the measured records are arriving. */
  function topicUnderLoad() {
    return vi.waitFor(async () => {
      const [topic] = await benchTopics()
      expect((await k.read(topic!)).length).toBeGreaterThan(1)
      return topic!
    }, PATIENCE_MS)
  }

  it('produces and fetches with both clients, and deletes only its own topics', async () => {
    const suite = join(directory, 'suite.txt')
    writeFileSync(
      suite,
      `single: --batch-size 0 --acks 1 --replication-factor 3 --partitions 5 --connections 1
      unacknowledged: --acks 0 --compression snappy
      large: --record-size 2MiB --compression lz4 --partitions 1
      fan-out: --workload fetch --fan-out 2 --duration 500ms
      kafkajs: --client kafkajs --compression zstd --connections 3
      kafkajs fetch: --client kafkajs --workload fetch --partitions 1 --connections 1 --duration 500ms`,
    )
    const { cases } = await report(
      `throughput ${server} ${SHORT} --max-bytes 1MiB --suite ${suite}`,
    )
    const runs = cases.map(({ sides }) => sides[0]!.runs[0]!)
    expect(runs.map(({ details }) => details!['connections'])).toEqual([3, 8, 8, 6, 3, 1])
    for (const { figures, verification } of runs) {
      expect(figures).toMatchObject({ brokerCpuPercent: null, brokerRssMib: null })
      expect(figures.recordsPerSecond).toBeGreaterThan(0)
      expect(verification!.readBackRecords).toBeGreaterThan(0)
    }
    expect(runs[1]!.verification!.acknowledgedRecords).toBe(0)
    expect(runs[1]!.figures).not.toHaveProperty('latencyP99Ms')
    await expect.poll(benchTopics).toEqual([])
  })

  it.each(['raw', 'kafkajs'])(
    'sends every scheduled record and consumes it with %s',
    async (client) => {
      // A new Apache Kafka cluster responds like this to the first consumer group.
      if (client === 'kafkajs') k.fault(faults.error('JoinGroup', 'COORDINATOR_LOAD_IN_PROGRESS'))
      const { cases } = await report(
        `latency ${server} ${SHORT} --client ${client} --duration 100ms`,
      )
      const { figures, verification } = cases[0]!.sides[0]!.runs[0]!
      expect(verification).toEqual({ records: 100, acknowledgedRecords: 100, readBackRecords: 100 })
      expect(figures.endToEndP50Ms).toBeGreaterThan(0)
    },
  )

  it('exits with 1 if it is slower than the baseline', async () => {
    const line = `${server} --warm-up 0 --max-bytes 1KiB --batch-size 0 --partitions 1 --connections 1`
    const saved = await report(line)
    const runs = [1, 2, 3].map(() => ({ figures: { mbPerSecond: 1e30 } }))
    const cases = [caseResult(saved.cases[0]!, [{ name: '', warmUp: null, runs }])]
    const file = join(directory, 'baseline.json')
    writeFileSync(file, JSON.stringify({ ...saved, cases }))
    const { code, stdout } = await bench(`${line} --baseline ${file}`).end()
    expect(code).toBe(1)
    expect(stdout).toContain('Regression beyond the noise: produce: throughput')
  })

  it('measures the failover of a broker that the user stops', async () => {
    await using run = bench(`failover ${server} --client kafkajs --rate 100`)
    const [, id] = await run.text(/Stop broker (\d+)/, 'stderr')
    await k.broker(Number(id)).stop()
    const { code, stdout } = await run.end()
    expect(code).toBe(0)
    expect(stdout).toMatch(/unavailable \(ms\) .*\d[^]*acknowledged records are in the log/)
  })

  it('fails if the log does not match the acknowledgements, and still deletes its topic', async () => {
    await using run = bench(`latency ${server} ${SHORT} --rate 20 --duration 2s`)
    await k.produce(await topicUnderLoad(), ['from another producer'])
    const { code, stdout, stderr } = await run.end()
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
    expect(stderr).toMatch(/kafkette: verification of partition 0 failed/)
    await expect.poll(benchTopics).toEqual([])
  })

  it('deletes its topic after Ctrl-C', async () => {
    await using run = bench(`latency ${server} ${SHORT} --rate 20 --duration 1h`)
    await topicUnderLoad()
    run.kill('SIGINT')
    expect((await run.end()).code).toBe(130)
    await expect.poll(benchTopics).toEqual([])
  })
})

it.for([
  ['latency --acks 0', 2, 'Allowed choices are 1, all'],
  ['startup --bootstrap-server localhost:1', 2, 'startup has to start its own brokers'],
  ['--set num.io.thread=1', 2, 'did you mean "num.io.threads"'],
  ['--html missing/report.html', 2, 'cannot write --html "missing/report.html"'],
  ['--against kafka --kafka-home docs', 1, '"docs" is not an Apache Kafka installation'],
  ['--baseline package.json', 2, 'format is missing'],
  ['--bootstrap-server localhost:1 --client-rtt 1ms', 2, 'network limits cannot be combined'],
  ['--max-bytes 1024TiB', 1, 'GiB is free; lower --max-bytes'],
] as const)('rejects bench %s before it starts a broker', async ([line, code, message]) => {
  const result = await runKafkette('bench', ...wordsOf(line))
  expect(result).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(message) })
  expect(result.stderr).not.toContain('Starting')
})

it('npm run bench describes every script in its folder', async () => {
  const { stdout } = await new CliProcess('bench/run.ts', []).end()
  const scripts = readdirSync(new URL('../../../bench', import.meta.url))
    .filter((file) => file.endsWith('.ts') && file !== 'run.ts')
    .map((file) => file.slice(0, -'.ts'.length))
  const listed = [...stdout.matchAll(/^ {2}(\w+) +\S/gm)].map(([, name]) => name)
  const commands = ['throughput', 'latency', 'failover', 'startup', 'start']
  expect(new Set(listed)).toEqual(new Set([...commands, ...scripts]))
  // Otherwise --help would run the benchmark.
  for (const name of scripts) {
    const source = readFileSync(new URL(`../../../bench/${name}.ts`, import.meta.url), 'utf8')
    const hasUsage = source.includes('//   npm run bench ')
    expect({ name, hasUsage }).toEqual({
      name,
      hasUsage: !/new Command\(|= parseMeasurements/.test(source),
    })
  }
})

it.each([
  ['sim', /^Measures simulation.*npm run bench sim \[SECONDS]\s*$/s],
  ['bindings', /^Measures how long.*Usage: npm run bench bindings -- \[options].*--quick/s],
])('npm run bench %s -- --help prints the method and the options', async (name, help) => {
  const result = await new CliProcess('bench/run.ts', [name, '--help']).end()
  expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(help) })
})
