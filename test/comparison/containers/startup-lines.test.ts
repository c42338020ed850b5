// Checks that Apache Kafka logs each of its start-up lines in our table, and in the table's order.
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { LogLine } from '../../../containers/images/log-layouts.ts'
import type { Properties } from '../../../containers/images/service.ts'
import { nodeLines, workerLines, zooKeeperLines } from '../../../containers/images/startup-lines.ts'
import { parseRelease } from '../../../fixture/internal.ts'
import { ApacheKafka, SMALL_JVM } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { kafkaVersion } from '../../../fixture/launch/apache-kafka/jars.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { HOST, writeProperties } from '../../../fixture/launch/process/properties.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { findKafka } from '../find-kafka.ts'

const TIMEOUT_MS = 240_000
const LEVELS = Object.entries({
  kafka: 'info',
  'org.apache': 'info',
  'kafka.controller': 'trace',
}).map(([logger, level]) => `-Dorg.slf4j.simpleLogger.log.${logger}=${level}`)
/** Each of these groups of loggers runs beside the main thread, so only its own order is fixed. */
const THREADS = [/ToControllerRequestThread/, /KafkaController/, /Herder|\.Worker$/]
/** We also print these in ZooKeeper mode, because our brokers run as KRaft nodes. */
const KRAFT_LINES = /RECOVERY to RUNNING|Kafka Server started/

const hasKafka = (await findKafka()) !== null

/** The processes of one release, which end with the test. */
class Installation {
  readonly directory = temporaryDirectory()
  readonly #kafka: ApacheKafka
  readonly #processes: LaunchedProcess[] = []

