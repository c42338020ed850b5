import type { PortRange } from '../model/ports.ts'
import type { ComposeField } from './field.ts'

const LARGEST_PORT = 65_535
/** `[[HOST_IP:]PUBLISHED:]TARGET[/PROTOCOL]`, where an IPv6 address may be in brackets. */
const SHORT_SYNTAX = /^(?:(?:\[?([\da-f.:]*)\]?:)?([\d-]*):)?([\d-]+)(?:\/(tcp|udp|sctp))?$/i

/** Parses an item of `ports`. Returns nothing for a protocol other than TCP. */
export function parsePorts(field: ComposeField): PortRange[] {
  const parts = field.isMapping
    ? ['host_ip', 'published', 'target', 'protocol'].map((key) => field.get(key).optionalText())
    : SHORT_SYNTAX.exec(field.text().trim())?.slice(1)
  const invalid = (): Error =>
    field.error('expected a port mapping such as "9092:9092", with ports from 1 to 65535')
  const [hostIp = '', published = '', target = '', protocol = 'tcp'] = parts ?? []
  const parseRange = (text: string): { first: number; count: number } => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? []
    const count = Number(last) - Number(first) + 1
    if (!(count > 0 && Number(last) <= LARGEST_PORT)) throw invalid()
    return { first: Number(first), count }
  }
  const { first, count } = parseRange(target)
  const host = published === '' ? { first: 0, count } : parseRange(published)
  if (first === 0) throw invalid()
  // One container port may have a range of host ports to choose from.
  if (count > 1 && count !== host.count) throw field.error('the port ranges differ in length')
  if (protocol.toLowerCase() !== 'tcp') return []
  return [{ target: first, published: host.first || null, count, hostIp: hostIp || null }]
}
