/** The listener that accepts a connection. A combined node has both. */
export type ListenerRole = 'client' | 'controller'

/** Selects traffic in one direction. An omitted field matches everything. */
export interface LinkMatch {
  readonly from?: string
  readonly to?: string
  /** The listener at the accepting end of the connection. */
  readonly role?: ListenerRole
}

/** Reverts a fault. Safe to call twice. */
export type Undo = () => void

interface Rule {
  readonly match: LinkMatch
  readonly delayMs: number
  readonly isCut: boolean
}

/** The active partition and delay rules. Each rule applies to one direction of a link. */
export class LinkTable {
  readonly #rules = new Set<Rule>()
  readonly #listeners: (() => void)[] = []

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /** Blocks all traffic. Connections stay open, and new ones are accepted but stall. */
  cut(match: LinkMatch): Undo {
    return this.#add({ match, delayMs: 0, isCut: true })
  }

  delay(match: LinkMatch, delayMs: number): Undo {
    return this.#add({ match, delayMs, isCut: false })
  }

  clear(): void {
    this.#rules.clear()
    this.#changed()
  }

  isCut(from: string, to: string, role: ListenerRole): boolean {
    for (const { isCut, match } of this.#rules) {
      if (isCut && matches(match, from, to, role)) return true
    }
    return false
  }

  delayMs(from: string, to: string, role: ListenerRole): number {
    let sum = 0
    for (const { delayMs, match } of this.#rules) {
      if (matches(match, from, to, role)) sum += delayMs
    }
    return sum
  }

  #add(rule: Rule): Undo {
    this.#rules.add(rule)
    this.#changed()
    return () => {
      if (this.#rules.delete(rule)) this.#changed()
    }
  }

  #changed(): void {
    for (const listener of this.#listeners) listener()
  }
}

function matches(match: LinkMatch, from: string, to: string, role: ListenerRole): boolean {
  if (match.role !== undefined && match.role !== role) return false
  return isHost(match.from, from) && isHost(match.to, to)
}

/**
 * The client IDs `name/2` (a later incarnation), `name#1` (a transactional session) and
 * `name-suffix` belong to the host `name`.
 */
export function isHost(wanted: string | undefined, name: string): boolean {
  if (wanted === undefined || name === wanted) return true
  return name.startsWith(wanted) && '/#-'.includes(name.charAt(wanted.length))
}
