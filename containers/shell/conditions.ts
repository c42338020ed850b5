// Makes the comparisons of `[[ ]]` exact.
import { test } from './arithmetic-uses.ts'
import { assign, computedPart, expand, type Computation, type Stop } from './computed-word.ts'
import { PosixRegex, quoteRegex } from './posix-regex.ts'
import { orEmpty, word, type NodeOf, type Word } from './syntax-tree.ts'
import { COMPARISONS } from './test-command.ts'

type Condition = NodeOf<'ConditionalCommand'>['expression']

export function correctCondition(condition: Condition, stop: Stop): Condition {
  const correct = (inner: Condition): Condition => correctCondition(inner, stop)
  if (condition.type === 'CondNot') return { ...condition, operand: correct(condition.operand) }
  if (condition.type === 'CondGroup') return correct(condition.expression)
  if (condition.type === 'CondAnd' || condition.type === 'CondOr')
    return { ...condition, left: correct(condition.left), right: correct(condition.right) }
  if (condition.type !== 'CondBinary') return condition

  const { left, operator, right } = condition
  const comparison = COMPARISONS.get(operator)
  if (comparison === undefined) return operator === '=~' ? matchRegex(left, right, stop) : condition

  // The sign makes an empty operand count as 0.
  const source = word('(', ...left.parts, `+0) ${comparison} (`, ...right.parts, '+0)')
  return test([source], stop).expression
}

/** The interpreter's own `=~` clears `BASH_REMATCH`, and the second condition fills it. */
function matchRegex(left: Word, right: Word, stop: Stop): Condition {
  let groups: readonly string[] = []

  function* match(): Computation<string> {
    const text = yield* expand(...left.parts)
    const ignoresCase = (yield* expand(orEmpty('BASHOPTS'))).includes('nocasematch')
    const regex = new PosixRegex(yield* regexOf(right), { isExtended: true, ignoresCase })

    groups = regex.find(text)?.groups ?? []
    return String(groups.length)
  }

  function* fill(): Computation<string> {
    for (const [index, text] of groups.entries()) yield* assign('BASH_REMATCH', text, String(index))
    return 'true'
  }

  const count = word(computedPart(match, stop, left, right))
  return {
    type: 'CondAnd',
    left: { type: 'CondBinary', operator: '=~', left: count, right: word('[1-9]') },
    right: { type: 'CondWord', word: word(computedPart(fill, stop)) },
  }
}

/** Quoted text matches literally. Inside a set, it needs no escapes for that. */
function* regexOf({ parts }: Word): Computation<string> {
  let source = ''
  for (const part of parts) {
    const text = yield* expand(part)
    const isInSet = source
      .replaceAll(/\\.|\[\^?\]?(?:\[:\w+:\]|[^\]])*(?<!:\w+:)\]/gs, '')
      .includes('[')
    source += /Quoted|Escaped/.test(part.type) && !isInSet ? quoteRegex(text) : text
  }
  return source
}
