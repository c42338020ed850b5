const MAPPED_IPV4 = /^::ffff:(?=\d+\.)/

/**
 * One spelling for each address, so that a setting matches the address of a socket. The core does
 * not use DNS, so the only host name that it resolves is localhost.
 */
export function canonicalAddress(host: string): string {
  const address = host
    .toLowerCase()
    .replace(/^\[(.*)\]$/, '$1')
    .replace(MAPPED_IPV4, '')
  if (address === 'localhost') return '127.0.0.1'
  const url = `http://[${address}]`
  const isIpv6 = address.includes(':') && URL.canParse(url)
  return isIpv6 ? new URL(url).hostname.slice(1, -1) : address
}

/** The entry of a canonical address in max.connections.per.ip.overrides (`address:count,...`). */
export function connectionOverrideOf(address: string, overrides: string): number | null {
  for (const entry of overrides.split(',')) {
    const at = entry.lastIndexOf(':')
    if (at > 0 && canonicalAddress(entry.slice(0, at).trim()) === address) {
      return Number(entry.slice(at + 1))
    }
  }
  return null
}
