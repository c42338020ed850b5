import { isPromise } from '../api/maybe-promise.ts'
import type { AnyPlugin } from '../api/plugin-types.ts'
import { convertsHeaders } from '../config/plugin-settings.ts'
import { unlessAborted } from '../runtime/waiting.ts'
import type { VirtualTime } from './virtual-time.ts'

/** Keeps virtual time from reaching a test's timeout while a converter waits for real I/O. */
export function paceConverter(plugin: AnyPlugin, time: VirtualTime): AnyPlugin {
  if (convertsHeaders(plugin)) return plugin
  const { kind, className, version, config } = plugin
  return {
    ...{ kind, className, version, config },
    convertsHeaders: false,
    validate: (properties) => plugin.validate?.(properties) ?? [],
    create: (properties, use, context) => {
      const converter = plugin.create(properties, use, context)
      const closed = new AbortController()
      const hold = <T>(result: T | Promise<T>): T | Promise<T> => {
        if (isPromise(result)) time.hold(unlessAborted(result, closed.signal))
        return result
      }
      return {
        fromConnectData: (topic, schema, value) =>
          hold(converter.fromConnectData(topic, schema, value)),
        toConnectData: (topic, bytes) => hold(converter.toConnectData(topic, bytes)),
        close: () => {
          closed.abort()
          converter.close?.()
        },
      }
    },
  }
}
