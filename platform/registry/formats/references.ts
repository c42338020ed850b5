import { InvalidSchemaError, type ImportedSchema, type SchemaReference } from './schema-format.ts'

export const MAX_REFERENCES = 1000
const MAX_REFERENCE_DEPTH = 100
const MAX_IMPORTED_CHARACTERS = 4_000_000

export interface ReferencedSchema {
  readonly subject: string
  readonly version: number
  readonly schema: string
  readonly references?: readonly SchemaReference[]
}

/** Finds the target of a reference in a schema of `parentSubject`. */
export type FindReference = (
  reference: SchemaReference,
  parentSubject: string,
) => ReferencedSchema | Promise<ReferencedSchema>

/**
 * Collects all direct and indirect references, each after the schemas that it imports. Throws
 * `InvalidSchemaError` for a cycle, or if there are too many.
 */
export async function resolveReferences(
  subject: string,
  references: readonly SchemaReference[],
  find: FindReference,
): Promise<readonly ImportedSchema[]> {
  const imports = new Map<string, ImportedSchema>()
  let characters = 0
  const visit = async (
    reference: SchemaReference,
    parent: string,
    path: readonly string[],
  ): Promise<void> => {
    // As in Confluent's registry, the first reference with a name wins.
    if (imports.has(reference.name)) return
    const found = await find(reference, parent)
    const label = `${found.subject} version ${found.version}`
    if (path.includes(label)) {
      throw new InvalidSchemaError(`The references form a cycle: ${[...path, label].join(' -> ')}`)
    }
    characters += found.schema.length
    checkLimits(path.length + 1, imports.size + 1, characters)
    for (const next of found.references ?? []) await visit(next, found.subject, [...path, label])
    imports.set(reference.name, { name: reference.name, text: found.schema })
  }
  for (const reference of references) await visit(reference, subject, [])
  return [...imports.values()]
}

function checkLimits(depth: number, count: number, characters: number): void {
  if (depth > MAX_REFERENCE_DEPTH) {
    throw new InvalidSchemaError(`The references are nested more than ${MAX_REFERENCE_DEPTH} deep`)
  }
  if (count > MAX_REFERENCES) {
    throw new InvalidSchemaError(`The schema has more than ${MAX_REFERENCES} references`)
  }
  if (characters > MAX_IMPORTED_CHARACTERS) {
    const text = `The referenced schemas have more than ${MAX_IMPORTED_CHARACTERS} characters`
    throw new InvalidSchemaError(text)
  }
}
