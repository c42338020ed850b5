import type { Admin, EndpointDescription } from '../../src/client/index.ts'
import type { UsableVersion } from '../../src/client/network/usable-versions.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { causeText, isFromCluster, withCallName } from '../tool-errors.ts'

/** Prints the APIs of each node, or the error for a node that does not respond. */
export async function printApiVersions(
  admin: Admin,
  nodes: readonly EndpointDescription[],
  io: ToolIo,
): Promise<void> {
  const texts = await Promise.all(
    nodes.map(async ({ host, port, id, rack }) => {
      const node = `${host}:${port} (id: ${id} rack: ${rack ?? 'null'} isFenced: false)`
      return `${node} -> ${await describeVersions(admin, id)}`
    }),
  )
  for (const text of texts) io.out(text)
}

async function describeVersions(admin: Admin, id: number): Promise<string> {
  const { usableVersions } = await import('../../src/client/network/usable-versions.ts')
  try {
    const served = await withCallName('describeFeatures', admin.features.servedVersions(id))
    const lines = usableVersions(served).map((each) => `\t${versionText(each)}`)
    return `(\n${lines.join(',\n')}\n)`
  } catch (error) {
    if (!isFromCluster(error)) throw error
    return `ERROR: ${causeText(error)}`
  }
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
