import type { CompatibilityOptions, Incompatibility } from '../schema-format.ts'

/** An incompatible change. `type` is Confluent's name for it, from the writer to the reader. */
export interface SchemaDifference {
  readonly type: string
  /** Empty, or segments that each start with a slash. */
  readonly path: string
}

/** The changes that `compatibilityPolicy=LENIENT` allows in addition. */
export const LENIENT_CHANGES: ReadonlySet<string> = new Set([
  'ADDITIONAL_PROPERTIES_NARROWED',
  'ADDITIONAL_PROPERTIES_REMOVED',
  'UNEVALUATED_PROPERTIES_NARROWED',
  'UNEVALUATED_PROPERTIES_REMOVED',
  'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL',
  'REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL',
  'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
  'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
])

/** The first match applies. */
const DESCRIPTIONS: readonly (readonly [RegExp, string])[] = [
  [/_TO_OPEN_/, 'READER adds PATH, where the open content model of WRITER allows any value'],
  [/_TO_UNOPEN_/, 'READER requires PATH without a default, and WRITER does not declare it'],
  [/_FROM_CLOSED_/, 'WRITER declares PATH, which the closed content model of READER rejects'],
  [/_ADDED_NOT_COVERED_/, 'READER adds PATH and rejects values that WRITER allows there'],
  [/_REMOVED_NOT_COVERED_/, 'READER removes PATH and rejects values that WRITER allows there'],
  [/_ADDED$|_REMOVED$/, 'READER has a constraint at PATH that WRITER does not have'],
  [/_INCREASED$|_EXPANDED$/, 'the value at PATH is greater in READER than in WRITER'],
  [/_DECREASED$/, 'the value at PATH is smaller in READER than in WRITER'],
  [/_NARROWED$|_EXTENDED$/, 'READER accepts fewer values at PATH than WRITER'],
  [/TYPE_/, 'the type at PATH in READER does not match the type in WRITER'],
]

export function describeDifference(
  { type, path }: SchemaDifference,
  { reader }: CompatibilityOptions,
): Incompatibility {
  const template =
    DESCRIPTIONS.find(([pattern]) => pattern.test(type))?.[1] ??
    'the value at PATH differs between READER and WRITER'
  const text = template
    .replace('READER', `the ${reader} schema`)
    .replace('WRITER', `the ${reader === 'new' ? 'old' : 'new'} schema`)
    .replace('PATH', () => `path '#${path || '/'}'`)
  return { errorType: type, description: `T${text.slice(1)}` }
}
