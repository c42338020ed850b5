import { KafketteError } from '../../src/base/errors.ts'
import { nearestHint } from '../tool-errors.ts'
import { redactText } from '../../src/base/redaction.ts'

/** An option of a tool that Kafka implements with argparse4j. */
export interface ArgumentSpec {
  /** `--name` first, then the short form. */
  readonly names: readonly [string, ...string[]]
  readonly description: string
  /** Omitted for a flag that takes no value. */
  readonly type?: 'String' | 'Double' | keyof typeof RANGES
  /** Takes every value up to the next option. Read them from `ParsedArguments.repeated`. */
  readonly isVariadic?: boolean
  readonly isRequired?: boolean
  readonly choices?: readonly string[]
}

/** An option that takes a value. */
export function argument(
  name: string,
  type: ArgumentSpec['type'],
  description: string,
  {
    short,
    ...more
  }: Pick<ArgumentSpec, 'isRequired' | 'isVariadic' | 'choices'> & { short?: string } = {},
): ArgumentSpec {
  return { names: short === undefined ? [name] : [name, short], type, description, ...more }
}

export interface ArgumentGroup {
  readonly options: readonly ArgumentSpec[]
  /** Exactly one of these must be given. */
  readonly oneOf?: readonly ArgumentSpec[]
  /** Makes `oneOf` optional. */
  readonly isNoneAllowed?: boolean
}

export interface Subcommand extends ArgumentGroup {
  readonly name: string
  readonly description: string
}

export interface ArgumentTool extends ArgumentGroup {
  readonly name: string
  readonly about: string
  readonly subcommands: readonly Subcommand[]
}

export interface ParsedArguments {
  /** Empty if the tool has no subcommands. */
  readonly command: string
  /** Keyed by the long name without dashes. */
  readonly values: ReadonlyMap<string, string | true>
  /** Every value of an option that was given several times; `values` has the last. */
  readonly repeated: ReadonlyMap<string, readonly string[]>
}

/** An invalid command line. `usage` is printed before the message. */
export class ArgumentError extends KafketteError {
  readonly usage: string
  /** A spelling suggestion. */
  readonly hint: string | null

  constructor(message: string, usage: string, hint: string | null = null) {
    super('ARGUMENT', message)
    this.usage = usage
    this.hint = hint
  }
}

/** Thrown for `--help`. The message is the help text. */
export class HelpRequested extends KafketteError {}

/** The exclusive limit on the magnitude of each Java integer type. */
const RANGES = { Short: 0x8000, Integer: 0x8000_0000, Long: 2 ** 63 } as const

/** Parses options, any subcommand and its options. Throws `ArgumentError` or `HelpRequested`. */
export function parseArguments(tool: ArgumentTool, args: readonly string[]): ParsedArguments {
  const values = new ArgumentValues()
  const rest = [...args]
  const word = takeOptions(tool, usageOf(tool, null), () => toolHelp(tool), rest, values)
  if (tool.subcommands.length === 0) {
    if (word !== null) {
      throw new ArgumentError(`unrecognized arguments: '${redactText(word)}'`, usageOf(tool, null))
    }
    checkRequired(tool, usageOf(tool, null), values)
    return { command: '', values, repeated: values.repeated }
  }
  if (word === null) throw new ArgumentError('too few arguments', usageOf(tool, null))
  const command = tool.subcommands.find(({ name }) => name === word)
  if (command === undefined) {
    const choices = tool.subcommands.map(({ name }) => `'${name}'`).join(', ')
    const problem = `invalid choice: '${word}' (choose from ${choices})`
    const names = tool.subcommands.map(({ name }) => name)
    throw new ArgumentError(problem, usageOf(tool, null), nearestHint(word, names))
  }
  const usage = usageOf(tool, command)
  const extra = takeOptions(command, usage, () => commandHelp(tool, command), rest, values)
  if (extra !== null)
    throw new ArgumentError(`unrecognized arguments: '${redactText(extra)}'`, usage)
  checkRequired(command, usage, values)
  checkRequired(tool, usageOf(tool, null), values)
  return { command: command.name, values, repeated: values.repeated }
}

