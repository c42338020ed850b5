// Prints .proto text in the layout of Confluent's registry. Messages keep their order, because
// message indexes refer to it. protobufjs has no printer.
import { isEdition } from './features.ts'
import { quote } from './literals.ts'
import {
  defaultJsonName,
  findOption,
  isIdentifier,
  mapFieldsOf,
  MAX_ENUM_NUMBER,
  MAX_FIELD_NUMBER,
  messageOf,
  visibleFiles,
  type ProtoContainer,
  type Enum,
  type Extend,
  type ProtoField,
  type ProtoMessage,
  type MethodType,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserved,
  type ProtoService,
} from './model.ts'
import { compareText, OptionCodec, type OptionKind } from './option-codec.ts'
import { parseDefault, toLiteral } from './scalars.ts'

export function printProto(file: ProtoFile): string {
  return new ProtoPrinter(null).printFile(file)
}

/** Also qualifies type names, restores map fields, and sorts everything except types. */
export function printNormalizedProto(file: ProtoFile): string {
  return new ProtoPrinter(new OptionCodec(visibleFiles(file))).printFile(file)
}

class ProtoPrinter {
  /** Null unless the text is normalized. */
  readonly #codec: OptionCodec | null
  readonly #isNormalized: boolean
  #scope = ''
  #isEdition = false

  constructor(codec: OptionCodec | null) {
    this.#codec = codec
    this.#isNormalized = codec !== null
  }

  printFile(file: ProtoFile): string {
    this.#scope = file.fullName
    this.#isEdition = isEdition(file)
    const hasSyntax = file.syntax !== null && !(this.#isNormalized && file.syntax === 'proto2')
    const imports = [null, 'public', 'option'].flatMap((modifier) => {
      const paths = file.imports
        .filter((item) => item.modifier === modifier)
        .map(({ path }) => path)
      return this.#sort([...new Set(paths)], compareText).map(
        (path) => `import ${prefix(modifier)}${quote(path)};\n`,
      )
    })
    return (
      (hasSyntax ? `${this.#isEdition ? 'edition' : 'syntax'} = "${file.syntax}";\n` : '') +
      (file.fullName === '' ? '' : `package ${file.fullName};\n`) +
      section(imports) +
      section(this.#printOptions('File', file.options, '')) +
      section(this.#printTypes(file, '')) +
      section(this.#printExtends(file.extends, '')) +
      section(file.services.map((service) => this.#printService(service)))
    )
  }

  #sort<Item>(items: readonly Item[], compare: (a: Item, b: Item) => number): readonly Item[] {
    return this.#isNormalized ? items.toSorted(compare) : items
  }

  #printTypes({ messages, enums }: ProtoContainer, indent: string): string[] {
    return [
      ...messages
        .filter(
          ({ mapEntry }) => mapEntry === null || (mapEntry === 'explicit' && !this.#isNormalized),
        )
        .filter(({ isGroup }) => !isGroup)
        .map((message) =>
          this.#printMessage(
            `${prefix(message.visibility)}message ${message.name}`,
            message,
            indent,
          ),
        ),
      ...enums.map((type) => this.#printEnum(type, indent)),
    ]
  }

  #printMessage(heading: string, message: ProtoMessage, indent: string): string {
    const outerScope = this.#scope
    this.#scope = message.fullName
    const inner = `${indent}  `
    const lowest = (fields: readonly ProtoField[]): number =>
      fields.reduce((min, { number }) => Math.min(min, number), Infinity)
    const oneofs = this.#sort(message.oneofs, (a, b) => lowest(a.fields) - lowest(b.fields))
    const fields = message.fields.filter(({ oneof }) => oneof === null)
    const body = [
      this.#printReserved(message.reserved, MAX_FIELD_NUMBER, inner),
      this.#printOptions('Message', message.options, inner),
      this.#printFields(
        fields.filter(({ isGroup }) => !isGroup),
        inner,
      ),
      oneofs.map(({ name, options, fields: members }) =>
        block(`oneof ${name}`, inner, [
          this.#printOptions('Oneof', options, `${inner}  `),
          ...[false, true].map((isGroup) =>
            this.#printFields(
              members.filter((it) => it.isGroup === isGroup),
              `${inner}  `,
            ),
          ),
        ]),
      ),
      this.#printFields(
        fields.filter(({ isGroup }) => isGroup),
        inner,
      ),
      this.#printExtensionRanges(message, inner),
      this.#printExtends(message.extends, inner),
      this.#printTypes(message, inner),
    ]
    this.#scope = outerScope
    return block(heading, indent, body)
  }

