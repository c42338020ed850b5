import {
  decimalOf,
  printJson,
  signExtend,
  type ArrayType,
  type AvroType,
  type BinaryWriter,
  type FixedType,
  type MapType,
  type PrimitiveType,
  type RecordType,
  type UnionType,
} from '../../platform/registry/formats/avro/index.ts'
import { MAX_VALUE_DEPTH } from '../../platform/registry/formats/schema-format.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { logicalNameOf } from '../converters/avro/conventions.ts'
import { ARG_PROPERTIES, ArgProperties, DEFAULT_SPREAD, type Bounds } from './arg-properties.ts'
import type { RandomInt } from './datagen-records.ts'
import { OptionLists } from './option-lists.ts'
import {
  decimalRange,
  floatIteration,
  floatRange,
  integerIteration,
  integerRange,
} from './random-numbers.ts'
import { compileRegex, type StringGenerator } from './regex-strings.ts'

/** How many times a recursive record may enclose itself, counting the outermost. */
const MAX_RECURSION = 3
const MAX_TYPES = 20_000
const MAX_RECORD_COST = 10_000_000
const NUMBER_COST = 8
const DEFAULT_LENGTH: Bounds = { min: 8, max: 15 }
const UUID = '[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}'

export interface GeneratorContext {
  readonly writer: BinaryWriter
  readonly random: RandomInt
  /** Returns how many values an `iteration` has generated before, and counts another. */
  readonly advance: (iteration: number) => number
}

export interface ValueGenerator {
  /** The approximate size of the largest value, in bytes. */
  readonly cost: number
  /** Writes a random value in Avro's binary encoding. */
  readonly write: (context: GeneratorContext) => void
}

/** An error whose message already names the field. */
class FieldError extends ConfigError {}

/** Compiles an Avro type and its `arg.properties`, as defined by avro-random-generator. */
export class GeneratorCompiler {
  /** The properties that have no effect, as in Confluent's generator. */
  readonly warnings = new Set<string>()
  /** The number of `iteration` properties. */
  iterations = 0
  readonly #options = new OptionLists()
  /** All uses of a type share its options and its iteration. */
  readonly #leaves = new Map<AvroType, ValueGenerator>()
  readonly #keys = new Map<MapType, ValueGenerator>()
  readonly #enclosing: AvroType[] = []
  #types = 0

  /** Returns null if every value would recurse too deeply. Throws `ConfigError`. */
  compile(type: AvroType, path: string): ValueGenerator | null {
    this.#types += 1
    if (this.#types > MAX_TYPES || this.#enclosing.length > MAX_VALUE_DEPTH) {
      throw new FieldError(
        `The schema expands to more than ${MAX_TYPES} types or ${MAX_VALUE_DEPTH} levels`,
      )
    }
    try {
      const generator = this.#leaves.get(type) ?? this.#compileUncached(type, path)
      if (generator === null || generator.cost <= MAX_RECORD_COST) return generator
      throw new ConfigError(`a value could exceed ${MAX_RECORD_COST} bytes; set a smaller length`)
    } catch (error) {
      if (!(error instanceof ConfigError) || error instanceof FieldError) throw error
      throw new FieldError(`Cannot generate ${path}: ${error.message}`, { kind: error.kind })
    }
  }

  #compileUncached(type: AvroType, path: string): ValueGenerator | null {
    const args = new ArgProperties(type.properties.get(ARG_PROPERTIES))
    let generator = this.#leaf(type, args, path)
    if (generator !== null) this.#leaves.set(type, generator)
    else {
      if (this.#enclosing.filter((each) => each === type).length === MAX_RECURSION) return null
      this.#enclosing.push(type)
      if (type.type === 'record') generator = this.#record(type, path)
      if (type.type === 'union') generator = this.#union(type, path)
      if (type.type === 'array' || type.type === 'map') generator = this.#list(type, args, path)
      this.#enclosing.pop()
    }
    for (const key of args.unreadKeys()) this.#warn(path, `${key} has no effect here`)
    return generator
  }

