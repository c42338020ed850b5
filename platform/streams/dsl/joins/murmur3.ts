const SEED = 104_729n
const C1 = 0x87c3_7b91_1142_53d5n
const C2 = 0x4cf5_ad43_2745_937fn
const BLOCK_BYTES = 16

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value)
const rotate = (value: bigint, bits: bigint): bigint =>
  wrap(value << bits) | (value >> (64n - bits))
const mixLow = (word: bigint): bigint => wrap(rotate(wrap(word * C1), 31n) * C2)
const mixHigh = (word: bigint): bigint => wrap(rotate(wrap(word * C2), 33n) * C1)

function avalanche(value: bigint): bigint {
  const first = wrap((value ^ (value >> 33n)) * 0xff51_afd7_ed55_8ccdn)
  const second = wrap((first ^ (first >> 33n)) * 0xc4ce_b9fe_1a85_ec53n)
  return second ^ (second >> 33n)
}

/** MurmurHash3 x64 128 with the seed of Kafka Streams, as two big-endian 64-bit words. */
export function murmur3(bytes: Buffer): Buffer {
  let low = SEED
  let high = SEED
  let position = 0
  for (; position + BLOCK_BYTES <= bytes.length; position += BLOCK_BYTES) {
    low = rotate(low ^ mixLow(bytes.readBigUInt64LE(position)), 27n)
    low = wrap((low + high) * 5n + 0x52dc_e729n)
    high = rotate(high ^ mixHigh(bytes.readBigUInt64LE(position + 8)), 31n)
    high = wrap((high + low) * 5n + 0x3849_5ab5n)
  }
  // The last block is padded with zeros. Its buffer then holds the result.
  const block = Buffer.allocUnsafe(BLOCK_BYTES).fill(0)
  bytes.copy(block, 0, position)
  const length = BigInt(bytes.length)
  low ^= mixLow(block.readBigUInt64LE(0)) ^ length
  high ^= mixHigh(block.readBigUInt64LE(8)) ^ length
  low = wrap(low + high)
  high = avalanche(wrap(high + low))
  low = wrap(avalanche(low) + high)
  block.writeBigUInt64BE(low, 0)
  block.writeBigUInt64BE(wrap(high + low), 8)
  return block
}
