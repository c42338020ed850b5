import { present } from '../../src/base/assert.ts'
import type { Random } from '../../src/ports/random.ts'

const NO_BYTES = Buffer.alloc(0)

/** A protocol (assignor) that a member supports, with the metadata that it sends to the leader. */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Buffer
}

export interface MemberOptions {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** In the member's order of preference. */
  readonly protocols: readonly MemberProtocol[]
  readonly assignment?: Buffer
}

const VERSION_BYTE = 6
const VARIANT_BYTE = 8

/** A member of a classic group. The group tracks its pending requests. */
export class Member {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  protocols: readonly MemberProtocol[]
  assignment: Buffer
  /**
   * A new member cannot send heartbeats before its first JoinGroup response. It can expire while
   * its join is pending, so that abandoned joins do not accumulate.
   */
  isNew = false

  constructor(options: MemberOptions) {
    this.memberId = options.memberId
    this.groupInstanceId = options.groupInstanceId
    this.clientId = options.clientId
    this.clientHost = options.clientHost
    this.rebalanceTimeoutMs = options.rebalanceTimeoutMs
    this.sessionTimeoutMs = options.sessionTimeoutMs
    this.protocols = options.protocols
    this.assignment = options.assignment ?? NO_BYTES
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null
  }

  protocol(name: string): MemberProtocol | null {
    return this.protocols.find((protocol) => protocol.name === name) ?? null
  }

  /** Asserts that the member supports the protocol. */
  metadata(name: string): Buffer {
    return present(this.protocol(name), `protocol ${name} of member ${this.memberId}`).metadata
  }

  /** True if the names, order and metadata are all unchanged. */
  hasProtocols(protocols: readonly MemberProtocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      protocols.every((protocol, index) => {
        const own = this.protocols[index]
        return own?.name === protocol.name && own.metadata.equals(protocol.metadata)
      })
    )
  }

  /** A copy of this static member under a new member ID. */
  successor(memberId: string): Member {
    return new Member({
      memberId,
      groupInstanceId: this.groupInstanceId,
      clientId: this.clientId,
      clientHost: this.clientHost,
      rebalanceTimeoutMs: this.rebalanceTimeoutMs,
      sessionTimeoutMs: this.sessionTimeoutMs,
      protocols: this.protocols,
      assignment: this.assignment,
    })
  }

  clearAssignment(): void {
    this.assignment = NO_BYTES
  }
}

/** Selects by vote among the protocols that all members support. The first member breaks ties. */
export function selectProtocol(members: readonly (readonly MemberProtocol[])[]): string {
  const candidates = (members[0] ?? [])
    .map(({ name }) => name)
    .filter((name) => members.every((protocols) => protocols.some((own) => own.name === name)))
  const votes = new Map(candidates.map((name) => [name, 0]))
  for (const protocols of members) {
    const vote = protocols.find(({ name }) => votes.has(name))
    if (vote !== undefined) votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1)
  }
  const ranked = [...votes].sort(([, a], [, b]) => b - a)
  return present(ranked[0], 'a protocol that all members support')[0]
}

/** Copies the metadata, so that a member does not retain the request or log buffer. */
export function copyProtocols(
  protocols: readonly { readonly name: string; readonly metadata: Buffer }[],
): readonly MemberProtocol[] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: Buffer.from(metadata) }))
}

/** `<prefix>-<uuid>`: the prefix is the client ID, for static members their group.instance.id. */
export function memberIdFor(prefix: string, random: Random): string {
  return `${prefix}-${canonicalUuid(random)}`
}

/** A random UUID (version 4) in the 8-4-4-4-12 form. */
function canonicalUuid(random: Random): string {
  const bytes = random.bytes(16)
  bytes.writeUInt8((bytes.readUInt8(VERSION_BYTE) & 0x0f) | 0x40, VERSION_BYTE)
  bytes.writeUInt8((bytes.readUInt8(VARIANT_BYTE) & 0x3f) | 0x80, VARIANT_BYTE)
  const hex = bytes.toString('hex')
  return [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ].join('-')
}
