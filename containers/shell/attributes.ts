// The attributes of `declare -i`, `-l`, `-r` and `-u`. The interpreter's `local` ignores them, and
// its `declare` sets them for all scopes. So each is kept in a variable with the same scope.
import { isUtf8 } from 'node:buffer'
import { UnsupportedCall } from '../model/program.ts'
import { attributesOf, evaluate, keysOf, markerOf } from './arithmetic.ts'
import {
  assign,
  computedPart,
  expand,
  stoppingPart,
  type Computation,
  type Stop,
} from './computed-word.ts'
import {
  differs,
  findNodes,
  group,
  list,
  literalOf,
  pipeline,
  orEmpty,
  parameter,
  simpleCommand,
  statement,
  tested,
  textOf,
  word,
  type Command,
  type Node,
  type NodeOf,
  type Word,
} from './syntax-tree.ts'

type SimpleCommand = NodeOf<'SimpleCommand'>

const LETTERS = ['i', 'l', 'r', 'u']
const DECLARATION = /^(local|declare|typeset)$/

export class Attributes {
  /** The variables that may have an attribute. */
  readonly #names = new Set<string>()

  addScript(tree: unknown): void {
    for (const command of findNodes(tree, 'SimpleCommand')) {
      const isDeclaration = DECLARATION.test(literalOf(command.name) ?? '')
      if (!isDeclaration || !/[ilru]/.test(optionsOf(command, '-'))) continue
      for (const name of namesOf(command)) this.#names.add(name)
    }
  }

