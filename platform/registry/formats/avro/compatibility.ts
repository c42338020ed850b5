// The rules, order and paths are those of Apache Avro's SchemaCompatibility, which Confluent uses.
import {
  InvalidSchemaError,
  type CompatibilityOptions,
  type Incompatibility,
} from '../schema-format.ts'
import {
  isNamed,
  isPromotable,
  type AvroField,
  type AvroType,
  type BranchType,
  type EnumType,
  type NamedType,
  type RecordType,
  type UnionType,
} from './avro-type.ts'

const MAX_WORK = 5_000_000
/** The work for a pair of types or a difference. Looking at a name is one unit. */
const PAIR_WORK = 10
const MAX_DEPTH = 500
const MAX_DIFFERENCES = 1000
const MAX_DETAIL_LENGTH = 1000

type ErrorType =
  | 'NAME_MISMATCH'
  | 'FIXED_SIZE_MISMATCH'
  | 'MISSING_ENUM_SYMBOLS'
  | 'READER_FIELD_MISSING_DEFAULT_VALUE'
  | 'TYPE_MISMATCH'
  | 'MISSING_UNION_BRANCH'
  | 'AMBIGUOUS_FIELD_ALIAS'

interface Difference {
  readonly errorType: ErrorType
  readonly path: string
  readonly detail: string
}

type Describe = (difference: Difference, reader: string, writer: string) => string

const DESCRIPTIONS: Readonly<Record<ErrorType, Describe>> = {
  NAME_MISMATCH: ({ path }, reader, writer) =>
    `The name at path '${path}' in the ${reader} schema differs from the ${writer} schema, and has no alias for it`,
  FIXED_SIZE_MISMATCH: ({ path }, reader, writer) =>
    `The fixed size at path '${path}' in the ${reader} schema differs from the ${writer} schema`,
  MISSING_ENUM_SYMBOLS: ({ path, detail }, reader, writer) =>
    `The enum at path '${path}' in the ${reader} schema has no default, and lacks the symbols ${detail} of the ${writer} schema`,
  READER_FIELD_MISSING_DEFAULT_VALUE: ({ path, detail }, reader, writer) =>
    `The field '${detail}' at path '${path}' in the ${reader} schema needs a default, because the ${writer} schema lacks it`,
  TYPE_MISMATCH: ({ path }, reader, writer) =>
    `The type at path '${path}' in the ${reader} schema cannot read the type in the ${writer} schema`,
  MISSING_UNION_BRANCH: ({ path }, reader, writer) =>
    `No union branch at path '${path}' in the ${reader} schema can read the type in the ${writer} schema`,
  // Java throws in this case, and Confluent reports the exception as an incompatibility.
  AMBIGUOUS_FIELD_ALIAS: ({ path, detail }, reader, writer) =>
    `The field '${detail}' at path '${path}' in the ${reader} schema matches several fields in the ${writer} schema`,
}

/** Throws `InvalidSchemaError` if the comparison exceeds its limits. */
export function findIncompatibilities(
  reader: AvroType,
  writer: AvroType,
  options: CompatibilityOptions,
): readonly Incompatibility[] {
  const comparison = new Comparison()
  const differences = comparison.compare(reader, writer, '')
  const reported = comparison.ambiguity === null ? differences : [comparison.ambiguity]
  const writerLabel = options.reader === 'new' ? 'old' : 'new'
  return reported.slice(0, MAX_DIFFERENCES).map((difference) => ({
    errorType: difference.errorType,
    description: DESCRIPTIONS[difference.errorType](difference, options.reader, writerLabel),
    additionalInfo: difference.detail,
  }))
}

class Comparison {
  ambiguity: Difference | null = null
  readonly #results = new Map<AvroType, Map<AvroType, readonly Difference[]>>()
  #work = 0
  #depth = 0

  compare(reader: AvroType, writer: AvroType, path: string): readonly Difference[] {
    const results = this.#results.get(reader) ?? new Map<AvroType, readonly Difference[]>()
    let result = results.get(writer)
    if (result === undefined) {
      // A pair that is reached again through recursion is assumed to be compatible.
      this.#results.set(reader, results.set(writer, []))
      this.#depth += 1
      if (this.#depth > MAX_DEPTH) {
        throw new InvalidSchemaError(`Cannot compare types nested more than ${MAX_DEPTH} deep`)
      }
      result = this.#compareTypes(reader, writer, path)
      this.#depth -= 1
      results.set(writer, result)
    }
    // A result is repeated for each use of a named type, so the list can grow exponentially.
    this.#spend(PAIR_WORK * (1 + result.length))
    return result
  }

