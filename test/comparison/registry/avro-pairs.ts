// Generates pairs of Avro schemas: a random schema, and a copy with a few mutations.
import type { SimRandom } from '../../../src/sim/sim-random.ts'

type Type = string | Type[] | Node

interface Node {
  [attribute: string]: unknown
  type: Type
  name?: string
  fields?: Node[]
  symbols?: string[]
  items?: Type
  values?: Type
}

/** A place in a schema that holds a type. */
interface Slot {
  readonly type: Type
  readonly set: (type: Type) => void
}

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const PROMOTED: Readonly<Record<string, readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  bytes: ['string'],
  string: ['bytes'],
}
const NAMESPACES = ['', 'shop', 'shop.v2', 'other']
const DEFAULTS: Readonly<Record<string, readonly unknown[]>> = {
  null: [null],
  boolean: [true],
  int: [0, -7],
  long: [1, '#9223372036854775807', '#-9007199254740993'],
  float: [1, 0.1, '#2.50', '1.5'],
  double: [3, '#1e10', '#1.0', 1e-5, '#-0.0'],
  bytes: ['', '\u00ff\u001f'],
  string: ['é "quoted"\n', ''],
  array: [[]],
  map: [{}],
}
const ANNOTATED: readonly Node[] = [
  { type: 'string' },
  { logicalType: 'uuid', type: 'string', 'avro.java.string': 'String' },
  { type: 'long', logicalType: 'timestamp-micros', doc: 'dropped' },
  { type: 'bytes', scale: 2, precision: 9, logicalType: 'decimal' },
  { type: 'int', custom: { z: [1, '#1.50', null], a: true } },
]

export class PairGenerator {
  readonly #random: SimRandom
  #names = 0
  /** The full names that a type may refer to, and whether each is still being defined. */
  #defined = new Map<string, boolean>()

  constructor(random: SimRandom) {
    this.#random = random
  }

  next(): readonly [reader: string, writer: string] {
    this.#names = 0
    this.#defined = new Map()
    const original = this.#random.chance(800) ? this.#record('', 0) : this.#type('', 0, false)
    const holder: Node = { type: structuredClone(original) }
    this.#defined.clear()
    for (let count = 1 + this.#random.below(3); count > 0; count -= 1) {
      this.#mutate(this.#pick(slotsOf(holder, 'type')))
    }
    const [before, after] = [print(original), print(holder.type)]
    return this.#random.chance(650) ? [after, before] : [before, after]
  }

