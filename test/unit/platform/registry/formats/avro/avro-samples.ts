import { parseAvroSchema } from '../../../../../../platform/registry/formats/avro/avro-schema.ts'
import type {
  ParsedSchema,
  ParseOptions,
} from '../../../../../../platform/registry/formats/schema-format.ts'

export function avro(json: unknown, options?: ParseOptions): ParsedSchema {
  return parseAvroSchema(JSON.stringify(json), options)
}

/** A field is its type, or its type and further attributes. */
export function record(name: string, ...fields: (readonly [string, unknown, object?])[]): object {
  return {
    type: 'record',
    name,
    fields: fields.map(([name, type, attributes]) => ({ name, type, ...attributes })),
  }
}

export const LINKED_LIST = record(
  'Node',
  ['id', 'int'],
  ['next', ['null', 'Node'], { default: null }],
)

/** Each record uses the previous one twice, so the expanded schema has 2^levels leaves. */
export function doubling(levels: number, leaf: unknown, attributes?: object): object {
  let type = record('R0', ['leaf', leaf, attributes && { default: null }])
  for (let level = 1; level <= levels; level += 1) {
    type = record(`R${level}`, ['a', type, attributes], ['b', `R${level - 1}`, attributes])
  }
  return type
}
