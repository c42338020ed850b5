/** `Buffer.from` would skip invalid characters. Line breaks and the URL-safe alphabet are valid. */
export function isBase64(value: unknown): boolean {
  if (typeof value !== 'string') return false
  const digits = /^([\w+/-]*)={0,2}$/.exec(value.replaceAll(/[\r\n]/g, ''))?.[1]
  return digits !== undefined && digits.length % 4 !== 1
}
