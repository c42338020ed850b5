// Shortens a message without changing its CRC-32C, about twice as fast as the addon computes
// the CRC. x^5275 + x^4508 + x^2751 + 1 is a multiple of the CRC's polynomial, and so is its eighth
// power, whose terms are whole bytes apart. Dividing by that takes three XORs per byte and no table,
// which WebAssembly does for 16 bytes at a time. The remainder has the CRC of the message.

/** A byte of the quotient is the message's byte XOR the quotient's bytes this far back. */
const LAGS = [5275, 5275 - 2751, 5275 - 4508]
const VECTOR_BYTES = 16
/** One turn of the loop. */
const STEP_BYTES = 4 * VECTOR_BYTES
/** The longest lag, rounded up to whole steps. */
const HISTORY_BYTES = 83 * STEP_BYTES
/** The message passes through a window that fits a CPU cache. The history precedes it. */
const WINDOW_BYTES = 32 * 1024
const REMAINDER_AT = 3 * HISTORY_BYTES
const PAGE_BYTES = 64 * 1024

/** For a shorter message, the CRC of the remainder costs more than folding saves. */
const FOLDED_BYTES_MIN = 20 * 1024
/** The addon continues from a finished CRC, which is the complement of its register. */
const ZERO_REGISTER = 0xffff_ffff

/** Returns the remainder, with the CRC's initial value applied. The next call overwrites it. */
type Fold = (message: Buffer) => Buffer

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer }
  /** XORs each byte from `at` to `end` with the three bytes at its lags after `history`. */
  readonly fold: (at: number, end: number, history: number) => void
}

/** Node's types do not declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object) => { readonly exports: Kernel }
}

/** Makes a CRC-32C function faster for long messages. The kernel is compiled for the first one. */
export function withFolding(
  crc32c: (bytes: Buffer, previous?: number) => number,
): (bytes: Buffer) => number {
  let fold: Fold | null | undefined
  return (bytes) => {
    if (bytes.length < FOLDED_BYTES_MIN) return crc32c(bytes)
    if (fold === undefined) fold = createFold()
    return fold === null ? crc32c(bytes) : crc32c(fold(bytes), ZERO_REGISTER)
  }
}

/** Returns null without WebAssembly, its SIMD instructions or the address space for its memory. */
function createFold(): Fold | null {
  let kernel: Kernel
  try {
    kernel = new WebAssembly.Instance(new WebAssembly.Module(Uint8Array.from(assemble()))).exports
  } catch {
    return null
  }
  const memory = Buffer.from(kernel.memory.buffer)
  return (message) => {
    const quotientBytes = message.length - HISTORY_BYTES - (message.length % STEP_BYTES)
    memory.fill(0, 0, HISTORY_BYTES)
    for (let from = 0; from < quotientBytes; from += WINDOW_BYTES) {
      const count = Math.min(WINDOW_BYTES, quotientBytes - from)
      message.copy(memory, HISTORY_BYTES, from, from + count)
      if (from === 0) memory.writeInt32LE(~memory.readInt32LE(HISTORY_BYTES), HISTORY_BYTES)
      kernel.fold(HISTORY_BYTES, HISTORY_BYTES + count, 0)
      memory.copyWithin(0, count, count + HISTORY_BYTES)
    }
    // The quotient ends here, so the rest of the message sees zeros after the history.
    memory.fill(0, HISTORY_BYTES, 2 * HISTORY_BYTES)
    const count = message.copy(memory, REMAINDER_AT, quotientBytes)
    kernel.fold(REMAINDER_AT, REMAINDER_AT + HISTORY_BYTES, 0)
    return memory.subarray(REMAINDER_AT, REMAINDER_AT + count)
  }
}

/** The kernel in WebAssembly's binary format. */
function assemble(): readonly number[] {
  const [at, end, history] = [0, 1, 2]
  const [i32, block] = [0x7f, 0x40]
  const get = (local: number): number[] => [0x20, local]
  const load = (local: number, offset: number): number[] =>
    [get(local), 0xfd, 0x00, 0, unsigned(offset)].flat()
  const store = (offset: number): number[] => [0xfd, 0x0b, 0, ...unsigned(offset)]
  const xor = [0xfd, 0x51]
  // A signed constant of 64 needs a second byte.
  const advance = (local: number): number[] =>
    [get(local), 0x41, 0x80 | STEP_BYTES, 0, 0x6a, 0x21, local].flat()
  const vectors = Array.from({ length: STEP_BYTES / VECTOR_BYTES }, (_, index) => {
    const offset = index * VECTOR_BYTES
    const terms = LAGS.flatMap((lag) => [...load(history, HISTORY_BYTES - lag + offset), ...xor])
    return [get(at), load(at, offset), terms, store(offset)].flat()
  })
  const [loop, isBelow, repeatIf, close] = [0x03, 0x49, [0x0d, 0], 0x0b]
  const turn = [...vectors, advance(at), advance(history), get(at), get(end), isBelow, repeatIf]
  const noLocals = 0
  const body = [noLocals, loop, block, ...turn, close, close].flat()
  const name = (text: string): number[] => sized([...Buffer.from(text)])
  const section = (id: number, ...entries: readonly number[][]): number[] =>
    [id, sized([entries.length, ...entries.flat()])].flat()
  const [types, functions, memories, exports, code] = [1, 3, 5, 7, 10]
  return [
    [...Buffer.from('\0asm'), 1, 0, 0, 0],
    section(types, [0x60, 3, i32, i32, i32, 0]),
    section(functions, [0]),
    section(memories, [0, Math.ceil((HISTORY_BYTES + WINDOW_BYTES) / PAGE_BYTES)]),
    section(exports, [...name('fold'), 0, 0], [...name('memory'), 2, 0]),
    section(code, sized(body)),
  ].flat()
}

function sized(bytes: readonly number[]): number[] {
  return [...unsigned(bytes.length), ...bytes]
}

/** LEB128. */
function unsigned(value: number): number[] {
  return value < 0x80 ? [value] : [0x80 | (value & 0x7f), ...unsigned(value >>> 7)]
}
