const PART = /"((?:[^"]|"")*)"|`((?:[^`]|``)*)`|[^.]+/g

/** Splits `a.b` at the dots. A part in double quotes or backticks may contain dots. */
export function splitQualifiedName(text: string): readonly string[] {
  return [...text.trim().matchAll(PART)].map(
    ([plain, quoted, ticked]) =>
      quoted?.replaceAll('""', '"') ?? ticked?.replaceAll('``', '`') ?? plain,
  )
}

/** Removes the quotes, which gives the form of `CapturedTable.id`. */
export function unquoteName(text: string): string {
  return splitQualifiedName(text).join('.')
}
