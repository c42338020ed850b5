import type { Admin, EndpointDescription } from '../../src/client/index.ts'
import type { UsableVersion } from '../../src/client/network/usable-versions.ts'
import { BROKER_OPTIONS, brokersOf } from '../command-config.ts'
import type { KafkaTool, ToolIo } from '../kafka-tool.ts'
import { requireOptions } from '../options/option-rules.ts'
import { withCallName } from '../tool-errors.ts'

export const brokerApiVersionsTool: KafkaTool = {
  name: 'broker-api-versions',
  summary: 'List the API versions that each broker supports (kafka-broker-api-versions.sh).',
  about: 'This tool helps to retrieve broker version information.',
  options: BROKER_OPTIONS,
  check: (options) => requireOptions(options, ['bootstrap-server']),
  connection: brokersOf,
  run: async (admin, _options, io) => {
    const { endpoints } = await withCallName('listNodes', admin.cluster.brokers())
    for (const endpoint of endpoints) await showBroker(admin, endpoint, io)
  },
}

async function showBroker(admin: Admin, broker: EndpointDescription, io: ToolIo): Promise<void> {
  const { usableVersions } = await import('../../src/client/network/usable-versions.ts')
  const { host, port, id, rack } = broker
  const versions = usableVersions(await admin.features.servedVersions(id))
  io.out(`${host}:${port} (id: ${id} rack: ${rack ?? 'null'} isFenced: false) -> (`)
  io.out(versions.map((each) => `\t${versionText(each)}`).join(',\n'))
  io.out(')')
}

/** `Fetch(1): 4 to 18 [usable: 18]`. */
function versionText({ key, name, served, usable }: UsableVersion): string {
  const api = `${name ?? 'UNKNOWN'}(${key})`
  if (served === null) return `${api}: UNSUPPORTED`
  const [min, max] = served
  const range = min === max ? `${min}` : `${min} to ${max}`
  if (name === null) return `${api}: ${range}`
  return `${api}: ${range} [usable: ${usable ?? 'UNSUPPORTED'}]`
}
