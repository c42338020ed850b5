import { readdirSync } from 'node:fs'
import type { MessageSchema } from '../../src/wire/schema.ts'

const TABLES = ['messages', 'records'].map(
  (folder) => new URL(`../../src/wire/${folder}/`, import.meta.url),
)

/** The schemas of all requests, responses and records. Their names are unique. */
export async function messageSchemas(): Promise<readonly MessageSchema<unknown>[]> {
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
