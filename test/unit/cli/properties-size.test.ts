import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readConnectorFile } from '../../../src/real/connector-files/index.ts'
import { readPropertiesFile } from '../../../src/real/properties-file.ts'
import { projectFolder } from '../../support/compose/project-folder.ts'
import { skipWithout } from '../../support/platform.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const MIB = 1024 * 1024
const BROKER = '--bootstrap-server 127.0.0.1:1'

/** Each command fails before it connects or listens. `@` is the file. */
const COMMANDS = [
  'server @',
  'storage info -c @',
  'connect-distributed @',
  'connect-mirror-maker @',
  'connect-internal-topics create --worker-config @',
  'schema-registry @',
  `topics ${BROKER} --list --command-config @`,
  `configs ${BROKER} --alter --topic t --add-config-file @`,
  `lag-monitor ${BROKER} --command-config @`,
]

function fileOf(bytes: number): string {
  return join(projectFolder({ 'a.properties': 'a=b\n#'.padEnd(bytes) }), 'a.properties')
}

async function expectRejection(command: string, file: string): Promise<void> {
  const args = command.split(' ').map((word) => (word === '@' ? file : word))
  const { code, stdout, stderr } = await runKafkette(...args)

  expect(stdout + stderr).toContain(`${file} is larger than 1 MiB`)
  expect(code).not.toBe(0)
}

it('reads a properties file of 1 MiB', () => {
  expect(readPropertiesFile(fileOf(MIB))).toEqual({ a: 'b' })
})

it.each(COMMANDS)('%s rejects a larger file', async (command) => {
  await expectRejection(command, fileOf(MIB + 1))
})

it.each(COMMANDS)('%s rejects a device that never ends', async (command) => {
  skipWithout('POSIX tools')
  await expectRejection(command, '/dev/zero')
})

it("limits a connector's properties file, but allows a larger JSON file", async () => {
  const json = '{"name": "a", "config": {"connector.class": "A"}}'.padEnd(2 * MIB)
  const file = join(projectFolder({ 'a.json': json }), 'a.json')
  const ignore = (): void => undefined

  expect((await readConnectorFile(file, ignore)).connectors).toHaveLength(1)
  await expect(readConnectorFile(fileOf(MIB + 1), ignore)).rejects.toThrow('larger than 1 MiB')
})