  /** Returns null if the value consists of other generated values. */
  #leaf(type: AvroType, args: ArgProperties, path: string): ValueGenerator | null {
    if (args.has('options')) {
      const options = this.#options.read(type, args, (message) => this.#warn(path, message))
      return choose(options, (option) => ({
        cost: option.length,
        write: ({ writer }) => writer.fixed(option),
      }))
    }
    return args.has('iteration') ? this.#iteration(type, args) : randomScalar(type, args)
  }

  #iteration(type: AvroType, args: ArgProperties): ValueGenerator {
    args.checkExclusive('iteration')
    const id = this.iterations++
    const iteration = args.object('iteration')
    const kind = type.type
    if (kind === 'boolean') {
      const start = iteration.get('start')
      if (typeof start !== 'boolean') throw iteration.invalid('start', 'true or false')
      const extra = ['restart', 'step'].find((key) => iteration.has(key))
      if (extra !== undefined) throw iteration.invalid(extra, 'absent for a boolean')
      return number(({ writer, advance }) => writer.boolean(start === (advance(id) % 2 === 0)))
    }
    if (kind === 'float' || kind === 'double') {
      const valueAt = floatIteration(type, iteration)
      return number(({ writer, advance }) => writer[kind](valueAt(advance(id))))
    }
    if (kind !== 'int' && kind !== 'long' && kind !== 'string') {
      throw new ConfigError(`iteration needs a number, boolean or string, found ${kind}`)
    }
    const valueAt = integerIteration(type, iteration)
    if (kind !== 'string') return number(({ writer, advance }) => writer.long(valueAt(advance(id))))
    return affixed(args, NUMBER_COST, ({ advance }) => String(valueAt(advance(id))))
  }

  #record(type: RecordType, path: string): ValueGenerator | null {
    const fields: ValueGenerator[] = []
    for (const field of type.fields.values()) {
      const fieldPath = `${path}.${field.name}`
      if (field.properties.has(ARG_PROPERTIES)) {
        this.#warn(fieldPath, `${ARG_PROPERTIES} has no effect on a field; move it into the type`)
      }
      const generator = this.compile(field.type, fieldPath)
      if (generator === null) return null
      fields.push(generator)
    }
    return {
      cost: fields.reduce((total, { cost }) => total + cost, 1),
      write: (context) => fields.forEach(({ write }) => write(context)),
    }
  }

  #union({ branches }: UnionType, path: string): ValueGenerator | null {
    const possible = branches.flatMap((branch, index) => {
      const generator = this.compile(branch, path)
      return generator === null ? [] : [{ index, ...generator }]
    })
    if (possible.length === 0) return null
    return choose(possible, ({ index, cost, write }) => ({
      cost: 1 + cost,
      write: (context) => {
        context.writer.long(index)
        write(context)
      },
    }))
  }

  #list(type: ArrayType | MapType, args: ArgProperties, path: string): ValueGenerator | null {
    const length = args.length()
    const { min, max } = closed(length)
    const key = type.type === 'map' ? this.#mapKey(type, args, path) : null
    const item = this.compile(type.type === 'map' ? type.values : type.items, `${path}[]`)
    if (item === null) {
      return length !== null && min > 0 ? null : number(({ writer }) => writer.long(0))
    }
    const write: ValueGenerator['write'] = (context) => {
      const count = min + context.random(max - min + 1)
      context.writer.block(count)
      for (let index = 0; index < count; index += 1) {
        key?.write(context)
        item.write(context)
      }
      context.writer.long(0)
    }
    return { cost: 1 + max * (1 + item.cost + (key?.cost ?? 0)), write }
  }

  #mapKey(type: MapType, args: ArgProperties, path: string): ValueGenerator | null {
    const properties = new Map([[ARG_PROPERTIES, args.get('keys') ?? { length: 1 }]])
    const key =
      this.#keys.get(type) ?? this.compile({ type: 'string', properties }, `${path} (keys)`)
    if (key !== null) this.#keys.set(type, key)
    return key
  }

  #warn(path: string, message: string): void {
    this.warnings.add(`${path}: ${message}`)
  }
}

