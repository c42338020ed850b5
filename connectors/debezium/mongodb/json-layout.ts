/**
 * Lays out one line of Extended JSON as the Java driver does with `indent(true)`. Debezium's change
 * events use it with an empty line break and indentation, so no space follows their commas.
 */
export function layOutJson(json: string, lineBreak = '', indentation = ''): string {
  let result = ''
  let copied = 0
  let depth = 0
  const breakAt = (at: number, skipped: number): void => {
    result += json.slice(copied, at) + lineBreak + indentation.repeat(depth)
    copied = at + skipped
  }
  for (let at = 0; at < json.length; at += 1) {
    const character = json[at]
    if (character === '"') {
      for (at += 1; at < json.length && json[at] !== '"'; at += 1) if (json[at] === '\\') at += 1
    } else if (character === ',') {
      breakAt(at + 1, 1)
    } else if (isClosing(character)) {
      depth -= 1
      breakAt(at, 0)
    } else if (character === '{' || character === '[') {
      if (isClosing(json[at + 1])) {
        at += 1
        continue
      }
      depth += 1
      breakAt(at + 1, 0)
    }
  }
  return result + json.slice(copied)
}

function isClosing(character: string | undefined): boolean {
  return character === '}' || character === ']'
}
