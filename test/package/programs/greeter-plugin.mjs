// The worker accepts this plugin's records only if both use the same Struct class.
import { defineConfig, sourceRecord, STRING_SCHEMA, Struct, structSchema } from 'kafkette/connect'
const valueSchema = structSchema({ text: STRING_SCHEMA })
export const greeter = {
  kind: 'source',
  className: 'example.Greeter',
  version: '1',
  config: defineConfig({ topic: { type: 'string', documentation: 'The topic to write to.' } }),
  create() {
    let properties
    return { start: (config) => void (properties = config), taskConfigs: () => [properties] }
  },
  createTask() {
    let topic
    let context
    return {
      start: (properties, taskContext) => void ([topic, context] = [properties.topic, taskContext]),
      async poll() {
        await context.sleep(100)
        const value = new Struct(valueSchema).put('text', 'hello')
        return [sourceRecord({ topic, value, valueSchema, sourcePartition: {}, sourceOffset: {} })]
      },
      stop() {},
    }
  },
}
