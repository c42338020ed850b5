import type { SourceConnectorPlugin } from '../../../connect/api/plugin-types.ts'
import { ConfigDef } from '../../../src/base/config-def.ts'

/** A connector without tasks that raises uncaught exceptions and unhandled rejections. */
export const strayPlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: 'test.StrayConnector',
  version: '1',
  config: new ConfigDef([]),
  create: () => ({
    start: () => {
      void Promise.reject(new Error('a stray rejection'))
      setTimeout(() => {
        throw new Error('a stray throw')
      })
    },
    taskConfigs: () => [],
  }),
  createTask: () => ({ start: () => undefined, poll: async () => null, stop: () => undefined }),
}
