import { ConfigError } from '../../src/base/errors.ts'
import { checkRestriction } from '../../fixture/internal.ts'
import type { Server } from './servers.ts'

/**
 * Kafka starts with a security setting that is misspelled or applies to no listener, and ignores it.
 * Throws `ConfigError` for such a setting, or with `isLenient` removes it and adds a warning.
 */
export function checkIneffectiveRestrictions(
  { broker, properties, notes }: Server,
  isLenient = false,
): void {
  // Only the broker can resolve the values of its config providers.
  const isResolved = (name: string): boolean =>
    !('config.providers' in properties && properties[name]?.includes('${'))
  if (!['listeners', 'listener.security.protocol.map'].every(isResolved)) return

  const trimmed = Object.fromEntries(
    Object.entries(properties).map(([name, text]) => [name, text.trim()]),
  )
  for (const name of Object.keys(properties).filter(isResolved)) {
    try {
      checkRestriction(name, trimmed, broker?.variables.get(name))
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      if (!isLenient) {
        throw new ConfigError(`${error.message}. To start without it, as Kafka does, add --lenient`)
      }

      delete properties[name]
      notes.push({ level: 'warning', text: `${error.message}. Starting without it, as Kafka does` })
    }
  }
}
