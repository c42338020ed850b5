// Maps a container's log directories to directories on this machine.
import { join } from 'node:path'
import { LOG_DIR_NAMES } from '../../fixture/internal.ts'
import { namedBrokerImage } from '../images/identify.ts'
import { splitList } from '../images/variables.ts'
import { directoryOfVolume } from '../model/volume-directories.ts'
import { idOf } from './kafka-clusters.ts'
import type { Server } from './servers.ts'

/**
 * A directory that is mounted from this machine is never used, because it may hold the data of a
 * real broker. Clients still see the container's paths.
 */
export function moveData(node: Server, root: string, volumeDirectory?: string): void {
  const { properties, service } = node
  const given = splitList(properties['log.dirs'] ?? properties['log.dir'])
  const names = given.length > 0 ? given : [defaultLogDir(node)]

  const directory = join(root, encodeName(service.name))
  const pathOf = (name: string): string => {
    const index = names.indexOf(name)
    const own = join(directory, index < 0 ? 'metadata' : `logs-${index + 1}`)
    return volumeDirectory === undefined ? own : (volumePathOf(node, name, volumeDirectory) ?? own)
  }

  delete properties['log.dir']
  properties['log.dirs'] = names.map(pathOf).join(',')
  properties[LOG_DIR_NAMES] = names.join(',')

  const metadata = properties['metadata.log.dir']?.trim()
  if (metadata) properties['metadata.log.dir'] = pathOf(metadata)
}

/** Null unless the directory lies in a named volume. */
function volumePathOf(node: Server, name: string, volumeDirectory: string): string | null {
  const { volume, relativePath = '' } = node.service.files.mountOf(name) ?? {}
  if (volume === undefined) return null

  // The broker's metadata is in the controller that replaces ZooKeeper, and ends with that container.
  if (node.zookeeper.length > 0 && namedBrokerImage(node.service.image) !== 'redpanda') {
    const text = `in ZooKeeper mode, the volume ${volume} keeps no data for another container`
    node.notes.push({ level: 'warning', text })
    return null
  }
  return join(directoryOfVolume(volumeDirectory, volume), `logs-${encodeName(relativePath)}`)
}

function encodeName(name: string): string {
  return encodeURIComponent(name).replace(/^\./, '%2E')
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
