// Ranges of addresses such as 10.0.0.0/8, as the host of an ACL may name them (KIP-1276).
import { ipAddressBytes } from './ip-address.ts'

const IPV4_RANGE = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/
const IPV4_MAPPED_PREFIX = Buffer.from('00000000000000000000ffff', 'hex')

export interface AddressRange {
  readonly address: Buffer
  readonly prefixBits: number
}

/** Parses text that contains a slash. Returns Kafka's message if it is not a range. */
export function parseCidr(text: string): AddressRange | string {
  return text.includes(':') ? parseIpv6Range(text) : parseIpv4Range(text)
}

/** False for an invalid range, and for an address of the other IP version. */
export function isInCidr(host: string, cidr: string): boolean {
  const range = parseCidr(cidr)
  const address = ipAddressBytes(host)
  if (typeof range === 'string' || address?.length !== range.address.length) return false

  const hostBits = BigInt(address.length * 8 - range.prefixBits)
  const networkOf = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`) >> hostBits
  return networkOf(address) === networkOf(range.address)
}

function parseIpv4Range(text: string): AddressRange | string {
  const octets = IPV4_RANGE.exec(text)?.slice(1).map(Number) ?? []
  const prefixBits = octets.pop()
  if (prefixBits === undefined) return `Could not parse [${text}]`

  const tooLarge = octets.find((octet) => octet > 255)
  if (tooLarge !== undefined) return `Value [${tooLarge}] not in range [0,255]`
  if (prefixBits > 32) return `Value [${prefixBits}] not in range [0,32]`
  return { address: Buffer.from(octets), prefixBits }
}

function parseIpv6Range(text: string): AddressRange | string {
  const host = text.slice(0, text.indexOf('/'))
  const prefix = text.slice(host.length + 1)
  if (!/^[+-]?\d+$/.test(prefix)) return `Could not parse [${text}] - invalid prefix length`
  const prefixBits = Number(prefix)
  if (prefixBits < 0 || prefixBits > 128) {
    return `Could not parse [${text}] - prefix length must be between 0 and 128`
  }

  const address = parseIpv6(host)
  if (address === null) return `Could not parse [${host}]`
  if (address.subarray(0, IPV4_MAPPED_PREFIX.length).equals(IPV4_MAPPED_PREFIX)) {
    return `Could not parse [${host}] - not an IPv6 address`
  }
  return { address, prefixBits }
}

/** Accepts brackets, a zone and a dotted last part, as Java does. */
export function parseIpv6(text: string): Buffer | null {
  const bare = text.replace(/^\[(.*)\]$/, '$1').replace(/%\w+$/, '')
  if (!/^[\da-f:.]+$/i.test(bare)) return null

  const hostname = URL.parse(`http://[${bare}]`)?.hostname
  return hostname === undefined ? null : ipAddressBytes(hostname.slice(1, -1))
}
