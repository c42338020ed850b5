import { expect, it } from 'vitest'
import {
  IMAGE_COMMANDS,
  lookupCommands,
  SERVER_COMMANDS,
  toolPaths,
} from '../../../../containers/init/image-commands.ts'
import { plainService } from '../../../support/compose/plain-service.ts'
import { runShell } from '../shell/run-shell.ts'

const COMMANDS = {
  ...IMAGE_COMMANDS,
  ...SERVER_COMMANDS,
  ...lookupCommands([plainService({ name: 'db' })]),
}

it.each<[string, object]>([
  [
    'kafka-server-start -daemon; /entrypoint.sh t a; /entrypoint.sh start',
    { kind: 'idle', calls: ['a'] },
  ],
  ['redis-cli ping && t a; redis-cli get a && t b', { kind: 'stopped', calls: ['a'] }],
  ['t $(getent hosts DB); getent hosts a.invalid', { kind: 'stopped', calls: ['DB DB'] }],
  ['/etc/confluent/docker/configure; t a', { calls: ['a'], warnings: [] }],
])('ends %s with %j', async (script, outcome) => {
  expect(await runShell(script, {}, COMMANDS)).toMatchObject(outcome)
})

it.each<[string, string, string[]]>([
  ['bitnami/kafka', 'kafka-acls', ['kafka-acls.sh', '/opt/bitnami/kafka/bin/kafka-acls.sh']],
  ['own', 'kafka-acls', ['kafka-acls.sh', '/opt/kafka/bin/kafka-acls.sh']],
  ['own', 'curl', []],
])('in the image %s, also calls %s %j', (image, name, paths) => {
  expect(toolPaths(plainService({ image }), name)).toEqual(paths)
})