  constructor(kafka: ApacheKafka) {
    this.#kafka = kafka
    onTestFinished(async () => {
      await Promise.all(this.#processes.map((each) => each.stop('SIGKILL')))
      removeDirectory(this.directory)
    })
  }

  /** The properties file is the last argument. */
  run(main: string, properties: Properties, ...args: string[]): LaunchedProcess {
    const file = join(this.directory, `${this.#processes.length}.properties`)
    const command = this.#kafka.javaCommand(main, 'warn', [...SMALL_JVM, ...LEVELS])
    const launched = new LaunchedProcess([...command, ...args, writeProperties(file, properties)], {
      name: main,
      maxOutputChars: 2 ** 23,
    })
    this.#processes.push(launched)
    return launched
  }

  /** Returns the process, and our lines for it. */
  async runNode(id: number, listeners: Properties, controllerPort: number) {
    const properties = {
      'node.id': String(id),
      'process.roles': Object.keys(listeners).join(),
      listeners: Object.values(listeners).join(),
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@${HOST}:${controllerPort}`,
      'offsets.topic.replication.factor': '1',
      'offsets.topic.num.partitions': '1',
      'log.dirs': join(this.directory, `node-${id}`),
    }
    const format = ['format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c']
    await this.run('kafka.tools.StorageTool', properties, ...format).succeeded()

    const release = parseRelease(this.#kafka.version, 'the version')
    const lines = nodeLines({ image: null, hostname: HOST, release, properties, origin: null })
    return [this.run('kafka.Kafka', properties), lines] as const
  }
}

async function listeners() {
  const [port, controllerPort] = [await findFreePort(HOST), await findFreePort(HOST)]
  const broker = `PLAINTEXT://${HOST}:${port}`
  return { port, controllerPort, broker, controller: `CONTROLLER://${HOST}:${controllerPort}` }
}

/** Our messages may be parts of Kafka's. The lines of an entry point have another layout. */
async function expectLogged(server: LaunchedProcess, lines: readonly LogLine[]): Promise<void> {
  const ours = lines.flatMap(({ text }) => {
    const [, level, message = '', logger = ''] = /^\[.*?\] (\w+) (.*) \((\S+)\)\n$/.exec(text) ?? []
    if (level === undefined) return []

    const fixed = message
      .replace(/(?<=startTimeMs: )\d+/, '')
      .replace('0.0.0.0/0.0.0.0', `/${HOST}`)
    return { logger, source: `] ${level} ${logger} - `, message: fixed }
  })
  const indexOf = ({ source, message }: (typeof ours)[number], from = 0): number =>
    server.stderr
      .split('\n')
      .findIndex((line, index) => index >= from && line.includes(source) && line.includes(message))

  expect(ours.length).toBeGreaterThan(3)
  await expect
    .poll(() => ours.filter((each) => indexOf(each) < 0), { timeout: 100_000, interval: 500 })
    .toEqual([])

  const threads = Map.groupBy(ours, ({ logger }) => THREADS.find((each) => each.test(logger)))
  for (const thread of threads.values()) {
    let last = -1
    for (const line of thread) {
      last = indexOf(line, last + 1)
      expect(last, `the order of ${line.message}`).toBeGreaterThanOrEqual(0)
    }
  }
}

describe.runIf(hasKafka)('the start-up lines', { timeout: TIMEOUT_MS }, () => {
  it('of a combined node and a Connect worker', async () => {
    const kafka = new Installation(await ApacheKafka.find())
    const { port, controllerPort, broker, controller } = await listeners()
    await expectLogged(...(await kafka.runNode(1, { broker, controller }, controllerPort)))

    const stores = ['config', 'offset', 'status'].flatMap((name) => [
      [`${name}.storage.topic`, name] as const,
      [`${name}.storage.replication.factor`, '1'] as const,
    ])
    const properties = {
      ...Object.fromEntries(stores),
      'bootstrap.servers': `${HOST}:${port}`,
      'group.id': 'shop',
      listeners: `http://${HOST}:${await findFreePort(HOST)}`,
      'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'plugin.discovery': 'service_load',
    }
    await expectLogged(
      kafka.run('org.apache.kafka.connect.cli.ConnectDistributed', properties),
      workerLines({ image: null, hostname: HOST, release: null, properties }),
    )
  })

  it.each([kafkaVersion(), '3.9.1'])(
    'of a controller and a broker of Kafka %s',
    async (version) => {
      const kafka = new Installation(await ApacheKafka.findVersion(version))
      const { controllerPort, broker, controller } = await listeners()

      await expectLogged(...(await kafka.runNode(1, { controller }, controllerPort)))
      await expectLogged(...(await kafka.runNode(2, { broker }, controllerPort)))
    },
  )

  it.each(['3.9.1', '2.8.2'])('of Kafka %s in ZooKeeper mode', async (version) => {
    const kafka = new Installation(await ApacheKafka.findVersion(version))
    const { controllerPort: port, broker } = await listeners()
    const zooKeeper = kafka.run('org.apache.zookeeper.server.ZooKeeperServerMain', {
      dataDir: join(kafka.directory, 'zookeeper'),
      clientPortAddress: HOST,
      clientPort: String(port),
      'admin.enableServer': 'false',
    })
    const properties = {
      'broker.id': '7',
      listeners: broker,
      'zookeeper.connect': `${HOST}:${port}`,
      'zookeeper.connection.timeout.ms': String(TIMEOUT_MS),
      'log.dirs': join(kafka.directory, 'broker'),
    }

    const lines = nodeLines({
      image: 'confluentinc/cp-kafka',
      hostname: HOST,
      release: parseRelease(version, 'the version'),
      properties: { ...properties, 'process.roles': 'broker' },
      origin: 'zookeeper',
    })
    await expectLogged(
      kafka.run('kafka.Kafka', properties),
      lines.filter(({ text }) => !KRAFT_LINES.test(text)),
    )

    // The table has the lines of ZooKeeper 3.6 and later.
    if (version === '2.8.2') return
    const phases = ['started', 'used'] as const
    await expectLogged(
      zooKeeper,
      phases.flatMap((when) => zooKeeperLines(null, port, when)),
    )
  })
})
