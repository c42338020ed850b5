import { parseIpv6 } from '../../src/base/cidr.ts'

const LABEL = /^[0-9a-z](?:[0-9a-z-]{0,61}[0-9a-z])?$/i
const HOST_NAME_LENGTH_MAX = 253

/**
 * Whether Java's `InetAddress.getByName` could accept `text`. Host names are checked by syntax
 * only, because the controller does not use DNS.
 */
export function isAddressOrHostName(text: string): boolean {
  if (text.includes(':')) return parseIpv6(text) !== null
  const labels = text.split('.')
  const last = labels.at(-1) ?? ''
  if (/^\d+$/.test(last)) return isIpv4(labels)
  // Names under .invalid never resolve (RFC 6761).
  if (last.toLowerCase() === 'invalid') return false
  return text.length <= HOST_NAME_LENGTH_MAX && labels.every((label) => LABEL.test(label))
}

/** Java accepts fewer than four parts; the last part then fills the remaining bytes. */
function isIpv4(parts: readonly string[]): boolean {
  const limitOf = (index: number): number => (index === parts.length - 1 ? 256 ** (4 - index) : 256)
  return (
    parts.length <= 4 &&
    parts.every((part, index) => /^\d+$/.test(part) && Number(part) < limitOf(index))
  )
}
