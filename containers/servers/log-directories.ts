// Maps a container's log directories to directories on this machine.
import { join } from 'node:path'
import { LOG_DIR_NAMES } from '../../fixture/internal.ts'
import { namedBrokerImage } from '../images/identify.ts'
import { splitList } from '../images/variables.ts'
import { idOf } from './kafka-clusters.ts'
import type { Server } from './servers.ts'

/**
 * A mounted log directory is never used, because it may hold the data of a real broker. Clients
 * still see the container's paths.
 */
export function moveData(node: Server, root: string): void {
  const { properties, service } = node
  const directory = join(root, encodeURIComponent(service.name).replace(/^\./, '%2E'))
  const pathOf = (index: number): string =>
    join(directory, index < 0 ? 'metadata' : `logs-${index + 1}`)

  const given = splitList(properties['log.dirs'] ?? properties['log.dir'])
  const names = given.length > 0 ? given : [defaultLogDir(node)]
  delete properties['log.dir']
  properties['log.dirs'] = names.map((_, index) => pathOf(index)).join(',')
  properties[LOG_DIR_NAMES] = names.join(',')

  const metadata = properties['metadata.log.dir']?.trim()
  if (metadata) properties['metadata.log.dir'] = pathOf(given.indexOf(metadata))
}

function defaultLogDir(node: Server): string {
  const { service, broker } = node
  const image = namedBrokerImage(service.image)
  if (image === 'debezium') return `/kafka/data/${idOf(node)}`
  if (image === 'wurstmeister') return `/kafka/kafka-logs-${service.hostname}`
  if (image === 'redpanda') return '/var/lib/redpanda/data'

  // The apache/kafka image uses its own properties file only if no variable sets a config.
  const usesSampleFile = image === 'apache' && broker?.variables.size === 0
  return broker?.dataDirectory ?? (usesSampleFile ? '/tmp/kraft-combined-logs' : '/tmp/kafka-logs')
}