  correct(node: Node, stop: Stop): Node {
    if (node.type === 'For' && this.#names.has(node.variable))
      return { ...node, body: [tested(convert([node.variable], stop)), ...node.body] }
    if (node.type !== 'SimpleCommand') return node

    const keyword = literalOf(node.name) ?? ''
    const names = namesOf(node).filter((name) => this.#names.has(name))
    if (/^(read|mapfile|readarray)$/.test(keyword)) {
      const targets = [...namesOf(node), keyword === 'read' ? 'REPLY' : 'MAPFILE']
      // A descriptor other than the standard input already has text.
      const hasText =
        optionsOf(node, '-').includes('u') ||
        node.redirections.some((each) => each.operator === '<&')
      const hasCount = keyword === 'read' && /[nN]/.test(optionsOf(node, '-'))
      const decoder = hasCount ? rejectMultibyte : decode
      return {
        ...group(),
        body: [list(';', node, convert(targets, stop, hasText ? keep : decoder))],
      }
    }

    // The interpreter's `local` ignores these options too.
    if (keyword === 'local' && /[Ax]/.test(optionsOf(node, '-'))) node.name = word('declare')
    if (node.name === null) return this.#assign(node, stop)
    if (names.length === 0) return node

    const [, target = ''] = /^printf -v (\w+) /.exec(textOf(node.args)) ?? []
    if (names.includes(target)) return group(node, convert([target], stop))
    if (keyword === 'unset') return unset(node, names, stop)
    if (/^(export|readonly)$/.test(keyword) || DECLARATION.test(keyword))
      return declare(node, names, stop)
    return node
  }

  #assign(node: SimpleCommand, stop: Stop): Command {
    const arrays: string[] = []
    for (const each of node.assignments) {
      const [name = ''] = each.name.split('[')
      if (!this.#names.has(name)) continue
      if (each.array !== null) {
        arrays.push(name)
        continue
      }

      const { name: target, append } = each
      const value = each.value ?? word()
      const compute = function* (): Computation<string> {
        const text = yield* expand(...value.parts)
        const old = append ? yield* expand(orEmpty(target)) : ''
        return yield* apply(name, yield* lettersOf(name), text, old)
      }
      Object.assign(each, { append: false, value: word(computedPart(compute, stop, value)) })
    }
    return arrays.length > 0 ? group(node, convert(arrays, stop)) : node
  }
}

/** The letters of the options that start with `sign`. */
function optionsOf({ args }: SimpleCommand, sign: string): string {
  return args
    .map((arg) => literalOf(arg) ?? '')
    .filter((text) => text.startsWith(sign))
    .join('')
}

function namesOf({ args }: SimpleCommand): string[] {
  return args.flatMap((arg) => /^[a-z_]\w*(?=\+?=| $)/i.exec(textOf(arg)) ?? [])
}

function declare(node: SimpleCommand, names: readonly string[], stop: Stop): Command {
  const added = optionsOf(node, '-')
  const removed = optionsOf(node, '+')
  const isScoped = DECLARATION.test(literalOf(node.name) ?? '') && !added.includes('g')
  if (added.includes('p') && node.redirections.length === 0)
    node.args.push(word(stoppingPart('declare -p does not print these attributes', stop)))
  if (/[fFp]/.test(added)) return node

  node.args = node.args.flatMap((arg): Word[] => {
    const option = /^[-+]\w+$/.exec(literalOf(arg) ?? '')?.[0].replaceAll(/[ilru]/g, '')
    if (option !== undefined) return option.length > 1 ? [word(option)] : []

    const [first, ...rest] = arg.parts
    const [, name = '', plus, start = ''] = /^(\w+)(\+?)=(?!\()(.*)/s.exec(textOf(first)) ?? []
    if (first?.type !== 'Literal' || !names.includes(name)) return [arg]

    const compute = function* (): Computation<string> {
      const text = yield* expand(...word(start, ...rest).parts)
      const isNew = isScoped && (yield* expand(parameter('FUNCNAME[0]'))) !== ''
      const letters = added.replace('r', '') + (isNew ? '' : yield* lettersOf(name))
      const kept = letters.replaceAll(/./g, (letter) => (removed.includes(letter) ? '' : letter))
      return yield* apply(name, kept, text, plus ? yield* expand(orEmpty(name)) : '')
    }
    return [word(`${name}=`, computedPart(compute, stop, arg))]
  })

  // Without a value, a new local marker hides the caller's.
  const markers = names.flatMap((name) =>
    LETTERS.map((letter) => {
      const value = added.includes(letter) ? `=${letter}` : removed.includes(letter) ? '=' : ''
      return word(markerOf(name, letter) + value)
    }),
  )
  const global = simpleCommand('declare', word('-g'), ...markers)
  const inFunction = differs(word(parameter('FUNCNAME[0]'), '.'), '.')
  const scoped = list('&&', inFunction, simpleCommand('local', ...markers))
  scoped.operators.push('||')
  scoped.pipelines.push(pipeline(global))
  return { ...group(), body: [statement(node), isScoped ? scoped : statement(global)] }
}

function unset(node: SimpleCommand, names: readonly string[], stop: Stop): Command {
  const check = computedPart(function* () {
    for (const name of names) yield* apply(name, yield* lettersOf(name), '', '')
    return ''
  }, stop)

  const markers = names.flatMap((name) => LETTERS.map((letter) => word(markerOf(name, letter))))
  if (!optionsOf(node, '-').includes('f')) node.args.push(word(check), ...markers)
  return node
}

function lettersOf(name: string): Computation<string> {
  return expand(...LETTERS.map((letter) => orEmpty(markerOf(name, letter))))
}

/** The value that assigning `text` stores. `old` is the value to which `+=` adds it. */
function* apply(name: string, letters: string, text: string, old: string): Computation<string> {
  if (letters.includes('r')) throw new UnsupportedCall(`${name} is read-only`)
  if (letters.includes('i'))
    return String(BigInt.asIntN(64, (yield* evaluate(old)) + (yield* evaluate(text))))
  if (letters.includes('l')) return old + text.toLowerCase()
  return old + (letters.includes('u') ? text.replaceAll(/[^ß]/gu, (c) => c.toUpperCase()) : text)
}

/** Applies the attributes after a command has set the variables, and keeps its success or failure. */
function convert(names: readonly string[], stop: Stop, toText = keep): Command {
  const status = computedPart(function* () {
    for (const name of names) {
      const letters = yield* lettersOf(name)
      if (letters === '' && !/[\x80-\xff]/.test(yield* expand(parameter(`${name}[@]`)))) continue

      const isArray = (yield* attributesOf(name)).includes('a')
      for (const key of isArray ? yield* keysOf(name) : [undefined]) {
        const text = yield* expand(orEmpty(key === undefined ? name : `${name}[${key}]`))
        yield* assign(name, yield* apply(name, letters, toText(name, text), ''), key)
      }
    }
    return yield* expand(parameter('?'))
  }, stop)
  return differs(word(status), '[1-9]*')
}

function keep(_name: string, text: string): string {
  return text
}

function rejectMultibyte(_name: string, text: string): string {
  if (/[^\0-\x7f]/.test(text)) throw new UnsupportedCall('read -n supports only ASCII')
  return text
}

/** `read` and `mapfile` make a character of each byte. */
function decode(name: string, text: string): string {
  const bytes = Buffer.from(text, 'latin1')
  if (isUtf8(bytes)) return String(bytes)
  if (name === 'REPLY') return text
  throw new UnsupportedCall(`the text for ${name} is not UTF-8`)
}
