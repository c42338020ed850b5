// Lets our code run while the interpreter expands a word, with the variables of the running shell.
//
// The interpreter has no hook for that. But it expands `$(< path)` without a subshell, takes the
// parts of the path one at a time, and passes the result to our file system. So a generator can
// supply the parts, and receive their text through `receiveText`.
import { messageOf } from '../../src/base/errors.ts'
import { UnsupportedCall } from '../model/program.ts'
import { literal, simpleCommand, statement, word, type Word, type WordPart } from './syntax-tree.ts'

/** Code that asks the interpreter for expansions. It may throw `UnsupportedCall`. */
export type Computation<Result> = Generator<WordPart, Result, void>
/** Stops the script at the construct that is being corrected. */
export type Stop = (reason: string) => void

/** No real path contains a NUL. */
const PREFIX = '/\0'

/** By the ID of an expansion, because several shells may run at once. */
const expandedTexts = new Map<string, string>()
let lastId = 0

/**
 * A part whose text `compute` returns each time that it is expanded. It resets `$?`. `sources` are
 * the words that it expands, which stay in the tree for later corrections.
 */
export function computedPart(
  compute: () => Computation<string>,
  stop: Stop,
  ...sources: readonly Word[]
): WordPart {
  const part = readPath({
    *[Symbol.iterator]() {
      yield literal(`${PREFIX}result\0`)
      try {
        yield literal(`\0${yield* compute()}`)
      } catch (error) {
        stop(messageOf(error))
      }
    },
  })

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

/** The content of one of this module's paths, or null for any other path. */
export function receiveText(path: string): string | null {
  if (!path.startsWith(PREFIX)) return null

  const [, id = '', ...texts] = path.split('\0')
  if (id === 'result') return texts.at(-1) ?? ''

  expandedTexts.set(id, texts.join('\0'))
  return ''
}

/** Expands the parts as if they were in double quotes. */
export function* expand(...parts: readonly WordPart[]): Computation<string> {
  lastId += 1
  const id = String(lastId)
  yield readPath([literal(`${PREFIX}${id}\0`), ...parts])

  const text = expandedTexts.get(id)
  expandedTexts.delete(id)
  if (text === undefined) throw new UnsupportedCall('a required variable is not set')
  return text
}

/** Sets a variable, or with `key`, an element of an array. */
export function* assign(name: string, value: string, key?: string): Computation<void> {
  // The interpreter converts the number to a string without examining it.
  const number = { type: 'ArithNumber', value: value as unknown as number } as const
  const target = { variable: name, ...(key !== undefined && { stringKey: key }) }
  yield {
    type: 'ArithmeticExpansion',
    expression: {
      type: 'ArithmeticExpression',
      expression: { type: 'ArithAssignment', operator: '=', value: number, ...target },
    },
  }
}

function readPath(parts: Iterable<WordPart>): WordPart {
  const target = word({ type: 'DoubleQuoted', parts: parts as WordPart[] })
  const redirection = { type: 'Redirection', fd: null, operator: '<', target } as const
  const command = { ...simpleCommand(''), name: null, redirections: [redirection] }
  return {
    type: 'CommandSubstitution',
    body: { type: 'Script', statements: [statement(command)] },
    legacy: false,
  }
}
