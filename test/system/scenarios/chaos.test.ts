// Tests the command lines of `kafkette chaos` and `kafkette scenario FILE`, and their cleanup.
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, it } from 'vitest'
import { usageFromPs } from '../../../bench/support/process-figures.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { skipWithout, tmpdirVariables } from '../../support/platform.ts'
import { kafkette, kafketteWith } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const TOPICS = ['--input', 'orders', '--output', 'invoices']
const FIXED = 'examples/chaos/acks-1/fixed.mjs'
/** Copies records, and logs in with the variables that it is given. */
const RELAY = `const { env } = process
const kafka = new (require('kafkajs').Kafka)({
  brokers: env.SERVERS.split(','),
  retry: { initialRetryTime: 20 },
  ssl: env.KAFKA_SSL_CA_LOCATION && { ca: fs.readFileSync(env.KAFKA_SSL_CA_LOCATION) },
  sasl: env.KAFKA_SASL_MECHANISM && {
    mechanism: env.KAFKA_SASL_MECHANISM, username: env.KAFKA_SASL_USERNAME, password: env.KAFKA_SASL_PASSWORD,
  },
})
const [consumer, producer] = [kafka.consumer({ groupId: 'relay', maxWaitTimeInMs: 100 }), kafka.producer()]
console.error('servers', env.SERVERS)
producer.connect().then(async () => {
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await consumer.run({ eachMessage: ({ message: { key, value } }) => {
    console.error('value', value.toString('hex'))
    return producer.send({ topic: 'invoices', messages: [{ key, value }] })
  } })
})`
const ONE_FAULT = '--brokers 1 --faults lost-response --no-baseline --json'.split(' ')
const directory = mkdtempSync(join(tmpdir(), 'kafkette-chaos-'))
afterAll(() => rmSync(directory, { recursive: true }))

const chaos = (...args: string[]) => kafkette('chaos', ...TOPICS, ...args)
const relay = (...args: string[]) =>
  chaos(
    ...ONE_FAULT,
    ...args,
    '--env',
    'SERVERS={bootstrap}',
    '--verbose',
    '--',
    process.execPath,
    '-e',
    RELAY,
  ).end()
/** A killed orphan may remain as a zombie, which has no memory. */
const isRunning = (pid: number) => usageFromPs(pid).residentMib > 0

