import { join } from 'node:path'
import { splitList } from '../../src/base/split-list.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Properties, QuorumEndpoint } from '../../src/client/index.ts'
import { readLiteralProperties } from '../command-config.ts'
import { requireInt, parseUuid } from '../java-values.ts'
import { ToolError } from '../tool-errors.ts'
import { toolHost } from '../tool-host.ts'

const IS_VALID = 'Is this a valid controller configuration file?'

export interface NewController {
  readonly id: number
  readonly directoryId: Uuid
  readonly endpoints: readonly QuorumEndpoint[]
}

/** Reads the controller's server.properties for `add-controller`. Throws `ToolError`. */
export function controllerOf(properties: Properties): NewController {
  const idText = properties['node.id']
  if (idText === undefined) {
    throw new ToolError(`node.id not found in configuration file. ${IS_VALID}`)
  }
  const id = requireInt(idText)
  if (id < 0) throw new ToolError(`node.id was negative in configuration file. ${IS_VALID}`)
  if (!(properties['process.roles'] ?? '').includes('controller')) {
    throw new ToolError(
      `process.roles did not contain 'controller' in configuration file. ${IS_VALID}`,
    )
  }
  const directoryId = directoryIdOf(metadataDirectoryOf(properties))
  return { id, directoryId, endpoints: endpointsOf(properties) }
}

function metadataDirectoryOf(properties: Properties): string {
  const own = properties['metadata.log.dir'] ?? properties['log.dirs']?.trim().split(',')[0]
  if (own !== undefined) return own
  throw new ToolError(`Neither metadata.log.dir nor log.dirs were found. ${IS_VALID}`)
}

function directoryIdOf(directory: string): Uuid {
  const file = join(directory, 'meta.properties')
  if (!toolHost().exists(file)) {
    throw new ToolError(`Unable to read meta.properties from ${directory}`)
  }
  const text = readLiteralProperties(file)['directory.id']
  if (text === undefined) throw new ToolError(`No directory id found in ${directory}`)
  return parseUuid(text)
}

function endpointsOf(properties: Properties): readonly QuorumEndpoint[] {
  const listeners = new Map(
    [properties['listeners'] ?? '', properties['advertised.listeners'] ?? '']
      .flatMap(parseListeners)
      .map((endpoint) => [endpoint.name, endpoint]),
  )
  const names = properties['controller.listener.names']
  if (names === undefined) {
    throw new ToolError(`controller.listener.names was not found. ${IS_VALID}`)
  }
  return names.split(',').map((entry) => {
    const name = entry.trim().toUpperCase()
    const endpoint = listeners.get(name)
    if (endpoint !== undefined) return endpoint
    throw new ToolError(`Cannot find information about controller listener name: ${name}`)
  })
}

/** Parses `NAME://host:port` entries. An empty host means localhost. */
function parseListeners(text: string): readonly QuorumEndpoint[] {
  return splitList(text).map((entry) => {
    const [match, name = '', ipv6, host, port] =
      /^([^:]+):\/\/(?:\[([^\]]*)\]|([^:]*)):(\d+)$/.exec(entry) ?? []
    if (match === undefined) throw new ToolError(`Unable to parse ${entry} to a broker endpoint`)
    const hostName = ipv6 ?? host ?? ''
    return {
      name: name.toUpperCase(),
      host: hostName === '' ? 'localhost' : hostName,
      port: Number(port),
    }
  })
}
