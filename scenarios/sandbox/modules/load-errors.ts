/** As in Node, the stack starts with the file and line. */
export function syntaxError(message: string, file: string, line: number): SyntaxError {
  const error = new SyntaxError(message)
  error.stack = `${file}:${line}\n\nSyntaxError: ${message}`
  return error
}
