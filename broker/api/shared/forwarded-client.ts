// How an Envelope identifies the client whose request a broker forwards (KIP-590).
import { WireError } from '../../../src/base/errors.ts'
import { formatIpAddress, ipAddressBytes } from '../../../src/base/ip-address.ts'
import { splitPrincipal, type Principal } from '../../../src/base/principal.ts'
import type { EnvelopeRequest } from '../../../src/wire/messages/58-envelope.ts'
import { defaultPrincipalData } from '../../../src/wire/messages/data.ts'
import { decodeFromBuffer, encodeToBuffer } from '../../../src/wire/schema.ts'
import type { RequestContext } from '../request-context.ts'

type ClientFields = Omit<EnvelopeRequest, 'requestData'>

/** The version prefix of a serialized principal. */
const VERSION_0 = Buffer.alloc(2)
/** Stands for a client of a simulated network, which has a name but no address. */
const NO_ADDRESS = Buffer.alloc(4)

export function encodeClient({ principal, client }: RequestContext): ClientFields {
  const data = encodeToBuffer(defaultPrincipalData, 0, splitPrincipal(principal))
  return {
    requestPrincipal: Buffer.concat([VERSION_0, data]),
    clientHostAddress: ipAddressBytes(client.host) ?? NO_ADDRESS,
  }
}

/** Returns null if the principal or the address is missing or malformed. */
export function decodeClient(fields: ClientFields): { principal: Principal; host: string } | null {
  const { requestPrincipal: bytes, clientHostAddress } = fields
  const host = formatIpAddress(clientHostAddress)
  if (host === null || bytes?.subarray(0, VERSION_0.length).equals(VERSION_0) !== true) return null
  try {
    const { type, name } = decodeFromBuffer(
      defaultPrincipalData,
      0,
      bytes.subarray(VERSION_0.length),
    )
    return { principal: `${type}:${name}`, host }
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}
