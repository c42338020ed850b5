// The library's parser damages the elements in `local a=(...)`, so it becomes `local a=(); a=(...)`.
import {
  setVariables,
  findNodes,
  group,
  literalOf,
  simpleCommand,
  textOf,
  word,
  type Command,
} from './syntax-tree.ts'

const DECLARATION = /^(local|declare|typeset|readonly|export)$/

/** `source` is the text of the command's statement. */
export async function separateArrays(
  command: Command,
  source: string,
  parse: (text: string) => Promise<unknown>,
): Promise<Command> {
  if (command.type !== 'SimpleCommand') return command

  const keyword = literalOf(command.name) ?? ''
  const texts = command.args.map((arg) => textOf(arg).trim())
  const arrays = command.args.map(
    ({ parts }) => /^\w+(?==\()/.exec(literalOf(word(...parts.slice(0, 1))) ?? '')?.[0] ?? null,
  )
  if (!DECLARATION.test(keyword) || arrays.every((name) => name === null)) return command

  const { line = 1 } = command
  const after: Command[] = []
  for (const name of arrays.filter((each) => each !== null)) {
    const starts = [...source.matchAll(new RegExp(`\\b${name}=\\(`, 'g'))]
    const list = findNodes(await parse(source.slice(starts[0]?.index)), 'SimpleCommand')[0]
      ?.assignments[0]
    // The declaration would hide the old value.
    const usesItself = findNodes(list, 'ParameterExpansion').some(
      ({ parameter }) => parameter.split('[')[0] === name,
    )
    if (list === undefined || starts.length !== 1 || usesItself)
      return {
        ...simpleCommand('__stop', word(`this declaration of ${name} is not supported`)),
        line,
      }

    after.push({ ...setVariables(list), line })
  }

  const options =
    texts.filter((text) => text.startsWith('-')).join('') + (keyword === 'readonly' ? 'g' : '')
  const operands = command.args
    .map((arg, index) => (arrays[index] ? word(`${arrays[index]}=()`) : arg))
    .filter((_, index) => !texts[index]?.startsWith('-'))
  const names = operands.map((operand) => word(textOf(operand).split(/[= ]/)[0] ?? ''))
  const scope = options.includes('g') ? [word('-g')] : []
  if (keyword === 'readonly') after.push(simpleCommand('readonly', ...names))
  else if (options.includes('r'))
    after.push(simpleCommand('declare', word('-r'), ...scope, ...names))

  const flags = (options.match(/[^-r]/g) ?? []).map((letter) => word(`-${letter}`))
  const declaration = simpleCommand(
    keyword === 'readonly' ? 'declare' : keyword,
    ...flags,
    ...operands,
  )
  return group({ ...declaration, line }, ...after)
}