function write(name: string, text: string) {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

describe('kafkette chaos', { timeout: 120_000 }, () => {
  it.for([
    [['node', 'app.js'], 'put the command after "--"'],
    [['--expect', 'once', '--', 'true'], 'exactly-once'],
    [['--match', 'id', '--', 'true'], 'header:NAME or json:PATH'],
    [['--faults', 'app-kil', '--', 'true'], 'did you mean "app-kill"?'],
    [['--records', 'absent.jsonl', '--', 'true'], 'cannot read the records in absent.jsonl'],
    [['--junit', join(directory, 'absent/a.xml'), '--', 'true'], '--junit: ENOENT'],
    [['--', 'no-such-program'], 'cannot run no-such-program: not found on the PATH'],
    [
      ['--', 'node', '-e', 'console.error("no database"); process.exitCode = 3'],
      /exited with code 3 before[^]*no database/,
    ],
  ] as const)('exits with 2 for %j', async ([args, message], { expect }) => {
    const { code, stdout, stderr } = await runKafkette('chaos', ...TOPICS, ...args)
    expect(code).toBe(2)
    expect(stdout + stderr).toMatch(message)
    expect(stdout + stderr).not.toMatch(/^\s+at /m)
  })

  it('reports a crash loop as a violation, with a command that quotes its words', async ({
    expect,
  }) => {
    skipWithout('POSIX tools')

    const marker = join(directory, "it's started")
    const script = `test -e "$0" && { echo corrupt state; exit 1; }; touch "$0"; exec "$1" ${FIXED}`
    const junit = join(directory, 'crash.xml')
    const flags = [
      '--faults',
      'app-kill',
      '--no-baseline',
      '--shrink',
      '0',
      '--json',
      '--junit',
      junit,
    ]
    const { code, stdout } = await chaos(
      ...flags,
      '--',
      'sh',
      '-c',
      script,
      marker,
      process.execPath,
    ).end()
    const [{ violation, rerun }] = JSON.parse(stdout).runs
    expect(violation).toMatchObject({ kind: 'crashed', summary: /4 restarts[^]*corrupt state/ })
    expect(rerun).toContain(
      `--faults app-kill --no-baseline --schedule 3 --seed 1 -- sh -c '${script}' '${directory}/it'\\''s`,
    )
    expect(readFileSync(junit, 'utf8')).toContain('type="crashed"')
    expect(code).toBe(1)
  })

  it('tests an application on a fixed port with TLS and SASL', async ({ expect }) => {
    const port = await findFreePort()
    const { code, stdout, stderr } = await relay(
      '--tls',
      '--user',
      'ada:canary',
      '--port',
      `${port}`,
    )
    expect(code, stdout + stderr).toBe(0)
    expect(stderr).toContain(`servers 127.0.0.1:${port}`)
    expect(JSON.parse(stdout).runs[0].rerun).toContain(`--tls --user 'ada:[hidden]' --port ${port}`)
    expect(stdout).not.toContain('canary')
  })

  it('serializes the input with a schema', async ({ expect }) => {
    const schema = { type: 'record', name: 'Order', fields: [{ name: 'count', type: 'long' }] }
    const records = write(
      'orders.jsonl',
      Array.from({ length: 50 }, (_, key) => `{"key":${key},"value":{"count":3}}\n`).join(''),
    )
    const flags = ['--value-schema', write('order.avsc', JSON.stringify(schema))]
    const { code, stdout, stderr } = await relay(...flags, '--records', records)
    expect(code, stdout + stderr).toBe(0)
    // The magic byte, schema ID 1 and the zigzag encoding of 3.
    expect(stderr).toContain('value 000000000106')
  })

  it.for(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
    'leaves no process or directory after %s',
    async (signal, { expect }) => {
      skipWithout('POSIX signals')

      const temporary = mkdtempSync(join(directory, 'tmp-'))
      const script = `"$0" ${FIXED} & echo "pids $$ $!"; wait`
      const args = [
        '--verbose',
        '--brokers',
        '1',
        '--no-baseline',
        '--faults',
        'app-pause',
        '--',
        'sh',
        '-c',
        script,
        process.execPath,
      ]
      await using command = kafketteWith(tmpdirVariables(temporary), 'chaos', ...TOPICS, ...args)
      const pids = (await command.text(/pids (\d+) (\d+)/, 'stderr')).slice(1).map(Number)
      expect(pids.map(isRunning)).toEqual([true, true])
      await command.text(/The application is paused/, 'stderr')
      command.kill(signal)
      const { code, stderr } = await command.end()
      expect([code, stderr.includes('interrupted')]).toEqual(
        signal === 'SIGKILL' ? [null, false] : [130, true],
      )
      await expect.poll(() => pids.filter(isRunning)).toEqual([])
      expect(readdirSync(temporary).filter((name) => name.startsWith('kafkette'))).toEqual([])
    },
  )
})

describe('kafkette scenario', { timeout: 120_000 }, () => {
  it.for([
    [['./absent.ts'], './absent.ts: ENOENT'],
    [[write('none.mjs', 'export const a = 1')], 'expected "export default defineScenario'],
    [[write('throws.mjs', '\nthrow new Error("oops")')], /Error: oops\n +at .*throws\.mjs:2/],
    [[write('invalid.ts', 'export default { faults: [] }')], 'missing field "expect"'],
    [['./a.ts', '--seeds', '1..2'], '--seeds applies only to a built-in scenario'],
    [['./a.ts', '--mode', 'sim'], 'runs only in mode real'],
    [['failover', '--runs', '2'], '--runs applies only to a scenario file'],
    [['failover', '--junit', join(directory, 'absent/a.xml')], '--junit: ENOENT'],
  ] as const)('exits with 2 for arguments %#', async ([args, message], { expect }) => {
    const { code, stderr } = await runKafkette('scenario', ...args)
    expect(stderr).toMatch(message)
    expect(code).toBe(2)
  })

  const exiting = `export default { cluster: { brokers: 1 }, setup: () => process.exit(0), app() {},
    faults: [{ fault: 'rebalance' }], expect: { name: 'a', check: () => false } }`

  it.for([
    ['exits-in-run', exiting, 'before its verdict'],
    ['exits-on-load', 'process.exit(0)', 'before its verdict'],
    ['invalid', 'export default {}', 'missing field'],
  ] as const)('leaves no sign of a pass for %s', async ([name, text, message], { expect }) => {
    const junit = write(`${name}.xml`, 'an earlier report')
    const args = ['scenario', write(`${name}.mjs`, text), '--junit', junit]
    const { code, stderr } = await kafketteWith(tmpdirVariables(directory), ...args).end()
    expect([code, readFileSync(junit, 'utf8')]).toEqual([2, ''])
    expect(stderr).toContain(message)
  })

  it('leaves no broker or directory after Ctrl-C in a built-in scenario', async ({ expect }) => {
    const temporary = mkdtempSync(join(directory, 'tmp-'))
    const ours = () => readdirSync(temporary).filter((name) => name.startsWith('kafkette'))
    await using command = kafketteWith(tmpdirVariables(temporary), 'scenario', 'failover')
    const [, port] = await command.text(/brokers at 127\.0\.0\.1:(\d+)/)
    expect(ours()).toHaveLength(1)
    command.kill('SIGINT')
    expect((await command.end()).code).toBe(130)
    expect(ours()).toEqual([])
    const refusal = () => fetch(`http://127.0.0.1:${port}`).catch((error) => error.cause?.code)
    await expect.poll(refusal).toBe('ECONNREFUSED')
  })
})
