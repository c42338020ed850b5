import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { BYTES_SCHEMA, STRING_SCHEMA } from '../../../../../connect/api/data/schema.ts'
import { ColumnRules } from '../../../../../connectors/debezium/common/column-rules.ts'

const HASH = 'column.mask.hash.v2.SHA-256.with.salt.pepper'
const MASK = 'column.mask.with.6.chars'
const TRUNCATE = 'column.truncate.to.4.chars'
const PROPAGATE = 'column.propagate.source.type'
const DIGEST = createHash('sha256').update('pepperplaintext').digest('hex')

/** Every rule matches the column. */
function apply(names: readonly string[], value: string | Buffer, length: number | null = null) {
  const rules = new ColumnRules(Object.fromEntries(names.map((name) => [name, '.*'])), {
    warn: () => undefined,
  })
  const column = { name: 'c', typeName: 'text', length, scale: null, comment: null }
  const schema = typeof value === 'string' ? STRING_SCHEMA : BYTES_SCHEMA
  const type = rules.apply('d.t', column, { schema, convert: () => null, zero: null })
  return { value: type.rewrite?.(value) ?? value, parameters: type.schema.parameters }
}

it.for([
  [[PROPAGATE, HASH], DIGEST],
  [['datatype.propagate.source.type', HASH], DIGEST],
  [[TRUNCATE, HASH], DIGEST.slice(0, 4)],
  [[TRUNCATE, MASK], '****'],
  [[HASH, MASK], '******'],
] as const)('masks a column that matches %j', ([names, expected]) => {
  expect(apply(names, 'plaintext').value).toBe(expected)
})

it('hashes a column that is too short to be truncated', () => {
  expect(apply(['column.truncate.to.20.chars', HASH], 'plaintext', 9).value).toBe(
    DIGEST.slice(0, 9),
  )
})

it('propagates the type of a hashed column', () => {
  expect(apply([PROPAGATE, HASH], 'plaintext').parameters).toMatchObject({
    masked: 'true',
    '__debezium.source.column.type': 'TEXT',
  })
})

it('truncates a binary column, which masks do not change', () => {
  expect(apply([TRUNCATE, MASK], Buffer.from('plaintext')).value).toEqual(Buffer.from('plai'))
})
