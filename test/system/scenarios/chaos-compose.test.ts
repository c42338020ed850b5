import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { readChaosSettings } from '../../../cli/scenario/chaos-compose.ts'
import { scenarioWords } from '../../../cli/scenario/chaos-flags.ts'
import { chaosScenario } from '../../../cli/scenario/chaos-scenario.ts'
import { composeSettings } from '../../../scenarios/chaos/index.ts'
import { kraftService, projectFolder, scriptService } from '../../support/compose/project-folder.ts'

const SERVER = '--bootstrap-server kafka:19092'

function composeFile(services: object): string {
  return join(projectFolder({ 'compose.yaml': { services } }), 'compose.yaml')
}

it('takes what the init services create, while the published port is in use', async () => {
  const onConnection = vi.fn<() => void>()
  const other = createServer(onConnection).listen(0, '127.0.0.1')
  await once(other, 'listening')
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => {
    stderr.mockRestore()
    other.close()
  })

  const file = composeFile({
    kafka: kraftService((other.address() as AddressInfo).port, { KAFKA_COMPRESSION_TYPE: 'gzip' }),
    init: scriptService(`
      kafka-topics ${SERVER} --create --topic orders --partitions $((2 * 3)) --config max.message.bytes=5000
      kafka-configs ${SERVER} --alter --entity-type brokers --entity-default --add-config message.max.bytes=9000
      echo first | kafka-console-producer ${SERVER} --topic orders`),
  })
  const given = { compose: [file], input: 'orders', composeDigest: 'outdated' }
  const { flags, settings } = await readChaosSettings(given)

  expect(chaosScenario(['app'], flags, settings, {})).toMatchObject({
    cluster: {
      brokers: 3,
      protocol: '4.0',
      properties: { 'compression.type': 'gzip', 'message.max.bytes': '9000' },
    },
    topics: {
      orders: { partitions: 6, replicationFactor: 3, configs: { 'max.message.bytes': '5000' } },
    },
  })
  expect(scenarioWords(flags).join(' ')).toMatch(/--compose .*yaml --compose-digest [\da-f]{8}$/)
  expect(stderr.mock.calls.join('')).toMatch(/not taken: the listeners, 1 record\n.*original run/)
  expect(onConnection).not.toHaveBeenCalled()
})

it('rejects a project whose init service does not finish', async () => {
  const init = scriptService(`set -e; false; kafka-topics ${SERVER} --create --topic orders`)
  const file = composeFile({ kafka: kraftService(9092), init })

  await expect(composeSettings(file, { onNote: () => undefined })).rejects.toThrow(
    'init did not finish',
  )
})
