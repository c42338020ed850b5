// Flattens a record into named fields, so that a difference can be reported by its field.
import { parseJson, quote, type Item } from '../record-id.ts'
import { textOf } from '../../../failures/history/records/record-text.ts'

/** The fields of a record as text. Names in parentheses are not part of a JSON value. */
export type Fields = ReadonlyMap<string, string>

const MAX_DEPTH = 32
export const KEY = '(key)'
const VALUE = '(value)'

/** `id` is replaced by a placeholder, so that the outputs of different inputs are comparable. */
export function fieldsOf(item: Item, id: string | null, ignored: readonly string[] = []): Fields {
  const fields = new Map<string, string>()
  const set = (path: string, text: string): void =>
    void fields.set(
      path,
      id === null ? text : text.replaceAll(id, '{id}').replaceAll(/(?<!\d)0+\{id\}/g, '{id}'),
    )
  const add = (path: string, value: unknown, depth: number): void => {
    if (ignored.some((pattern) => matchesPath(pattern, path))) return
    const children = typeof value === 'object' && value !== null ? Object.entries(value) : []
    if (children.length === 0 || depth === MAX_DEPTH)
      return set(path || VALUE, JSON.stringify(value))
    for (const [name, child] of children) add(path ? `${path}.${name}` : name, child, depth + 1)
  }
  add(KEY, textOf(item.keyBytes), 0)
  const path = item.headers[':path']
  if (path !== undefined) add('(path)', path, 0)
  add('', parseJson(item.bytes) ?? textOf(item.bytes), 0)
  return fields
}

/** Names the first field that differs, with both values; null if there is none. */
export function findDifference(
  expected: Fields,
  found: Fields,
): { readonly field: string; readonly expected: string; readonly found: string } | null {
  const field = [...expected.keys(), ...found.keys()].find(
    (name) => expected.get(name) !== found.get(name),
  )
  if (field === undefined) return null
  const show = (fields: Fields): string => fields.get(field)?.slice(0, 60) ?? 'absent'
  return { field: describeField(field), expected: show(expected), found: show(found) }
}

export function describeField(field: string): string {
  return field.startsWith('(') ? `the ${field.slice(1, -1)}` : `the field ${quote(field)}`
}

/** A `*` in the pattern stands for any one name or index. */
function matchesPath(pattern: string, path: string): boolean {
  const [wanted, names] = [pattern.split('.'), path.split('.')]
  return (
    path !== '' &&
    !path.startsWith('(') === !pattern.startsWith('(') &&
    wanted.length === names.length &&
    wanted.every((name, index) => name === '*' || name === names[index])
  )
}
