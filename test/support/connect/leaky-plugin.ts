import type {
  Properties,
  SinkConnectorPlugin,
  TransformPlugin,
} from '../../../connect/api/plugin-types.ts'
import { defineConfig } from '../../../connect/api/defined-config.ts'
import { DataError } from '../../../connect/api/errors.ts'

const config = defineConfig({
  pin: { type: 'password', default: '' },
  account: { type: 'string', default: '' },
  database: { type: 'string', default: '' },
  fails: { type: 'string', default: '' },
})

/** Quotes the bare values, so that no name or syntax marks them as secrets. */
function describe({ pin, account, database = '' }: Properties): string {
  return `denied: ${pin} ${account} ${URL.parse(database)?.password}`
}

function failIn(stage: string, properties: Properties): void {
  if (properties['fails'] !== stage) return
  throw new Error(describe(properties), { cause: new Error(JSON.stringify(properties)) })
}

/** A sink that puts its secrets into the error of the stage that `fails` names. */
export const leakySink: SinkConnectorPlugin = {
  kind: 'sink',
  className: 'test.LeakySink',
  version: '1',
  config,
  create: () => {
    let settings: Properties = {}
    return {
      validate: (properties) => {
        failIn('validate', properties)
        return properties['fails'] === 'report'
          ? [{ name: 'pin', errors: [describe(properties)] }]
          : []
      },
      start: (properties) => {
        settings = properties
        failIn('connector', properties)
        if (properties['fails'] === 'stray') void Promise.reject(new Error(describe(properties)))
      },
      taskConfigs: () => [settings],
      alterOffsets: (properties) => {
        throw new Error(describe(properties))
      },
    }
  },
  createTask: () => ({
    start: (properties, context) => {
      context.warn(describe(properties))
      failIn('task', properties)
    },
    put: () => undefined,
    stop: () => undefined,
  }),
}

/** A transform that rejects every record with an error that quotes its secrets. */
export const leakyTransform: TransformPlugin = {
  kind: 'transform',
  className: 'test.LeakyTransform',
  version: '1',
  config,
  create: (properties) => ({
    apply: () => {
      throw new DataError(describe(properties))
    },
  }),
}
