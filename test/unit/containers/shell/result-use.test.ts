import { expect, it } from 'vitest'
import { parseScript } from '../../../../containers/shell/parser.ts'
import { ResultUse, resultUse } from '../../../../containers/shell/result-use.ts'
import { findNodes, type Node } from '../../../../containers/shell/syntax-tree.ts'

it.each<[string, Node['type'], string, keyof typeof ResultUse]>([
  ['! a', 'Statement', 'pipelines', 'NONE'],
  ['! a && b', 'Statement', 'pipelines', 'TESTED'],
  ['a && b', 'Statement', 'pipelines', 'CHAINED'],
  ['a || { echo; b; }', 'Statement', 'pipelines', 'TESTED'],
  ['a | b', 'Pipeline', 'commands', 'OUTPUT'],
  ['a > file', 'Pipeline', 'commands', 'TESTED'],
  ['a < file', 'Pipeline', 'commands', 'NONE'],
  ['a > /dev/null', 'Pipeline', 'commands', 'NONE'],
  ['until a; do sleep 1; done', 'Until', 'condition', 'NONE'],
  ['until ! a; do sleep 1; done', 'Until', 'condition', 'TESTED'],
  ['until a; do sleep 1; b; done', 'Until', 'condition', 'TESTED'],
])('in %s, the %s uses the first of its %s as %s', async (script, type, key, use) => {
  const [parent] = findNodes(await parseScript(script), type)
  expect(resultUse(parent!, key, 0)).toBe(ResultUse[use])
})
