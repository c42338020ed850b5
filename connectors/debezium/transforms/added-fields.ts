// The change event metadata that ExtractNewRecordState adds to values and headers.
import {
  optionalSchema,
  Struct,
  type Field,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { requireField, requireStruct } from './change-events.ts'

export interface AddedField extends Field {
  read(envelope: Struct): Value
}

/** An entry of `add.fields` or `add.headers`. */
export interface FieldReference {
  /** The envelope's struct that has the field, or null for the envelope itself. */
  readonly parent: string | null
  readonly field: string
  readonly newName: string
}

const ENVELOPE_FIELDS = new Set(['op', 'ts_ms', 'ts_us', 'ts_ns'])
const TRANSACTION_FIELDS = new Set(['id', 'total_order', 'data_collection_order'])

export const DELETED_FIELD: AddedField = {
  name: '__deleted',
  schema: optionalSchema('STRING'),
  read: (envelope) => String(envelope.get('after') === null),
}

/** Parses `[struct.]field[:alias]`. */
export function parseReference(text: string, prefix: string): FieldReference {
  const [path = '', alias = ''] = text.split(':')
  const [first = '', second = ''] = path.split('.')
  const newName = prefix + (alias || (second === '' ? first : `${first}_${second}`))
  if (second !== '') return { parent: first, field: second, newName }
  if (ENVELOPE_FIELDS.has(first)) return { parent: null, field: first, newName }
  return { parent: TRANSACTION_FIELDS.has(first) ? 'transaction' : 'source', field: first, newName }
}

/** As in Debezium, a field that its struct lacks is looked up in the envelope, and else skipped. */
export function resolveReferences(
  references: readonly FieldReference[],
  envelope: Schema,
  setting: string,
): AddedField[] {
  return references.flatMap(({ parent, field, newName }): AddedField[] => {
    const nested =
      parent === null ? null : requireField(envelope, parent, setting, 'STRUCT').schema.field(field)
    const found = nested ?? envelope.field(field)
    if (found === null) return []
    const read = (event: Struct): Value => {
      const holder = parent === null ? event : event.getWithoutDefault(parent)
      if (!(holder instanceof Struct)) return null
      return (nested === null ? event : holder).getWithoutDefault(field)
    }
    const schema = found.schema.with({ optional: true, defaultValue: null })
    return [{ name: newName, schema, read }]
  })
}

/** Unlike `add.fields`, `add.source.fields` keeps a field's schema and requires it to exist. */
export function resolveSourceFields(names: readonly string[], envelope: Schema): AddedField[] {
  const setting = 'add.source.fields'
  return names.map((name) => ({
    name: `__${name}`,
    schema: requireField(requireField(envelope, 'source', setting).schema, name, setting).schema,
    read: (event) => requireStruct(event.get('source'), 'The source of a change event').get(name),
  }))
}
