// Recognizes the messages that do not become a STRUCT.
import {
  isWrapperName,
  mapFieldsOf,
  messageOf,
  type ProtoField,
  type ProtoMessage,
} from '../../../platform/registry/formats/protobuf/index.ts'
import { WRAPPER_PACKAGE } from './connect-names.ts'

/** The `value` field, if the message only wraps it. */
export function wrappedFieldOf({ fullName, file, fields, name }: ProtoMessage): ProtoField | null {
  const isWrapper =
    isWrapperName(fullName) ||
    (file.fullName === WRAPPER_PACKAGE && fullName === `${WRAPPER_PACKAGE}.${name}`)
  return isWrapper && fields.length === 1 ? (fields[0] ?? null) : null
}

/** The key and value of a map field, or of the list of entries that stands for a Connect MAP. */
export function entryFieldsOf(
  field: ProtoField,
): readonly [key: ProtoField, value: ProtoField] | null {
  const entry = messageOf(field)
  if (entry === null || entry.mapEntry !== null) return mapFieldsOf(field)
  const [key, value] = [entry.fieldsByName.get('key'), entry.fieldsByName.get('value')]
  const isEntry =
    field.label === 'repeated' && entry.name.endsWith('Entry') && entry.fields.length === 2
  if (!isEntry || key === undefined || value === undefined) return null
  return entry.oneofs.length === 0 && key.label !== 'repeated' ? [key, value] : null
}
