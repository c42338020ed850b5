import { readdirSync } from 'node:fs'
import { startCluster } from '../../fixture/index.ts'
import { codecSource } from '../../src/wire/schema-compiler.ts'
import { isFlexible, type MessageSchema } from '../../src/wire/schema.ts'

// src/wire/schema-compiler.ts compiles codecs on first use. The codecs that every cluster needs are
// shipped as code instead, which saves that work and lets the V8 code cache hold them.

const TABLES = ['messages', 'records'].map(
  (folder) => new URL(`../../src/wire/${folder}/`, import.meta.url),
)

/** Returns the source of a `readyCodecs` function, which looks up codecs by message name. */
export async function readyCodecs(): Promise<string> {
  await useCluster()
  const lines: string[] = []
  for (const schema of await schemas()) {
    const codecs = schema.codecs.flatMap((_, version) => {
      const { source, referenced } = codecSource(
        schema.fields,
        version,
        isFlexible(schema, version),
      )
      return referenced.length === 0 ? [`codecs[${version}] = (() => {${source}})()`] : []
    })
    if (codecs.length > 0) lines.push(`case '${schema.name}': ${codecs.join('\n')}\nbreak`)
  }
  return `function readyCodecs(name) {
const codecs = []
switch (name) {
${lines.join('\n')}
}
return codecs
}`
}

/** Exercises a cluster as a typical first test does. */
async function useCluster(): Promise<void> {
  await using k = await startCluster({ brokers: 3, topics: { orders: {} } })
  await k.produce('orders', ['first'])
  await k.read('orders', { count: 1 })
}

async function schemas(): Promise<readonly MessageSchema<unknown>[]> {
  const files = TABLES.flatMap((folder) =>
    readdirSync(folder).map((name) => new URL(name, folder).href),
  )
  const modules = await Promise.all(files.map((file) => import(file) as Promise<object>))
  const found = new Map<string, MessageSchema<unknown>>()
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if (!('codecs' in value)) {
      for (const inner of Object.values(value)) visit(inner)
      return
    }
    const schema = value as MessageSchema<unknown>
    if ((found.get(schema.name) ?? schema) !== schema) throw new Error(`two are ${schema.name}`)
    found.set(schema.name, schema)
  }
  for (const module of modules) visit(module)
  return [...found.values()]
}
