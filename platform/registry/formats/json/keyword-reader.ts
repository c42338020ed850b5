// Reads the keywords of one schema. Like Confluent's loaders (everit up to draft 07, json-sKema
// after it), it checks the JSON type of each keyword and does not apply the meta-schema.
import { ExactNumber } from '../../../../src/base/exact-json.ts'
import { parseJavaPattern } from '../../../../src/base/patterns/java-parser.ts'
import { catchPatternError, PatternError } from '../../../../src/base/patterns/pattern-error.ts'
import { isArray, isJsonMap, printDocument, toDecimal } from './json-document.ts'
import type { JsonObject, JsonValue } from './json-document.ts'
import type { JsonSchemaDraft } from './meta-schemas.ts'
import { failAt, type SchemaNode } from './schema-node.ts'

type Check = readonly [expected: string, test: (value: JsonValue) => boolean]
type Role = 'annotation' | 'assertion' | 'schemas' | 'named schemas'
type ReadChild = (source: JsonValue, path: string) => SchemaNode

const TYPES: readonly JsonValue[] = 'null boolean integer number string array object'.split(' ')

const isNumber = (value: JsonValue): value is ExactNumber => value instanceof ExactNumber
const isSchema = (value: JsonValue): boolean => isJsonMap(value) || typeof value === 'boolean'
const isNames = (value: JsonValue): boolean =>
  isArray(value) && value.every((item) => typeof item === 'string')
const objectOf = (members: string, test: Check[1]): Check => [
  `an object of ${members}`,
  (value) => isJsonMap(value) && [...value.values()].every(test),
]

const STRING: Check = ['a string', (value) => typeof value === 'string']
const BOOLEAN: Check = ['a boolean', (value) => typeof value === 'boolean']
const NUMBER: Check = ['a number', isNumber]
const INTEGER: Check = ['an integer', (value) => isNumber(value) && toDecimal(value).exponent >= 0]
const DIVISOR: Check = ['a non-zero number', (it) => isNumber(it) && toDecimal(it).digits !== 0n]
const ARRAY: Check = ['an array', isArray]
const OBJECT: Check = ['an object', isJsonMap]
const SCHEMA: Check = ['an object or a boolean', isSchema]
const TYPE: Check = [
  `one or more of ${printDocument(TYPES)}`,
  (value) => (isArray(value) ? value : [value]).every((type) => TYPES.includes(type)),
]
const DEPENDENCIES = objectOf('schemas or string arrays', (it) => isSchema(it) || isNames(it))
const COUNTS = 'minLength maxLength minItems maxItems minProperties maxProperties'

const RULES: readonly (readonly [
  first: JsonSchemaDraft,
  last: JsonSchemaDraft,
  Role,
  keywords: string,
  Check,
])[] = [
  [4, 2020, 'annotation', 'title description', STRING],
  [4, 4, 'annotation', 'id', STRING],
  [6, 7, 'annotation', '$id', STRING],
  [6, 2020, 'annotation', 'format', STRING],
  [7, 2020, 'annotation', 'readOnly', BOOLEAN],
  [2019, 2020, 'annotation', 'writeOnly deprecated', BOOLEAN],
  [2019, 2020, 'annotation', '$schema', STRING],
  [2019, 2020, 'annotation', '$defs', OBJECT],
  [2020, 2020, 'annotation', '$dynamicAnchor', STRING],
  [4, 4, 'annotation', 'exclusiveMinimum exclusiveMaximum', BOOLEAN],
  [6, 2020, 'assertion', 'exclusiveMinimum exclusiveMaximum', NUMBER],
  [4, 2020, 'assertion', 'minimum maximum', NUMBER],
  [4, 2020, 'assertion', 'type', TYPE],
  [4, 2020, 'assertion', 'enum', ARRAY],
  [6, 2020, 'assertion', 'const', ['a value', () => true]],
  [4, 2020, 'assertion', 'required', ['an array of strings', isNames]],
  [4, 2020, 'assertion', 'pattern', STRING],
  [4, 2020, 'assertion', 'uniqueItems', BOOLEAN],
  [4, 7, 'assertion', COUNTS, INTEGER],
  [4, 7, 'assertion', 'multipleOf', DIVISOR],
  [2019, 2020, 'assertion', `${COUNTS} multipleOf minContains maxContains`, NUMBER],
  [2019, 2020, 'assertion', 'dependentRequired', objectOf('string arrays', isNames)],
  [4, 4, 'schemas', 'items', ['an object or an array', (it) => isJsonMap(it) || isArray(it)]],
  [6, 2019, 'schemas', 'items', ['a schema or an array', (it) => isSchema(it) || isArray(it)]],
  [2020, 2020, 'schemas', 'items', SCHEMA],
  [2020, 2020, 'schemas', 'prefixItems', ARRAY],
  [4, 2019, 'schemas', 'additionalItems', SCHEMA],
  [4, 2020, 'schemas', 'additionalProperties not', SCHEMA],
  [4, 2020, 'schemas', 'allOf anyOf oneOf', ARRAY],
  [6, 2020, 'schemas', 'contains propertyNames', SCHEMA],
  [7, 2020, 'schemas', 'if then else', SCHEMA],
  [2019, 2020, 'schemas', 'unevaluatedItems unevaluatedProperties', SCHEMA],
  [4, 2020, 'named schemas', 'properties patternProperties', OBJECT],
  [4, 7, 'named schemas', 'dependencies', DEPENDENCIES],
  [2019, 2020, 'named schemas', 'dependentSchemas', OBJECT],
]
const RULES_BY_KEYWORD = Map.groupBy(
  RULES.flatMap(([first, last, role, keywords, check]) =>
    keywords.split(' ').map((keyword) => ({ keyword, first, last, role, check })),
  ),
  ({ keyword }) => keyword,
)

