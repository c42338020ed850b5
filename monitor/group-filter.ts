import { ConfigError } from '../src/base/errors.ts'
import { cacheByName } from '../src/base/patterns/java-pattern.ts'
import { PatternError } from '../src/base/patterns/pattern-error.ts'
import { compileRe2, type Re2Pattern } from '../src/base/patterns/re2.ts'
import type { Settings } from './settings.ts'

/** Returns a test for whether a group is monitored. Throws `ConfigError` for an invalid pattern. */
export function createGroupFilter(settings: Settings): (group: string) => boolean {
  const allowed = compile('allowlist', settings.groupAllowlist)
  const denied = compile('denylist', settings.groupDenylist)
  return cacheByName((group) => allowed?.test(group) !== false && denied?.test(group) !== true)
}

/** As in Burrow, an empty pattern is the same as none. */
function compile(list: string, source: string | null): Re2Pattern | null {
  if (source === null || source === '') return null
  const pattern = compileRe2(source)
  if (!(pattern instanceof PatternError)) return pattern
  throw new ConfigError(`The group ${list} "${source}" is not an RE2 pattern: ${pattern.message}`)
}