  #compareTypes(reader: AvroType, writer: AvroType, path: string): readonly Difference[] {
    if (writer.type === 'union') {
      return writer.branches.flatMap((branch, index) => {
        if (reader.type !== 'union') return this.compare(reader, branch, `${path}/${index}`)
        const isReadable = this.compare(reader, branch, '').length === 0
        return isReadable ? [] : [missingBranch(branch, `${path}/${index}`)]
      })
    }
    if (reader.type === 'union') {
      return this.#hasBranchFor(reader, writer) ? [] : [missingBranch(writer, path)]
    }
    if (reader.type === 'array' && writer.type === 'array') {
      return this.compare(reader.items, writer.items, `${path}/items`)
    }
    if (reader.type === 'map' && writer.type === 'map') {
      return this.compare(reader.values, writer.values, `${path}/values`)
    }
    if (reader.type !== writer.type && !isPromotable(writer.type, reader.type)) {
      const detail = `reader type: ${reader.type.toUpperCase()} not compatible with writer type: ${writer.type.toUpperCase()}`
      return [difference('TYPE_MISMATCH', path, detail)]
    }
    if (!isNamed(reader) || !isNamed(writer)) return []
    const contents = this.#compareContents(reader, writer, path)
    if (hasSameName(reader, writer)) return contents
    return [
      difference('NAME_MISMATCH', `${path}/name`, `expected: ${writer.fullName}`),
      ...contents,
    ]
  }

  #hasBranchFor(reader: UnionType, writer: BranchType): boolean {
    return reader.branches.some((branch) => {
      this.#spend(1)
      // This shortcut keeps a union of many records cheap.
      if (isNamed(branch) && !(isNamed(writer) && hasSameName(branch, writer))) return false
      return this.compare(branch, writer, '').length === 0
    })
  }

  #compareContents(reader: NamedType, writer: NamedType, path: string): readonly Difference[] {
    if (reader.type === 'record' && writer.type === 'record') {
      return [...reader.fields.values()].flatMap((field, index) =>
        this.#compareField(field, writer, `${path}/fields/${index}`),
      )
    }
    if (reader.type === 'enum' && writer.type === 'enum') {
      return this.#compareSymbols(reader, writer, `${path}/symbols`)
    }
    if (reader.type !== 'fixed' || writer.type !== 'fixed' || reader.size === writer.size) return []
    const detail = `expected: ${writer.size}, found: ${reader.size}`
    return [difference('FIXED_SIZE_MISMATCH', `${path}/size`, detail)]
  }

  #compareField(field: AvroField, writer: RecordType, path: string): readonly Difference[] {
    this.#spend(PAIR_WORK + field.aliases.length)
    const [written, other] = [field.name, ...field.aliases].flatMap(
      (name) => writer.fields.get(name) ?? [],
    )
    if (other !== undefined) {
      this.ambiguity ??= difference('AMBIGUOUS_FIELD_ALIAS', path, field.name)
    }
    if (written !== undefined) return this.compare(field.type, written.type, `${path}/type`)
    if (field.defaultValue !== undefined) return []
    // Java compares an enum that has a default with the whole record, and reports TYPE_MISMATCH.
    if (field.type.type === 'enum' && field.type.defaultSymbol !== null) {
      return this.compare(field.type, writer, `${path}/type`)
    }
    return [difference('READER_FIELD_MISSING_DEFAULT_VALUE', path, field.name)]
  }

  #compareSymbols(reader: EnumType, writer: EnumType, path: string): readonly Difference[] {
    if (reader.defaultSymbol !== null) return []
    this.#spend(writer.symbols.length)
    const missing = writer.symbols.filter((symbol) => !reader.indexes.has(symbol))
    if (missing.length === 0) return []
    const detail = `[${missing.sort().join(', ')}]`
    this.#spend(detail.length)
    return [difference('MISSING_ENUM_SYMBOLS', path, detail)]
  }

  #spend(work: number): void {
    this.#work += work
    if (this.#work > MAX_WORK) {
      throw new InvalidSchemaError('The schemas are too complex to check for compatibility')
    }
  }
}

function hasSameName(reader: NamedType, writer: NamedType): boolean {
  return reader.name === writer.name || reader.aliases.has(writer.fullName)
}

function missingBranch(writer: AvroType, path: string): Difference {
  const detail = `reader union lacking writer type: ${writer.type.toUpperCase()}`
  return difference('MISSING_UNION_BRANCH', path, detail)
}

function difference(errorType: ErrorType, path: string, detail: string): Difference {
  return { errorType, path: path === '' ? '/' : path, detail: detail.slice(0, MAX_DETAIL_LENGTH) }
}
