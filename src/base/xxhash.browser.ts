// XXH3 with 64 bits, seed 0 and the default secret. The libraries for browsers need WebAssembly,
// which the page's content security policy forbids. Only topic metadata is hashed, so BigInt is
// fast enough.

const SECRET = Buffer.from(
  'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221' +
    'b8084674f743248ee03590e6813a264c3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
    'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364eac5ac8334d3ebc3c581a0fffa1363eb' +
    '170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
  'hex',
)
const PRIME32_1 = 0x9e37_79b1n
const PRIME32_2 = 0x85eb_ca77n
const PRIME32_3 = 0xc2b2_ae3dn
const PRIME64_1 = 0x9e37_79b1_85eb_ca87n
const PRIME64_2 = 0xc2b2_ae3d_27d4_eb4fn
const PRIME64_3 = 0x1656_67b1_9e37_79f9n
const PRIME64_4 = 0x85eb_ca77_c2b2_ae63n
const PRIME64_5 = 0x27d4_eb2f_1656_67c5n
const PRIME_MX1 = 0x1656_6791_9e37_79f9n
const PRIME_MX2 = 0x9fb2_1c65_1e98_df25n
const STRIPE_BYTES = 64
const STRIPES_PER_BLOCK = 16
const LAST_SECRET_STRIPE = SECRET.length - STRIPE_BYTES

export function xxh3(bytes: Buffer): bigint {
  if (bytes.length === 0) return mixTiny(secret(56) ^ secret(64))
  if (bytes.length <= 3) return hashUpTo3(bytes)
  if (bytes.length <= 8) return hashUpTo8(bytes)
  if (bytes.length <= 16) return hashUpTo16(bytes)
  if (bytes.length <= 128) return hashUpTo128(bytes)
  return bytes.length <= 240 ? hashUpTo240(bytes) : hashStripes(bytes)
}

function hashUpTo3(bytes: Buffer): bigint {
  const { length } = bytes
  const picked = [length - 1, 0, length >> 1].map((at) => bytes.readUInt8(at))
  const word = Buffer.from(picked.toSpliced(1, 0, length)).readUInt32LE()
  return mixTiny(BigInt((word ^ SECRET.readUInt32LE(0) ^ SECRET.readUInt32LE(4)) >>> 0))
}

function hashUpTo8(bytes: Buffer): bigint {
  const { length } = bytes
  const word = (BigInt(bytes.readUInt32LE(0)) << 32n) | BigInt(bytes.readUInt32LE(length - 4))
  const keyed = word ^ secret(8) ^ secret(16)
  const mixed = wrap((keyed ^ rotateLeft(keyed, 49n) ^ rotateLeft(keyed, 24n)) * PRIME_MX2)
  return xorShift(wrap((mixed ^ ((mixed >> 35n) + BigInt(length))) * PRIME_MX2), 28n)
}

function hashUpTo16(bytes: Buffer): bigint {
  const low = bytes.readBigUInt64LE(0) ^ secret(24) ^ secret(32)
  const high = bytes.readBigUInt64LE(bytes.length - 8) ^ secret(40) ^ secret(48)
  const swapped = bytes.readBigUInt64BE(0) ^ SECRET.readBigUInt64BE(24) ^ SECRET.readBigUInt64BE(32)
  return avalanche(BigInt(bytes.length) + swapped + high + foldProduct(low, high))
}

function hashUpTo128(bytes: Buffer): bigint {
  const { length } = bytes
  let sum = BigInt(length) * PRIME64_1
  for (let at = 0; 2 * at < length; at += 16) {
    sum += mixPair(bytes, at, 2 * at) + mixPair(bytes, length - at - 16, 2 * at + 16)
  }
  return avalanche(sum)
}

function hashUpTo240(bytes: Buffer): bigint {
  const { length } = bytes
  let sum = BigInt(length) * PRIME64_1
  for (let at = 0; at < 128; at += 16) sum += mixPair(bytes, at, at)
  sum = avalanche(sum)
  for (let at = 128; at + 16 <= length; at += 16) sum += mixPair(bytes, at, at - 125)
  return avalanche(sum + mixPair(bytes, length - 16, 119))
}

function hashStripes(bytes: Buffer): bigint {
  const { length } = bytes
  // prettier-ignore
  let lanes = [PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1]
  const accumulate = (at: number, secretAt: number): bigint[] =>
    lanes.map((lane, index) => {
      const keyed = bytes.readBigUInt64LE(at + 8 * index) ^ secret(secretAt + 8 * index)
      const neighbour = bytes.readBigUInt64LE(at + 8 * (index ^ 1))
      return wrap(lane + neighbour + BigInt.asUintN(32, keyed) * (keyed >> 32n))
    })
  for (let stripe = 0; (stripe + 1) * STRIPE_BYTES < length; stripe += 1) {
    lanes = accumulate(stripe * STRIPE_BYTES, 8 * (stripe % STRIPES_PER_BLOCK))
    if ((stripe + 1) % STRIPES_PER_BLOCK === 0) lanes = lanes.map(scramble)
  }
  lanes = accumulate(length - STRIPE_BYTES, LAST_SECRET_STRIPE - 7)
  const keyed = lanes.map((lane, index) => lane ^ secret(11 + 8 * index))
  let sum = BigInt(length) * PRIME64_1
  for (let at = 0; at < keyed.length; at += 2) {
    sum += foldProduct(keyed[at] ?? 0n, keyed[at + 1] ?? 0n)
  }
  return avalanche(sum)
}

function scramble(lane: bigint, index: number): bigint {
  return wrap((xorShift(lane, 47n) ^ secret(LAST_SECRET_STRIPE + 8 * index)) * PRIME32_1)
}

function mixPair(bytes: Buffer, at: number, secretAt: number): bigint {
  const low = bytes.readBigUInt64LE(at) ^ secret(secretAt)
  return foldProduct(low, bytes.readBigUInt64LE(at + 8) ^ secret(secretAt + 8))
}

function mixTiny(value: bigint): bigint {
  return xorShift(wrap(xorShift(wrap(xorShift(value, 33n) * PRIME64_2), 29n) * PRIME64_3), 32n)
}

function avalanche(value: bigint): bigint {
  return xorShift(wrap(xorShift(wrap(value), 37n) * PRIME_MX1), 32n)
}

function foldProduct(a: bigint, b: bigint): bigint {
  return wrap(xorShift(a * b, 64n))
}

function rotateLeft(value: bigint, bits: bigint): bigint {
  return wrap(value << bits) | (value >> (64n - bits))
}

function xorShift(value: bigint, bits: bigint): bigint {
  return value ^ (value >> bits)
}

function secret(at: number): bigint {
  return SECRET.readBigUInt64LE(at)
}

function wrap(value: bigint): bigint {
  return BigInt.asUintN(64, value)
}