  #printFields(fields: readonly ProtoField[], indent: string): string[] {
    return this.#sort(fields, (a, b) => a.number - b.number).map((field) => {
      const options = printTrailing(this.#fieldOptions(field), indent)
      const group = field.isGroup ? messageOf(field) : null
      if (group !== null) {
        const heading = `${prefix(field.label)}group ${group.name} = ${field.number}${options}`
        return this.#printMessage(heading, group, indent)
      }
      return `${indent}${this.#printLabelAndType(field)} ${field.name} = ${field.number}${options};\n`
    })
  }

  #printLabelAndType(field: ProtoField): string {
    const typeOf = ({ type, typeName }: ProtoField): string =>
      this.#isNormalized && typeof type === 'object' ? `.${type.fullName}` : typeName
    const map = mapFieldsOf(field)
    if (map !== null && (this.#isNormalized || messageOf(field)?.mapEntry === 'implicit')) {
      return `map<${typeOf(map[0])}, ${typeOf(map[1])}>`
    }
    return (
      prefix(this.#isEdition && field.label !== 'repeated' ? null : field.label) + typeOf(field)
    )
  }

  #fieldOptions({ name, jsonName, type, options }: ProtoField): readonly Option[] {
    const special = ['default', 'json_name']
    const ordinary = options.filter((option) => !special.includes(option.name))
    if (!this.#isNormalized) {
      return [
        ...ordinary,
        ...special.flatMap((key) => options.filter((option) => option.name === key)),
      ]
    }
    const literal = findOption(options, 'default')
    const value = literal === null ? null : parseDefault(type, literal)
    if (value !== null) ordinary.push({ name: 'default', value: toLiteral(type, value) })
    if (jsonName !== defaultJsonName(name)) {
      ordinary.push({ name: 'json_name', value: toLiteral('string', jsonName) })
    }
    return this.#normalize('Field', ordinary)
  }

  #printEnum(type: Enum, indent: string): string {
    const inner = `${indent}  `
    // The first value is the default, and the first name of a number is the one that is decoded.
    const [first] = type.values
    const values = this.#sort(
      type.values,
      (a, b) => Number(b === first) - Number(a === first) || a.number - b.number,
    ).map(({ name, number, options }) => {
      const trailing = printTrailing(this.#normalize('EnumValue', options), inner)
      return `${inner}${name} = ${number}${trailing};\n`
    })
    const reserved = this.#printReserved(type.reserved, MAX_ENUM_NUMBER, inner)
    const options = this.#printOptions('Enum', type.options, inner)
    return block(`${prefix(type.visibility)}enum ${type.name}`, indent, [
      [...reserved, ...options, ...values],
    ])
  }

  #printReserved(statements: readonly Reserved[], max: number, indent: string): string[] {
    const startOf = (item: Range | string): number => (typeof item === 'string' ? 2 ** 32 : item[0])
    const separate = (): Reserved[] =>
      statements
        .flat()
        .sort((a, b) => startOf(a) - startOf(b) || compareText(String(a), String(b)))
        .map((item) => [item])
    return (this.#isNormalized ? separate() : statements).map(
      (items) => `${indent}reserved ${printRanges(items, max, this.#isEdition)};\n`,
    )
  }

  #printExtensionRanges({ extensionRanges }: ProtoMessage, indent: string): string[] {
    const statements = extensionRanges.flatMap(({ ranges, options }) => {
      const trailing = printTrailing(this.#normalize('ExtensionRange', options), indent)
      const groups = this.#isNormalized ? ranges.map((range) => [range]) : [ranges]
      return groups.map((group) => ({
        start: group[0]?.[0] ?? 0,
        text: `${indent}extensions ${printRanges(group, MAX_FIELD_NUMBER)}${trailing};\n`,
      }))
    })
    return this.#sort(statements, (a, b) => a.start - b.start).map(({ text }) => text)
  }

  #printExtends(declared: readonly Extend[], indent: string): string[] {
    const groups = Map.groupBy(declared, (extend) =>
      this.#isNormalized ? extend.extendee : extend,
    )
    return [...groups.values()].map((group) => {
      const { extendee, typeName } = group[0] as Extend
      const fields = this.#printFields(
        group.flatMap((extend) => extend.fields),
        `${indent}  `,
      )
      return block(`extend ${this.#isNormalized ? `.${extendee?.fullName}` : typeName}`, indent, [
        fields,
      ])
    })
  }

  #printService({ name, options, methods }: ProtoService): string {
    const typeOf = ({ isStream, typeName, fullName }: MethodType): string =>
      `(${isStream ? 'stream ' : ''}${this.#isNormalized ? `.${fullName}` : typeName})`
    return block(`service ${name}`, '', [
      this.#printOptions('Service', options, '  '),
      methods.map((method) => {
        const lines = this.#printOptions('Method', method.options, '    ')
        const body = lines.length === 0 ? '' : ` {\n${lines.join('')}  }`
        return `  rpc ${method.name} ${typeOf(method.request)} returns ${typeOf(method.response)}${body};\n`
      }),
    ])
  }

  #printOptions(kind: OptionKind, options: readonly Option[], indent: string): string[] {
    return this.#normalize(kind, options).map(
      ({ name, value }) => `${indent}option ${name} = ${printValue(value, indent)};\n`,
    )
  }

  /** Options that have the same binary encoding get the same text. */
  #normalize(kind: OptionKind, options: readonly Option[]): readonly Option[] {
    if (this.#codec === null || options.length === 0) return options
    const { bytes, unknown } = this.#codec.encode(kind, options, this.#scope)
    return [...this.#codec.decode(kind, bytes), ...unknown].sort((a, b) =>
      compareText(a.name, b.name),
    )
  }
}

