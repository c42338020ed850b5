import { isJsonArray, isJsonObject, type Json } from '../../../../src/base/exact-json.ts'
import { isInt64 } from '../../../../src/base/int64.ts'
import { InvalidSchemaError, MAX_VALUE_DEPTH } from '../schema-format.ts'
import type { AvroType, BranchType, RecordType, UnionType } from './avro-type.ts'
import { floatingValue } from './java-json.ts'

const MAX_STEPS = 1_000_000

/** Java's `Schema.isValidDefault`, with limits. The methods throw `InvalidSchemaError`. */
export class DefaultChecker {
  #steps = 0

  checkFields(record: RecordType): void {
    for (const { name, type, defaultValue } of record.fields.values()) {
      if (defaultValue === undefined || this.#fits(type, defaultValue, 0)) continue
      const expected = type.type === 'union' ? 'any type in its union' : `the type ${type.type}`
      throw new InvalidSchemaError(
        `Invalid default for field ${name} of ${record.fullName}: it does not match ${expected}`,
      )
    }
  }

  /** Since Avro 1.12, a union's default may match any branch, and not only the first. */
  findBranch(union: UnionType, json: Json, depth: number): BranchType | undefined {
    return union.branches.find((branch) => this.#fits(branch, json, depth))
  }

  #fits(type: AvroType, json: Json | undefined, depth: number): boolean {
    this.#steps += 1
    if (this.#steps > MAX_STEPS || depth > MAX_VALUE_DEPTH) {
      throw new InvalidSchemaError('The defaults are cyclic, or too complex to validate')
    }
    if (json === undefined) return false
    switch (type.type) {
      case 'null':
        return json === null
      case 'boolean':
        return typeof json === 'boolean'
      case 'int':
        return typeof json === 'number' && (json | 0) === json
      case 'long':
        return typeof json === 'bigint' ? isInt64(json) : typeof json === 'number'
      case 'float':
      case 'double':
        return floatingValue(json) !== null
      case 'array':
        return isJsonArray(json) && json.every((item) => this.#fits(type.items, item, depth + 1))
      case 'map':
        return (
          isJsonObject(json) &&
          Object.values(json).every((item) => this.#fits(type.values, item, depth + 1))
        )
      case 'union':
        return this.findBranch(type, json, depth) !== undefined
      case 'record':
        return isJsonObject(json) && this.#fitsRecord(type, json, depth + 1)
      default:
        // Java checks neither the symbol of an enum nor the size of a fixed.
        return typeof json === 'string'
    }
  }

  #fitsRecord(record: RecordType, json: Readonly<Record<string, Json>>, depth: number): boolean {
    for (const { name, type, defaultValue } of record.fields.values()) {
      const value = Object.hasOwn(json, name) ? json[name] : defaultValue
      if (!this.#fits(type, value, depth)) return false
    }
    return true
  }
}
