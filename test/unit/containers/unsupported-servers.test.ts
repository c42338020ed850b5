import { expect, it } from 'vitest'
import { translateService } from '../../../containers/images/index.ts'

function notesOf(image: string, command: readonly string[] = []): unknown {
  const files = { readFile: () => null, readYaml: () => null }
  return translateService({ image, hostname: 'service', env: {}, command, ...files }).notes
}

it.each([
  ['apicurio/apicurio-registry-mem:2.6.2.Final', 'the Apicurio schema registry'],
  ['localhost:5000/apicurio/apicurio-registry:3@sha256:0a', 'the Apicurio schema registry'],
  ['aiven-open/karapace', 'Karapace'],
  ['confluentinc/cp-ksqldb-server:7.6.0', 'ksqlDB'],
  ['confluentinc/cp-kafka-rest:7.6.0', 'HTTP proxy'],
  ['lensesio/fast-data-dev', 'all-in-one'],
  ['johnnypark/kafka-zookeeper', 'all-in-one'],
  ['bashj79/kafka-kraft', 'this Kafka image'],
])('warns that %s is not supported', (image, text) => {
  expect(notesOf(image)).toEqual([{ level: 'warning', text: expect.stringContaining(text) }])
})

it.each([
  ['registry:2', []],
  ['apicurio/apicurio-registry-ui', []],
  ['confluentinc/ksqldb-cli', []],
  ['confluentinc/cp-zookeeper', []],
  ['apache/kafka', ['kafka-topics.sh', '--list']],
  ['confluentinc/cp-schema-registry', ['kafka-avro-console-producer', '--topic', 't']],
])('does not take %s %j for a server', (image, command) => {
  expect(notesOf(image, command)).toEqual([])
})