/** The role that a keyword has in the drafts that define it. */
export function roleOf(keyword: string): Role | undefined {
  if (keyword === 'definitions' || keyword === '$defs') return 'named schemas'
  return RULES_BY_KEYWORD.get(keyword)?.[0]?.role
}

/** Fills in the node, except for its references. Throws `InvalidSchemaError`. */
export function readKeywords(node: SchemaNode, source: JsonObject, read: ReadChild): void {
  const { draft, location } = node
  for (const [keyword, value] of source) {
    const rule = RULES_BY_KEYWORD.get(keyword)?.find((it) => it.first <= draft && draft <= it.last)
    if (rule === undefined || hasNoEffect(keyword, source, draft)) continue
    const [expected, test] = rule.check
    if (!test(value)) {
      const found = printDocument(value).slice(0, 100)
      failAt(`${location}/${keyword}`, `must be ${expected}, found ${found}`)
    }
    if (rule.role === 'assertion') node.assertions.set(keyword, value)
    else if (rule.role === 'schemas') readSchemas(node, keyword, value, read)
    else if (rule.role === 'named schemas') readNamed(node, keyword, value as JsonObject, read)
  }
  if (node.children.has('items')) node.children.delete('additionalItems')
  for (const [bound, exclusive] of [
    ['minimum', 'exclusiveMinimum'],
    ['maximum', 'exclusiveMaximum'],
  ] as const) {
    const limit = node.number(bound)
    if (limit !== undefined && source.get(exclusive) === true) node.assertions.set(exclusive, limit)
  }
  for (const pattern of [...node.strings('pattern'), ...node.named('patternProperties').keys()]) {
    const error = catchPatternError(() => parseJavaPattern(pattern))
    // Valid Java syntax that only our engine lacks fails when the pattern is used.
    if (error instanceof PatternError && error.kind !== 'unsupported') {
      failAt(location, `has an invalid pattern: ${error.message}`)
    }
  }
}

/** Whether a keyword is skipped because of the keywords next to it. */
function hasNoEffect(keyword: string, source: JsonObject, draft: JsonSchemaDraft): boolean {
  if (draft < 2019) return source.has('$ref') && keyword !== 'title' && keyword !== 'description'
  if (keyword === 'then' || keyword === 'else') return !source.has('if')
  if (keyword.endsWith('Contains')) return !source.has('contains')
  return keyword === 'additionalItems' && !isArray(source.get('items'))
}

function readSchemas(node: SchemaNode, keyword: string, value: JsonValue, read: ReadChild): void {
  if (isArray(value)) {
    const list = value.map((item, at) => read(item, `${keyword}/${at}`))
    node.lists.set(keyword === 'items' ? 'prefixItems' : keyword, list)
    return
  }
  const isTuple = node.draft === 2020 && node.annotation('prefixItems') !== undefined
  const isRest = keyword === 'items' && node.draft >= 2019 && (isTuple || value === false)
  node.children.set(isRest ? 'additionalItems' : keyword, read(value, keyword))
  if (isRest && !isTuple) node.lists.set('prefixItems', [])
}

function readNamed(node: SchemaNode, keyword: string, members: JsonObject, read: ReadChild): void {
  const isMixed = keyword === 'dependencies'
  const schemas = new Map<string, SchemaNode>()
  const required = new Map<string, JsonValue>()
  for (const [name, member] of members) {
    if (isMixed && isArray(member)) required.set(name, member)
    else schemas.set(name, read(member, `${keyword}/${name}`))
  }
  node.maps.set(isMixed ? 'dependentSchemas' : keyword, schemas)
  if (isMixed) node.assertions.set('dependentRequired', required)
}
