import { ExactNumber } from '../../../../src/base/exact-json.ts'
import { InvalidSchemaError } from '../schema-format.ts'
import { isArray, type JsonObject, type JsonValue } from './json-document.ts'
import type { JsonSchemaDraft } from './meta-schemas.ts'

export function failAt(location: string, problem: string): never {
  throw new InvalidSchemaError(`Invalid JSON Schema: ${location} ${problem}`)
}

/**
 * One schema or subschema, with the differences between drafts removed. A tuple is always
 * `prefixItems` with `additionalItems`, `dependencies` is split into `dependentRequired` and
 * `dependentSchemas`, and exclusive bounds are numbers. References can make the graph cyclic.
 */
export class SchemaNode {
  /** The schema as written, including annotations and unknown keywords. */
  readonly source: JsonObject | boolean
  /** The document name and JSON pointer, for error messages. */
  readonly location: string
  readonly draft: JsonSchemaDraft
  /** The validation keywords that contain no schema. */
  readonly assertions = new Map<string, JsonValue>()
  /** Keywords with one schema, such as `items`. */
  readonly children = new Map<string, SchemaNode>()
  /** Keywords with an array of schemas, such as `oneOf`. */
  readonly lists = new Map<string, readonly SchemaNode[]>()
  /** Keywords with named schemas, such as `properties`. */
  readonly maps = new Map<string, ReadonlyMap<string, SchemaNode>>()
  /** The targets of `$ref`, `$recursiveRef` and `$dynamicRef`. */
  readonly targets: SchemaNode[] = []

  constructor(source: JsonObject | boolean, location: string, draft: JsonSchemaDraft) {
    this.source = source
    this.location = location
    this.draft = draft
  }

  annotation(keyword: string): JsonValue | undefined {
    return typeof this.source === 'boolean' ? undefined : this.source.get(keyword)
  }

  has(keyword: string): boolean {
    const { assertions, children, lists, maps } = this
    return (
      assertions.has(keyword) || children.has(keyword) || lists.has(keyword) || maps.has(keyword)
    )
  }

  number(keyword: string): ExactNumber | undefined {
    const value = this.assertions.get(keyword)
    return value instanceof ExactNumber ? value : undefined
  }

  /** The value of `type` or `required`. */
  strings(keyword: string): readonly string[] {
    const value = this.assertions.get(keyword) ?? []
    return (isArray(value) ? value : [value]) as readonly string[]
  }

  named(keyword: string): ReadonlyMap<string, SchemaNode> {
    return this.maps.get(keyword) ?? new Map()
  }
}
