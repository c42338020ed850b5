type Settings = Readonly<Record<string, string>>

/** The configs for one listener: `listener.name.{lowercase name}.x` overrides `x` (KIP-103). */
export function listenerSettings(settings: Settings, listener: string): Settings {
  const prefix = `listener.name.${listener.toLowerCase()}.`
  const own = Object.entries(settings)
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, value]): [string, string] => [name.slice(prefix.length), value])
  return own.length === 0 ? settings : { ...settings, ...Object.fromEntries(own) }
}
