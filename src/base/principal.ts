/** The identity of a client in the notation of ACLs: the type, a colon and the name. */
export type Principal = `${string}:${string}`

/** The principal of a connection that has neither a SASL login nor a client certificate. */
export const ANONYMOUS: Principal = 'User:ANONYMOUS'

export function userPrincipal(name: string): Principal {
  return `User:${name}`
}

export function isPrincipal(text: string): text is Principal {
  return text.includes(':')
}

/** The name may itself contain colons. */
export function splitPrincipal(principal: Principal): { type: string; name: string } {
  const at = principal.indexOf(':')
  return { type: principal.slice(0, at), name: principal.slice(at + 1) }
}
