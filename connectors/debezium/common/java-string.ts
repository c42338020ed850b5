/** Java's object streams write each UTF-16 code unit separately, and NUL as two bytes. */
export function serializeString(text: string): Buffer {
  const bytes: number[] = []
  for (let index = 0; index < text.length; index += 1) {
    const unit = text.charCodeAt(index)
    if (unit > 0 && unit < 0x80) bytes.push(unit)
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f))
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f))
  }
  const isLong = bytes.length > 0xffff
  const tag = Buffer.alloc(isLong ? 9 : 3)
  tag[0] = isLong ? 0x7c : 0x74
  tag.writeUIntBE(bytes.length, isLong ? 3 : 1, isLong ? 6 : 2)
  return Buffer.concat([tag, Buffer.from(bytes)])
}
