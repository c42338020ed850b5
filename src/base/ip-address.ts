const IPV4 = /^(?:::ffff:)?(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/i
const IPV4_BYTES = 4
const IPV6_GROUPS = 8

/** The 4 or 16 bytes of an address that a socket reported. Null for a host name. */
export function ipAddressBytes(host: string): Buffer | null {
  const ipv4 = IPV4.exec(host)
  if (ipv4 !== null) return Buffer.from(ipv4.slice(1).map(Number))
  const [address = ''] = host.split('%')
  if (!/^[\da-f]*:[\da-f:]+$/i.test(address)) return null
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter(Boolean))
  const zeros = Array.from({ length: IPV6_GROUPS - head.length - tail.length }, () => '0')
  const groups = [...head, ...zeros, ...tail].map((group) => group.padStart(4, '0'))
  return Buffer.from(groups.join(''), 'hex')
}

/** Formats an address as Java's `getHostAddress` does, without `::`. Null for any other length. */
export function formatIpAddress(bytes: Buffer): string | null {
  if (bytes.length === IPV4_BYTES) return bytes.join('.')
  if (bytes.length !== 2 * IPV6_GROUPS) return null
  const groups = Array.from({ length: IPV6_GROUPS }, (_, index) => bytes.readUInt16BE(2 * index))
  return groups.map((group) => group.toString(16)).join(':')
}

/** The form in which Kafka compares a client's address with the host of an ACL. */
export function javaHostAddress(host: string): string {
  const bytes = host.includes(':') ? ipAddressBytes(host) : null
  return (bytes === null ? null : formatIpAddress(bytes)) ?? host
}

export function isLoopbackHost(host: string): boolean {
  return /^(?:(?:.+\.)?localhost|127(?:\.\d+){3}|\[?::1\]?)$/.test(host)
}
