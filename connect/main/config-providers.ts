import { ConfigDef, setting } from '../../src/base/config-def.ts'
import { BUILTIN_PROVIDERS } from '../../src/real/config-providers.ts'
import type { ConfigProviderPlugin } from '../api/plugin-types.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'

const PARAMETERS = {
  'allowed.paths': setting('allowed.paths', 'list', null, { importance: 'high' }),
  'allowlist.pattern': setting('allowlist.pattern', 'string', '.*', { importance: 'low' }),
}

/** The file, directory and environment providers, as plugins. */
export const configProviderPlugins: readonly ConfigProviderPlugin[] = BUILTIN_PROVIDERS.map(
  ({ className, parameter, create }) => ({
    kind: 'config-provider',
    className,
    version: CONNECT_VERSION,
    config: new ConfigDef([PARAMETERS[parameter]]),
    create: (properties) => {
      const read = create(properties[parameter])
      return {
        get: (path, keys) => {
          const found = Object.entries(read(path, keys))
          const wanted = found.filter(([name]) => keys?.includes(name) ?? true)
          return { values: Object.fromEntries(wanted), ttlMs: null }
        },
      }
    },
  }),
)
