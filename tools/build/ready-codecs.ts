import { startCluster } from '../../fixture/index.ts'
import { codecSource } from '../../src/wire/schema-compiler.ts'
import { isFlexible } from '../../src/wire/schema.ts'
import { messageSchemas } from './message-schemas.ts'

// src/wire/codecs.ts compiles codecs on first use. The codecs that every cluster needs are
// shipped as code instead, which saves that work and lets the V8 code cache hold them.

/** Returns the source of a `readyCodecs` function, which looks up codecs by message name. */
export async function readyCodecs(): Promise<string> {
  await useCluster()
  const lines: string[] = []
  for (const schema of await messageSchemas()) {
    const codecs = schema.codecs.flatMap((_, version) => {
      const { source, referenced } = codecSource(
        schema.fields,
        version,
        isFlexible(schema, version),
      )
      return referenced.length === 0 ? [`[${version}, (function () {${source}})()]`] : []
    })
    if (codecs.length > 0) lines.push(`${schema.name}: [${codecs.join()}]`)
  }
  // Every enclosing function that V8 compiles lazily would make it skim the codecs once more.
  return `const READY_CODECS = {${lines.join(',\n')}}
function readyCodecs(name) {
const codecs = []
for (const [version, codec] of READY_CODECS[name] ?? []) codecs[version] = codec
return codecs
}`
}

/** Exercises a cluster as a typical first test does. */
async function useCluster(): Promise<void> {
  await using k = await startCluster({ brokers: 3, topics: { orders: {} } })
  await k.produce('orders', ['first'])
  await k.read('orders', { count: 1 })
}
