// The delimiters and format strings of kcat and rpk.
import { unsupported } from '../outcome.ts'

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\\': '\\' }

export function unescapeText(text: string): string {
  return text.replaceAll(
    /\\(x[\da-fA-F]{1,2}|[nrt\\])/g,
    (_, code: string) => ESCAPES[code] ?? String.fromCharCode(Number(`0${code}`)),
  )
}

/** Splits at the first delimiter. The second part is null if there is none. */
export function splitBytes(bytes: Buffer, delimiter: string): [Buffer, Buffer | null] {
  const at = delimiter === '' ? -1 : bytes.indexOf(delimiter)
  return at < 0
    ? [bytes, null]
    : [bytes.subarray(0, at), bytes.subarray(at + Buffer.byteLength(delimiter))]
}

/** Replaces each `%x` with the field `x`. */
export function formatFields(
  format: string,
  fields: Readonly<Record<string, Buffer | string | number>>,
): Buffer {
  const parts = format.split(/(%%|%.(?:\{\w+\})?)/).map((part, index) => {
    if (index % 2 === 0) return unescapeText(part)

    const field = part === '%%' ? '%' : fields[part.slice(1)]
    if (field === undefined) throw unsupported(`${part} in an output format`)
    return typeof field === 'number' ? String(field) : field
  })
  return Buffer.concat(parts.map((part) => Buffer.from(part)))
}