  /** A record may refer to itself only if `isGuarded`: within a union, array or map. */
  #type(namespace: string, depth: number, isGuarded: boolean): Type {
    // Java cannot resolve an unfinished record without a namespace from within a namespace.
    const known = [...this.#defined].filter(
      ([name, isOpen]) => !isOpen || (isGuarded && (namespace === '' || name.includes('.'))),
    )
    if (known.length > 0 && this.#random.chance(isGuarded ? 250 : 100)) return this.#pick(known)[0]
    switch (this.#random.below(depth > 3 ? 5 : 10)) {
      case 0:
        return { ...this.#pick(ANNOTATED) }
      case 1:
        return this.#named('enum', namespace, () => ({
          symbols: ['A', 'B', 'C', 'D'].slice(0, 1 + this.#random.below(4)),
          ...(this.#random.chance(300) && { default: 'A' }),
        }))
      case 2:
        return this.#named('fixed', namespace, () => ({ size: 1 + this.#random.below(3) }))
      case 5:
        return { type: 'array', items: this.#type(namespace, depth + 1, true) }
      case 6:
        return { type: 'map', values: this.#type(namespace, depth + 1, true), note: 'map' }
      case 7:
        return this.#record(namespace, depth)
      case 8:
      case 9:
        return this.#union(namespace, depth)
      default:
        return this.#pick(PRIMITIVES)
    }
  }

  #union(namespace: string, depth: number): Type {
    const branches: Type[] = this.#random.chance(600) ? ['null'] : []
    for (let count = 1 + this.#random.below(3); count > 0; count -= 1) {
      const defined = new Map(this.#defined)
      const branch = this.#type(namespace, depth + 1, true)
      const isDuplicate = branches.some((each) => kindOf(each) === kindOf(branch))
      if (Array.isArray(branch) || isDuplicate) this.#defined = defined
      else branches.push(branch)
    }
    return branches
  }

  #record(enclosing: string, depth: number): Node {
    return this.#named('record', enclosing, (namespace) => ({
      fields: Array.from({ length: 1 + this.#random.below(4) }, () =>
        this.#field(this.#type(namespace, depth + 1, false)),
      ),
    }))
  }

  #field(type: Type): Node {
    const defaults = DEFAULTS[kindOf(Array.isArray(type) ? (type.at(0) ?? '') : type)]
    return {
      ...(this.#random.chance(100) && { tag: 1, order: this.#pick(['descending', 'IGNORE']) }),
      ...(defaults !== undefined && this.#random.chance(500) && { default: this.#pick(defaults) }),
      ...(this.#random.chance(100) && { doc: 'A field' }),
      name: `f${this.#names++}`,
      type,
    }
  }

  #named(type: string, enclosing: string, describe: (namespace: string) => object): Node {
    const namespace = this.#random.chance(300) ? this.#pick(NAMESPACES) : enclosing
    const name = `T${this.#names++}`
    const fullName = namespace === '' ? name : `${namespace}.${name}`
    this.#defined.set(fullName, true)
    const body = describe(namespace)
    this.#defined.set(fullName, false)
    const naming =
      namespace !== '' && this.#random.chance(300)
        ? { name: fullName }
        : { name, ...(namespace !== enclosing && { namespace }) }
    return {
      ...(this.#random.chance(150) && { owner: 'x', doc: 'A type' }),
      ...body,
      ...naming,
      type,
    }
  }

  #mutate({ type, set }: Slot): void {
    if (this.#random.chance(80)) return set(this.#type('', 3, false))
    if (Array.isArray(type)) return set(this.#mutateUnion(type))
    if (this.#random.chance(120)) return set(this.#random.chance(500) ? ['null', type] : [type])
    if (typeof type === 'string') return set(this.#pick(PROMOTED[type] ?? [type]))
    if (type.name !== undefined && this.#random.chance(250)) return this.#rename(type)
    if (type.fields !== undefined) return this.#mutateFields(type.fields)
    if (type.type === 'fixed') type.size = 1 + this.#random.below(3)
    if (type.symbols === undefined) return
    if (this.#random.chance(400)) type.default = 'A'
    type.symbols = this.#random.chance(500) ? [...type.symbols, `S${this.#names++}`] : ['A']
  }

  #mutateUnion(branches: Type[]): Type {
    const choice = this.#random.below(4)
    if (choice === 0) return branches.at(-1) ?? 'null'
    if (choice === 1) return branches.slice(1)
    return choice === 2 ? branches.toReversed() : [...branches, this.#pick(PRIMITIVES)]
  }

  #rename(type: Node): void {
    const old = type.name ?? ''
    if (this.#random.chance(300)) type.namespace = this.#pick(NAMESPACES)
    else type.name = `${old}New`
    if (this.#random.chance(600)) type.aliases = [old, `other.${old}`, 'Unused']
  }

  #mutateFields(fields: Node[]): void {
    const index = this.#random.below(fields.length + 1)
    const field = fields[index]
    const choice = this.#random.below(5)
    if (field === undefined || choice === 0) fields.push(this.#field(this.#type('', 3, false)))
    else if (choice === 1) fields.splice(index, 1)
    else if (choice === 2) delete field.default
    else {
      if (choice === 3) field.aliases = [field.name, this.#pick(fields).name]
      field.name = `f${this.#names++}`
    }
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)]!
  }
}

function slotsOf(holder: Node | Type[], key: string | number): Slot[] {
  const type = Reflect.get(holder, key) as Type | undefined
  if (type === undefined) return []
  const slot: Slot = { type, set: (next) => Reflect.set(holder, key, next) }
  if (typeof type === 'string') return [slot]
  if (Array.isArray(type)) return [slot, ...type.flatMap((_, index) => slotsOf(type, index))]
  const fields = (type.fields ?? []).flatMap((field) => slotsOf(field, 'type'))
  return [slot, ...fields, ...slotsOf(type, 'items'), ...slotsOf(type, 'values')]
}

function kindOf(type: Type): string {
  if (typeof type === 'string') return type.split('.').at(-1)!
  return Array.isArray(type) ? 'union' : kindOf(type.name ?? type.type)
}

/** A string that starts with # is a number to print as written. */
function print(type: Type): string {
  return JSON.stringify(type, null, 1).replace(/"#([^"]+)"/g, '$1')
}
