// The checks that every platform runs against the installed package.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { findFreePort } from '../../../src/real/free-port.ts'
import { CLI, Terminal, type Platform } from './platform.ts'

/** programs/tour.mjs has the code of these checks. */
const LIBRARY_CHECKS = [
  'failover in memory',
  'broker processes',
  'kafkajs with TLS and SASL',
  'kafkajs with data on disk',
  'compression',
  'a data directory',
  'retention, compaction and deletion',
  'file connectors',
  'a plugin in a thread',
  'Streams',
  'KafkaContainer',
] as const

const COMPOSE_FILE = `services:
  kafka:
    image: apache/kafka:4.0.0
    ports: ['PORT:PORT']
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: IN://:29092,OUT://:PORT,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: IN://kafka:29092,OUT://localhost:PORT
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: IN:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: IN
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
  init:
    image: apache/kafka:4.0.0
    depends_on: [kafka]
    volumes: ['./init:/init']
    entrypoint: [bash, /init/topics.sh]
`
const INIT_SCRIPT = `for topic in $(cat /init/*.txt); do
  /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:29092 --create --topic "shop-$topic"
done
`

const SIMULATE_BILLING = [
  ...'chaos --simulate --input orders --database sqlite:billing.db --sink-sql'.split(' '),
  'SELECT id FROM ledger',
  ...'-- node billing.mts'.split(' '),
]

const COMMAND_CHECKS = {
  async 'JDBC connectors with Avro'(terminal: Terminal) {
    const output = await terminal.run([terminal.copyExample('sqlite-avro/copy.mjs')])

    expect(output).toMatch(/Rows in the warehouse.*crème brûlée.*a lamp/s)
  },

  async 'start -- COMMAND'(terminal: Terminal) {
    terminal.write(
      'app.mjs',
      `console.log('app', process.env.KAFKA_BOOTSTRAP_SERVERS); process.exit(7)`,
    )
    const app = [...terminal.platform.runtime, 'app.mjs']

    expect(await terminal.kafkette(['start', '--port', '0', '--', ...app], 7)).toMatch(
      /^app \S+:\d+/m,
    )
  },

  async 'start --detach'(terminal: Terminal) {
    await terminal.kafkette('start --detach --port 0')
    try {
      expect(await terminal.kafkette('status --env')).toContain('KAFKA_BOOTSTRAP_SERVERS=')
    } finally {
      await terminal.kafkette('stop')
    }
  },

  async compose(terminal: Terminal) {
    const port = String(await findFreePort())
    terminal.write('compose.yaml', COMPOSE_FILE.replaceAll('PORT', port).replaceAll('\n', '\r\n'))
    terminal.write('init/topics.sh', INIT_SCRIPT)
    terminal.write('init/names.txt', 'orders\ninvoices\n')

    const list = [CLI, 'topics', '--bootstrap-server', `localhost:${port}`, '--list']
    const output = await terminal.kafkette(['compose', '--', ...terminal.platform.runtime, ...list])

    expect(output).toMatch(/^shop-invoices\s+shop-orders/m)
  },

  async 'demo --html'(terminal: Terminal) {
    await terminal.kafkette('demo --html kafka.html')

    expect(readFileSync(join(terminal.path, 'kafka.html'), 'utf8')).toMatch(/^<!doctype html>/i)
  },

  async 'bench throughput'(terminal: Terminal) {
    const output = await terminal.kafkette(
      'bench throughput --warm-up 0 --runs 1 --max-bytes 16MiB',
    )

    expect(output).toMatch(/records \(per second\)\D+[1-9]/)
  },

  async 'a scenario file'(terminal: Terminal) {
    expect(await terminal.kafkette('scenario ../produce.scenario.mts')).toContain('verdict: pass')
  },

  async chaos(terminal: Terminal) {
    const script = terminal.copyExample('chaos/commit-before-processing/buggy.mjs')
    // A busy emulator can stall for the example's whole session. The runner evicts a killed member.
    const source = readFileSync(join(terminal.path, script), 'utf8')
    terminal.write(script, source.replace(/sessionTimeout: \d+/, 'sessionTimeout: 60_000'))

    const flags = '--input orders --output invoices --faults app-kill --shrink 0 --seed 1'.split(
      ' ',
    )
    const app = [...terminal.platform.runtime, script]

    expect(await terminal.kafkette(['chaos', ...flags, '--', ...app], 1)).toContain('was lost')
  },

  async 'chaos --simulate'(terminal: Terminal) {
    terminal.copyExample('simulation/billing.mts')

    expect(await terminal.kafkette(SIMULATE_BILLING, 1)).toMatch(/killed after billing\.mts:\d+/)
  },
}

type CommandCheck = keyof typeof COMMAND_CHECKS
type Check = (typeof LIBRARY_CHECKS)[number] | CommandCheck

/** Returns the names of all other checks. The caller explains each exception. */
export function checksExcept(...exceptions: readonly Check[]) {
  const checks = [...LIBRARY_CHECKS, ...(Object.keys(COMMAND_CHECKS) as CommandCheck[])]
  return checks.filter((check) => !exceptions.includes(check))
}

/** Declares a test for each check. */
export function tour(platform: Platform, checks: readonly Check[]) {
  it.each(checks)('%s', async (check) => {
    const terminal = new Terminal(platform)
    if (check in COMMAND_CHECKS) return COMMAND_CHECKS[check as CommandCheck](terminal)

    expect(await terminal.run(['../tour.mjs', check])).toMatch(/^passed$/m)
  })
}

/** The tour for Bun and Deno, where each feature that needs Node has to say so in one line. */
export function tourWithoutNode(platform: Platform, name: 'Bun' | 'Deno') {
  tour(platform, checksExcept('broker processes', 'KafkaContainer', 'compose', 'chaos --simulate'))

  const limit = `.+ is not supported on ${name}; run Kafkette with Node, or .+\n`

  it.each(['broker processes', 'KafkaContainer'])('rejects %s', async (check) => {
    const output = await new Terminal(platform).run(['../tour.mjs', check], 1)

    expect(output).toMatch(new RegExp(`^UNSUPPORTED: ${limit}$`))
  })

  it('rejects compose', async () => {
    const output = await new Terminal(platform).kafkette('compose', 1)

    expect(output).toMatch(new RegExp(`^kafkette: ${limit}$`))
  })

  it('rejects a simulation, and prints the command for real time', async () => {
    const rest = '--input orders -- node app.js'
    const output = await new Terminal(platform).kafkette(`chaos --simulate ${rest}`, 1)

    expect(output).toMatch(new RegExp(`^kafkette: ${limit}.+\nNext: npx kafkette chaos ${rest}\n$`))
  })
}
