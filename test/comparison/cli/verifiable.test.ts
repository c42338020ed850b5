// Runs the verifiable clients of Apache Kafka and Kafkette against one broker, each with its own
// topic and group, and compares their events.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { verifiableConsumerCommand } from '../../../cli/commands/verifiable-consumer.ts'
import { verifiableProducerCommand } from '../../../cli/commands/verifiable-producer.ts'
import { startCluster } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { runWith, type ToolOutcome } from '../../support/process/tool-run.ts'
import { findKafka } from '../find-kafka.ts'
import { isWanted, KafkaTools } from './kafka-tools.ts'

const COMMANDS = {
  'verifiable-producer': verifiableProducerCommand(),
  'verifiable-consumer': verifiableConsumerCommand(),
}

/** In order. `{t}` is the options for the broker and the topic, and `{d}` a directory. */
const CASES = [
  ['verifiable-producer', '{t} --max-messages 3 --repeating-keys 2 --value-prefix 7'],
  ['verifiable-producer', '{t} --max-messages 1 --acks 0 --throughput 100 --message-create-time 5'],
  ['verifiable-producer', '{t} --max-messages 1 --producer.config {d}/small.properties'],
  ['verifiable-producer', '{t} --acks 2'],
  ['verifiable-producer', '--topic t'],
  ['verifiable-consumer', '{t} --group-id {n} --max-messages 2 --verbose'],
  ['verifiable-consumer', '{t} --group-id {n} --max-messages 2 --group-protocol consumer'],
  [
    'verifiable-consumer',
    '{t} --group-id {n}2 --max-messages 4 --enable-autocommit --group-instance-id i',
  ],
  ['verifiable-consumer', '{t} --group-id {n} --consumer.config a --command-config b'],
] as const

/** Leaves out the times, and the wording of a client's error. */
function eventsOf({ code, out, err }: ToolOutcome) {
  const events = out
    .replaceAll(/"(timestamp|avg_throughput)":[\d.]+/g, '"$1":0')
    .replaceAll(/"(kafka|ours)"/g, '"TOPIC"')
    .replaceAll(/"message":".+"/g, '"message":""')
    .trim()
    .split('\n')
    .map((line): unknown => (line.startsWith('{') ? JSON.parse(line) : line))
  return { code, events, problem: /error:([\s\S]*)/.exec(err)?.[1]?.replaceAll(/\s/g, '') }
}

const runtime = await findKafka()

describe.skipIf(runtime === null || !Object.keys(COMMANDS).some(isWanted))(
  'the verifiable clients',
  () => {
    let expand: (line: string, side: string) => string

    beforeAll(async () => {
      const cluster = await startCluster({ topics: { kafka: {}, ours: {} } })
      const directory = temporaryDirectory()
      writeFileSync(join(directory, 'small.properties'), 'max.request.size=10\n')
      expand = (line, side) =>
        line
          .replace('{t}', `--bootstrap-server ${cluster.bootstrapServers} --topic {n}`)
          .replaceAll('{n}', side)
          .replace('{d}', directory)

      return async () => {
        await cluster.stop()
        removeDirectory(directory)
      }
    })

    it.each(CASES)('%s %s', async (tool, line) => {
      const kafka = await new KafkaTools(runtime!).runAlone(tool, expand(line, 'kafka'))
      const ours = await runWith(COMMANDS[tool].run, expand(line, 'ours'))
      expect(eventsOf(ours)).toEqual(eventsOf(kafka))
    })
  },
)