class ArgumentValues extends Map<string, string | true> {
  readonly repeated = new Map<string, readonly string[]>()

  override set(name: string, value: string | true): this {
    if (value !== true) this.repeated.set(name, [...(this.repeated.get(name) ?? []), value])
    return super.set(name, value)
  }
}

/** Consumes options from `rest` and returns the first positional argument, if any. */
function takeOptions(
  group: ArgumentGroup,
  usage: string,
  help: () => string,
  rest: string[],
  values: ArgumentValues,
): string | null {
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('-') || word === '-') return word
    if (word === '--help' || word === '-h') throw new HelpRequested('HELP', help())
    const at = word.startsWith('--') ? word.indexOf('=') : -1
    const name = at < 0 ? word : word.slice(0, at)
    const spec = findOption(group, name, usage)
    const value = valueOf(spec, at < 0 ? null : word.slice(at + 1), usage, rest)
    checkChoice(spec, String(value), usage)
    forbidOthers(group, spec, usage, values)
    values.set(keyOf(spec), value)
    if (spec.isVariadic !== true || at >= 0) continue
    while (isValue(rest[0])) values.set(keyOf(spec), valueOf(spec, null, usage, rest))
  }
  return null
}

function specsOf({ oneOf = [], options }: ArgumentGroup): readonly ArgumentSpec[] {
  return [...oneOf, ...options]
}

function findOption(group: ArgumentGroup, name: string, usage: string): ArgumentSpec {
  const specs = specsOf(group)
  const exact = specs.find(({ names }) => names.includes(name))
  if (exact !== undefined) return exact
  const near = specs.filter(({ names }) => name.startsWith('--') && names[0].startsWith(name))
  const [only, ...others] = near
  if (only === undefined) {
    const hint = nearestHint(
      name,
      specs.map(({ names }) => names[0]),
    )
    throw new ArgumentError(`unrecognized arguments: '${name}'`, usage, hint)
  }
  if (others.length === 0) return only
  const matches = near
    .map(({ names }) => names[0])
    .sort()
    .join(', ')
  throw new ArgumentError(`ambiguous option: ${name} could match ${matches}`, usage)
}

function valueOf(
  spec: ArgumentSpec,
  inlineValue: string | null,
  usage: string,
  rest: string[],
): string | true {
  if (spec.type === undefined) return true
  if (inlineValue === null && !isValue(rest[0])) {
    const expected = spec.isVariadic === true ? '1 argument(s)' : 'one argument'
    throw new ArgumentError(`argument ${shownNames(spec)}: expected ${expected}`, usage)
  }
  const value = inlineValue ?? rest.shift() ?? ''
  if (spec.type === 'String') return value
  const isNumber = /^[+-]?\d+$/.test(value)
  const isValid =
    spec.type === 'Double'
      ? /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i.test(value)
      : isNumber && Math.abs(Number(value)) < RANGES[spec.type]
  if (isValid) return value
  const isShort = isNumber && spec.type === 'Short'
  const why = isShort
    ? `Value out of range. Value:"${value}" Radix:10`
    : `For input string: "${value}"`
  const problem = `could not convert '${value}' to ${spec.type} (${why})`
  throw new ArgumentError(`argument ${shownNames(spec)}: ${problem}`, usage)
}

function checkChoice(spec: ArgumentSpec, value: string, usage: string): void {
  if (spec.choices?.includes(value) !== false) return
  const problem = `invalid choice: '${value}' (choose from {${spec.choices.join()}})`
  throw new ArgumentError(`argument ${shownNames(spec)}: ${problem}`, usage)
}

/** A negative integer is a value, although it starts with a dash. */
function isValue(word: string | undefined): boolean {
  return word !== undefined && (!word.startsWith('-') || /^-\d+$/.test(word))
}

function forbidOthers(
  group: ArgumentGroup,
  spec: ArgumentSpec,
  usage: string,
  values: ReadonlyMap<string, string | true>,
): void {
  if (group.oneOf?.includes(spec) !== true) return
  const other = group.oneOf.find((each) => each !== spec && values.has(keyOf(each)))
  if (other === undefined) return
  const problem = `not allowed with argument ${shownNames(other)}`
  throw new ArgumentError(`argument ${shownNames(spec)}: ${problem}`, usage)
}

