/** Returns a `number` if the value is a safe integer, and otherwise the `bigint`. */
export function plainInteger(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

/** Two's complement, big-endian, as few bytes as possible. */
export function bytesOfInteger(value: bigint): Buffer {
  const number = Number(value)
  if (Math.abs(number) < 2 ** 31) {
    const bytes = Buffer.allocUnsafe((40 - Math.clz32(number < 0 ? ~number : number)) >> 3)
    bytes.writeIntBE(number, 0, bytes.length)
    return bytes
  }

  let count = Math.ceil((value < 0n ? ~value : value).toString(16).length / 2)
  if (BigInt.asIntN(count * 8, value) !== value) count += 1
  const hex = BigInt.asUintN(count * 8, value).toString(16)
  return Buffer.from(hex.padStart(count * 2, '0'), 'hex')
}

export function integerOfBytes(bytes: Buffer): bigint {
  if (bytes.length === 0) return 0n
  if (bytes.length <= 6) return BigInt(bytes.readIntBE(0, bytes.length))
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
}

/**
 * The shortest decimal that is the same 32-bit float, such as 0.1 for 0.10000000149011612. As in
 * Java, it has at least two digits, and a tie goes to the even one.
 */
export function shortenFloat(value: number): number {
  const float = Math.fround(value)
  if (float === 0) return float
  for (let digits = 2; digits <= 9; digits += 1) {
    const rounded = Number(float.toPrecision(digits))
    if (Math.fround(rounded) !== float) continue
    if (rounded === float) return float
    // `toPrecision` rounds a tie away from zero.
    const longer = float.toExponential(digits)
    const even = Number(longer) === float ? Number(longer.replace(/([02468])5e/, '$1e')) : float
    return even !== float && Math.fround(even) === float ? even : rounded
  }
  return float
}

/** Replaces the digits of other scripts, which Java's parsers for integers and decimals accept. */
export function toAsciiDigits(text: string): string {
  return text.replace(/(?![0-9\u{10000}-\u{10ffff}])\p{Nd}/gu, (digit) => {
    // Unicode encodes the ten digits of a script in order.
    let value = 0
    while (/\p{Nd}/u.test(String.fromCharCode(digit.charCodeAt(0) - value - 1))) value += 1
    return String(value)
  })
}
