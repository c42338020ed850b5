/** The properties whose names start with `prefix`, with the prefix removed. */
export function withPrefix(
  properties: Readonly<Record<string, string>>,
  prefix: string,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(properties)
      .filter(([name]) => name.startsWith(prefix) && name.length > prefix.length)
      .map(([name, value]) => [name.slice(prefix.length), value]),
  )
}

/** The properties with `prefix` before each name. */
export function addPrefix<Value>(
  prefix: string,
  properties: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> {
  return Object.fromEntries(
    Object.entries(properties).map(([name, value]) => [prefix + name, value]),
  )
}

/** The prefix of the broker configs that apply to one listener only (KIP-103). */
export function listenerPrefix(listener: string): string {
  return `listener.name.${listener.toLowerCase()}.`
}