function checkRequired(
  group: ArgumentGroup,
  usage: string,
  values: ReadonlyMap<string, string | true>,
): void {
  const missing = group.options.findLast(
    (spec) => spec.isRequired === true && !values.has(keyOf(spec)),
  )
  if (missing !== undefined) {
    throw new ArgumentError(`argument ${shownNames(missing)} is required`, usage)
  }
  const { oneOf = [], isNoneAllowed = false } = group
  const isChosen = oneOf.some((spec) => values.has(keyOf(spec)))
  if (isChosen || oneOf.length === 0 || isNoneAllowed) return
  const names = oneOf.map(shownNames).join(' ')
  throw new ArgumentError(`one of the arguments ${names} is required`, usage)
}

export function usageOf(tool: ArgumentTool, command: Subcommand | null): string {
  const words = ['usage: kafkette', tool.name]
  if (command !== null) words.push(...oneOfUsage(tool), command.name)
  const group = command ?? tool
  words.push('[-h]', ...group.options.map(optionUsage), ...oneOfUsage(group))
  if (command === null && tool.subcommands.length > 0) {
    words.push(`{${tool.subcommands.map(({ name }) => name).join(',')}}`, '...')
  }
  return words.join(' ')
}

function oneOfUsage({ oneOf = [] }: ArgumentGroup): readonly string[] {
  return oneOf.length === 0 ? [] : [`(${oneOf.map(bareUsage).join(' | ')})`]
}

function optionUsage(spec: ArgumentSpec): string {
  return spec.isRequired === true ? bareUsage(spec) : `[${bareUsage(spec)}]`
}

function bareUsage(spec: ArgumentSpec): string {
  return `${spec.names[0]}${placeholder(spec)}`
}

/** ` BOOTSTRAP_SERVER` for an option that takes a value. */
function placeholder(spec: ArgumentSpec): string {
  if (spec.type === undefined) return ''
  const name = keyOf(spec).replaceAll(/[-.]/g, '_').toUpperCase()
  return spec.isVariadic === true ? ` ${name} [...]` : ` ${name}`
}

/** The subcommands and all options, for shell completion. */
export function argumentWords(tool: ArgumentTool): readonly string[] {
  const groups: readonly ArgumentGroup[] = [tool, ...tool.subcommands]
  const options = groups.flatMap(specsOf)
  return [
    ...tool.subcommands.map(({ name }) => name),
    ...new Set(options.map(({ names }) => names[0])),
    '--help',
  ]
}

/** The output of `--help` without a subcommand. */
export function toolHelp(tool: ArgumentTool): string {
  const commands = tool.subcommands.map(({ name, description }) => row(name, description))
  const options = specsOf(tool).map(optionRow)
  return [
    usageOf(tool, null),
    '',
    tool.about,
    '',
    ...(commands.length === 0 ? [] : ['positional arguments:', ...commands, '']),
    'optional arguments:',
    row('-h, --help', 'show this help message and exit'),
    ...options,
  ].join('\n')
}

export function commandHelp(tool: ArgumentTool, command: Subcommand): string {
  return [
    usageOf(tool, command),
    '',
    'optional arguments:',
    row('-h, --help', 'show this help message and exit'),
    ...specsOf(command).map(optionRow),
  ].join('\n')
}

function optionRow(spec: ArgumentSpec): string {
  const names = spec.names.map((name) => `${name}${placeholder(spec)}`).join(', ')
  return row(names, spec.description)
}

function row(left: string, right: string): string {
  const column = 23
  if (left.length < column - 1) return `  ${left.padEnd(column)}${right}`
  return `  ${left}\n  ${' '.repeat(column)}${right}`
}

function shownNames({ names }: ArgumentSpec): string {
  return names.join('/')
}

function keyOf({ names }: ArgumentSpec): string {
  return names[0].slice(2)
}
