export const ADJUSTMENT_MODES = '(case insensitive) [none, avro, avro_unicode]'

/** Replaces the characters that Avro forbids in a field name. */
export function adjustFieldName(name: string, mode: string): string {
  return adjust(name, mode, /^\d|\W/g, /^\d|[^A-Za-z\d]/g)
}

/** Like `adjustFieldName`, but keeps the dots of a namespace. */
export function adjustSchemaName(name: string, mode: string): string {
  return adjust(name, mode, /^[\d.]|[^\w.]/g, /^[\d.]|[^A-Za-z\d.]/g)
}

function adjust(name: string, mode: string, invalid: RegExp, escaped: RegExp): string {
  switch (mode.toLowerCase()) {
    case 'avro':
      return name.replaceAll(invalid, (character) => (/\d/.test(character) ? `_${character}` : '_'))
    case 'avro_unicode':
      return name.replaceAll(escaped, (character) => {
        // Debezium pads only codes of up to two digits.
        const code = character.charCodeAt(0).toString(16)
        return `_u${code.length <= 2 ? '00' : ''}${code}`
      })
    default:
      return name
  }
}
