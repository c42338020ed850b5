import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { parseSchema } from '../../../../../platform/registry/formats/load-format.ts'
import {
  InvalidSchemaError,
  SCHEMA_TYPES,
  type ImportedSchema,
  type SchemaType,
} from '../../../../../platform/registry/formats/schema-format.ts'

interface Case {
  readonly type: SchemaType
  readonly schema: string
  readonly imports?: readonly ImportedSchema[]
  /** Confluent's verdict. */
  readonly accepted: boolean
  /** Marks a known difference. */
  readonly differs?: true
}

const { schemas, changes } = JSON.parse(
  readFileSync(new URL('../../../../vectors/confluent-schemas.json', import.meta.url), 'utf8'),
) as {
  readonly schemas: readonly Case[]
  /** For each draft and old schema, `+` marks the schemas of the list that are backward compatible. */
  readonly changes: readonly (readonly (readonly [verdicts: string, schema: string])[])[]
}

async function isAccepted({ type, schema, imports }: Case): Promise<boolean> {
  const parse = (text: string) => parseSchema(type, text, { imports, isNew: true })
  const parsed = await parse(schema).catch((error: unknown) => {
    if (error instanceof InvalidSchemaError) return null
    throw error
  })
  if (parsed === null) return false
  for (const text of [parsed.canonicalText, parsed.serializedText?.() ?? parsed.normalizedText()]) {
    const found = (await parse(text)).findIncompatibilities(parsed, { reader: 'new' })
    expect({ schema, found }).toEqual({ schema, found: [] })
  }
  return true
}

it.each(SCHEMA_TYPES)('accepts the %s schemas that Confluent accepts', async (type) => {
  const cases = schemas.filter((each) => each.type === type)
  const different: Case[] = []
  for (const each of cases) if ((await isAccepted(each)) !== each.accepted) different.push(each)
  expect(cases.length).toBeGreaterThan(100)
  expect(different).toEqual(cases.filter(({ differs }) => differs))
})

it("has Confluent's verdicts on changes between JSON Schemas", async () => {
  for (const rows of changes) {
    const all = await Promise.all(rows.map(([, schema]) => parseSchema('JSON', schema)))
    const ours = all.map((old) => [
      all
        .map((next) =>
          next.findIncompatibilities(old, { reader: 'new' }).length === 0 ? '+' : '-',
        )
        .join(''),
      old.canonicalText,
    ])
    expect(ours).toEqual(rows)
  }
})