function randomScalar(type: AvroType, args: ArgProperties): ValueGenerator | null {
  switch (type.type) {
    case 'null':
      return { cost: 1, write: () => undefined }
    case 'boolean': {
      const odds = args.number('odds', 0, 1) ?? 0.5
      return number(({ writer, random }) => writer.boolean(random(2 ** 32) < odds * 2 ** 32))
    }
    case 'int':
    case 'long': {
      const draw = integerRange(type, args)
      return number(({ writer, random }) => writer.long(draw(random)))
    }
    case 'float':
    case 'double': {
      const [kind, draw] = [type.type, floatRange(type, args)]
      return number(({ writer, random }) => writer[kind](draw(random)))
    }
    case 'string': {
      const { cost, generate } = randomString(type, args)
      return affixed(args, cost, ({ random }) => generate(random))
    }
    case 'enum':
      if (type.symbols.length === 0)
        throw new ConfigError(`The enum ${type.fullName} has no symbols`)
      return number(({ writer, random }) => writer.long(random(type.symbols.length)))
    case 'bytes':
    case 'fixed':
      return randomBytes(type, args)
    default:
      return null
  }
}

function randomString(type: AvroType, args: ArgProperties): StringGenerator {
  const [regex, length] = [args.string('regex'), args.length()]
  if (regex !== undefined) return compileRegex(regex, length)
  if (length === null && logicalNameOf(type) === 'uuid') return compileRegex(UUID, null)
  return compileRegex('[A-Za-z0-9]*', closed(length))
}

function randomBytes(type: PrimitiveType | FixedType, args: ArgProperties): ValueGenerator {
  const size = type.type === 'fixed' ? type.size : null
  const method = size === null ? 'bytes' : 'fixed'
  const decimal = decimalOf(type)
  if (decimal !== null) {
    const draw = decimalRange(decimal, args)
    const write: ValueGenerator['write'] = ({ writer, random }) =>
      writer[method](size === null ? draw(random) : signExtend(draw(random), size))
    return { cost: size ?? decimal.precision, write }
  }
  if (logicalNameOf(type) === 'decimal') {
    const precision = printJson(type.properties.get('precision') ?? null)
    throw new ConfigError(`the decimal's precision ${precision} does not fit its scale or size`)
  }
  const { min, max } = size === null ? closed(args.length()) : { min: size, max: size }
  const write: ValueGenerator['write'] = ({ writer, random }) =>
    writer[method](new Uint8Array(min + random(max - min + 1)).map(() => random(256)))
  return { cost: max, write }
}

function affixed(
  args: ArgProperties,
  cost: number,
  generate: (context: GeneratorContext) => string,
): ValueGenerator {
  const [prefix = '', suffix = ''] = [args.string('prefix'), args.string('suffix')]
  return {
    cost: prefix.length + cost + suffix.length,
    write: (context) => context.writer.string(prefix + generate(context) + suffix),
  }
}

function choose<Choice>(
  choices: readonly Choice[],
  toGenerator: (choice: Choice) => ValueGenerator,
): ValueGenerator {
  const generators = choices.map(toGenerator)
  return {
    cost: generators.reduce((most, { cost }) => Math.max(most, cost), 1),
    write: (context) => generators[context.random(generators.length)]?.write(context),
  }
}

function number(write: ValueGenerator['write']): ValueGenerator {
  return { cost: NUMBER_COST, write }
}

function closed(length: Bounds | null): Bounds {
  const { min, max } = length ?? DEFAULT_LENGTH
  return { min, max: max === Infinity ? min + DEFAULT_SPREAD : max }
}
