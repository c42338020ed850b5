import { listenerPrefix, withPrefix } from '../../src/base/with-prefix.ts'

type Settings = Readonly<Record<string, string>>

/** The configs for one listener: `listener.name.{lowercase name}.x` overrides `x` (KIP-103). */
export function listenerSettings(settings: Settings, listener: string): Settings {
  return { ...settings, ...withPrefix(settings, listenerPrefix(listener)) }
}
