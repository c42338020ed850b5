// Lets our code run while the interpreter expands a word, with the variables of the running shell.
//
// The interpreter has no hook for that. But it expands `$(< path)` without a subshell, takes the
// parts of the path one at a time, and passes the result to our file system. So a generator can
// supply the parts, and receive their text through `receiveText`.
import { messageOf } from '../../src/base/errors.ts'
import { UnsupportedCall } from '../model/program.ts'
import {
  findNodes,
  literal,
  namesIn,
  parameter,
  simpleCommand,
  substitution,
  word,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

/** Code that asks the interpreter for expansions. It may throw `UnsupportedCall`. */
export type Computation<Result> = Generator<WordPart, Result, void>
/** Stops the script at the construct that is being corrected. */
export type Stop = (reason: string) => void

/** No real path contains a NUL. */
const PREFIX = '/\0'
const FAILING_PATH = `${PREFIX}fail`

/** By the ID of an expansion, because several shells may run at once. */
const expandedTexts = new Map<string, string>()
let lastId = 0

/** The interpreter raised an error, as for `${name?}`, but `$(< path)` has caught it. */
class ExpansionError extends Error {
  /** Raise the error again, without running any command twice. */
  readonly parts: readonly WordPart[]

  constructor(parts: readonly WordPart[]) {
    super('a required variable is not set')
    const message = word(this.message)
    this.parts = [
      ...parts.filter((part) => namesIn(part).every((name) => name === '')),
      parameter('__unset', { type: 'ErrorIfUnset', word: message, checkEmpty: false }),
    ]
  }
}

/**
 * A part whose text `compute` returns each time that it is expanded. `sources` are the words that
 * it expands, which stay in the tree for later corrections.
 */
export function computedPart(
  compute: () => Computation<string>,
  stop: Stop,
  ...sources: readonly Word[]
): WordPart {
  const result = readPath({
    *[Symbol.iterator]() {
      let ending: readonly WordPart[] = []
      try {
        const text = yield* compute()
        ending = setStatus(yield* expand(parameter('?')))
        yield literal(`\0${text}`)
      } catch (error) {
        if (error instanceof ExpansionError) ending = error.parts
        else stop(messageOf(error))
        yield literal('\0')
      }

      // The interpreter expands these parts next, outside `$(< path)`.
      whole.parts.splice(1, Infinity, ...ending)
    },
  })

  const whole = word(result)
  const part = parameter('0', { type: 'UseAlternative', word: whole, checkEmpty: false })
  return Object.assign(part, { sources })
}

export function isComputed(part: WordPart): boolean {
  return 'sources' in part
}

/** A part that stops the script if it is reached. */
export function stoppingPart(reason: string, stop: Stop): WordPart {
  return computedPart(() => {
    throw new UnsupportedCall(reason)
  }, stop)
}

/** An assignment has the exit code of its last substitution, and a computed part must not count. */
export function withOwnStatus(node: NodeOf<'SimpleCommand'>): NodeOf<'SimpleCommand'> {
  const needsReset =
    node.name === null &&
    findNodes(node, 'ParameterExpansion').some(isComputed) &&
    findNodes(node.assignments, 'Subshell').length === 0
  const value = word(readPath([literal('\0')]))
  if (needsReset)
    node.assignments.push({ type: 'Assignment', name: '__', value, append: false, array: null })
  return node
}

/** The content of one of this module's paths, or null for any other path. */
export function receiveText(path: string): string | null {
  if (!path.startsWith(PREFIX)) return null
  if (path === FAILING_PATH) throw new Error('This read sets the exit code to 1')

  const [, id = '', ...texts] = path.split('\0')
  if (id === '') return texts.join('\0')

  expandedTexts.set(id, texts.join('\0'))
  return ''
}

/** Expands the parts as if they were in double quotes. */
export function* expand(...parts: readonly WordPart[]): Computation<string> {
  lastId += 1
  const id = String(lastId)
  yield readPath([literal(`${id}\0`), ...parts, literal('\0'), parameter('?')])

  const text = expandedTexts.get(id)
  expandedTexts.delete(id)
  if (text === undefined) throw new ExpansionError(parts)

  const end = text.lastIndexOf('\0')
  yield* setStatus(text.slice(end + 1))
  return text.slice(0, end)
}

/** Sets a variable, or with `key`, an element of an array. */
export function* assign(name: string, value: string, key?: string): Computation<void> {
  // The interpreter converts the number to a string without examining it.
  const number = { type: 'ArithNumber', value: value as unknown as number } as const
  const target = { variable: name, ...(key !== undefined && { stringKey: key }) }
  const expression = { type: 'ArithAssignment', operator: '=', value: number, ...target } as const
  yield* expand({
    type: 'ArithmeticExpansion',
    expression: { type: 'ArithmeticExpression', expression },
  })
}

/** Restores `$?`, which `$(< path)` has set to 0. A failing read is cheaper than a command. */
function setStatus(status: string): WordPart[] {
  if (status === '0') return []
  return [
    status === '1'
      ? readPath([literal('fail')])
      : substitution(simpleCommand('exit', word(status))),
  ]
}

function readPath(parts: Iterable<WordPart>): WordPart {
  const target = word(PREFIX, { type: 'DoubleQuoted', parts: parts as WordPart[] })
  const redirection = { type: 'Redirection', fd: null, operator: '<', target } as const
  return substitution({ ...simpleCommand(''), name: null, redirections: [redirection] })
}