function prefix(keyword: string | null): string {
  return keyword === null ? '' : `${keyword} `
}

function section(lines: readonly string[]): string {
  return lines.length === 0 ? '' : `\n${lines.join('')}`
}

function block(heading: string, indent: string, sections: readonly (readonly string[])[]): string {
  // Confluent's printer indents the blank lines between sections too.
  const parts = sections.filter((lines) => lines.length > 0).map((lines) => lines.join(''))
  const body = parts.length === 0 ? '' : `\n${parts.join(`${indent}\n`)}${indent}`
  return `${indent}${heading} {${body}}\n`
}

function printRanges(items: Reserved, max: number, hasBareNames = false): string {
  const texts = items.map((item) => {
    if (typeof item === 'string') return hasBareNames && isIdentifier(item) ? item : quote(item)
    const [start, end] = item
    return start === end ? String(start) : `${start} to ${end === max ? 'max' : end}`
  })
  return texts.join(', ')
}

function printTrailing(options: readonly Option[], indent: string): string {
  const print = ({ name, value }: Option, at: string): string =>
    `${name} = ${printValue(value, at)}`
  const [first] = options
  if (first === undefined) return ''
  if (options.length === 1) return ` [${print(first, indent)}]`
  return ` [${printLines(options, indent, print)}]`
}

function printValue(value: OptionValue, indent: string): string {
  if (value.kind === 'word') return value.text
  if (value.kind === 'string') return quote(value.bytes)
  if (value.kind === 'list') return `[${printLines(value.items, indent, printValue)}]`
  // protobufjs 7 cannot parse a list of messages. Repeating the name means the same.
  const members = value.members.flatMap((member) =>
    member.value.kind === 'list' && member.value.items.some(({ kind }) => kind === 'message')
      ? member.value.items.map((item) => ({ name: member.name, value: item }))
      : [member],
  )
  return `{${printLines(members, indent, (member, at) => `${member.name}: ${printValue(member.value, at)}`)}}`
}

function printLines<Item>(
  items: readonly Item[],
  indent: string,
  print: (item: Item, indent: string) => string,
): string {
  const inner = `${indent}  `
  return `${items.map((item) => `\n${inner}${print(item, inner)}`).join(',')}\n${indent}`
}
