import { javaHostAddress } from '../../src/base/ip-address.ts'

/**
 * One spelling for each address, so that a setting matches the address of a socket. The core does
 * not use DNS, so the only host name that it resolves is localhost.
 */
export function canonicalAddress(host: string): string {
  const address = host.toLowerCase().replace(/^\[(.*)\]$/, '$1')
  return address === 'localhost' ? '127.0.0.1' : javaHostAddress(address)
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
