import { expect, it } from 'vitest'
import { setsUpKafka } from '../../../../containers/init/setup-commands.ts'
import { plainService } from '../../../support/compose/plain-service.ts'

it.each([
  ['wget --post-data {} connect/connectors', true],
  ['echo POST connect/connectors', false],
  ['kafka-topics --list', false],
  ['tar --create', false],
  ['/unreadable.sh', true],
  ['python /unreadable.py', false],
])('decides whether %s may set up Kafka: %s', (command, expected) => {
  const service = plainService()
  service.files.read = () => {
    throw new Error('too large')
  }

  expect(setsUpKafka(service, command.split(' '))).toBe(expected)
})
