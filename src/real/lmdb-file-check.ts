// LMDB maps its file into memory and trusts it, so a corrupt file ends the process with SIGSEGV or
// SIGBUS. This module checks every page that LMDB can reach before LMDB opens the file. The offsets
// are those of data format 2 on 64-bit little-endian machines; other machines skip the check.
import { endianness } from 'node:os'
import { CorruptionError } from '../base/errors.ts'

const MAGIC = 0xbeefc0de
const FORMAT_VERSION = 2
const META_PAGES = 2
const MAX_TREE_DEPTH = 32
const MAX_PAGE_BYTES = 64 * 1024
/** Far above any real store. LMDB crashes if it cannot map the size that the header specifies. */
const MAX_MAP_BYTES = 2 ** 36
const INTEGER_KEYS = 0x08
/** The flags that change how the file is read: tree options, a fixed address and encryption. */
const LAYOUT_FLAGS = 0x20ff
const VALUE_IN_OVERFLOW_PAGES = 1

const PageType = { branch: 1, leaf: 2, overflow: 4, meta: 8 } as const
const PAGE = { number: 0, transaction: 8, type: 18, lower: 20, upper: 22, body: 24 } as const
const META = {
  magic: 24,
  version: 28,
  mapBytes: 40,
  pageBytes: 48,
  freeTree: 48,
  mainTree: 96,
  lastPage: 144,
  transaction: 152,
} as const
const TREE = { flags: 4, depth: 6, entries: 32, root: 40 } as const
const NODE = { valueBytes: 0, flags: 4, keyBytes: 6, key: 8 } as const
const OVERFLOW = { firstPage: 0, pageCount: 16 } as const

/** A file's content, which need not be in memory. A Buffer is one. */
export interface FileBytes {
  readonly length: number
  subarray(start: number, end: number): Buffer
}

/** Throws `CorruptionError` if the structure is corrupt. Keys and values have no checksums. */
export function checkLmdbFile(file: FileBytes): void {
  if (endianness() !== 'LE' || !process.arch.endsWith('64')) return
  try {
    new LmdbFile(file).check()
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new CorruptionError('a page is incomplete')
  }
}

class LmdbFile {
  readonly #file: FileBytes
  readonly #pageBytes: number
  readonly #meta: Buffer
  readonly #usedPages = new Set<number>()

  constructor(file: FileBytes) {
    this.#file = file
    this.#pageBytes = file.subarray(0, META.transaction).readUInt32LE(META.pageBytes)
    const [first, second] = [this.#metaPage(0), this.#metaPage(1)]
    this.#meta =
      uint64(first, META.transaction) >= uint64(second, META.transaction) ? first : second
    // LMDB selects the current header by the parity of the transaction ID.
    const parity = uint64(this.#meta, META.transaction) % META_PAGES
    verify(this.#meta === (parity === 0 ? first : second), 'its header is invalid')
  }

  check(): void {
    this.#checkTree(META.mainTree, null)
    const freeLists: Buffer[] = []
    this.#checkTree(META.freeTree, freeLists)
    for (const list of freeLists) this.#checkFreeList(list)
  }

  #metaPage(number: number): Buffer {
    verify(this.#pageBytes <= MAX_PAGE_BYTES, 'its header is invalid')
    const page = this.#file.subarray(number * this.#pageBytes, (number + 1) * this.#pageBytes)
    verify(
      this.#pageBytes > META.transaction &&
        page.length >= this.#pageBytes &&
        page.readUInt16LE(PAGE.type) === PageType.meta &&
        page.readUInt32LE(META.magic) === MAGIC &&
        page.readUInt16LE(META.version) === FORMAT_VERSION &&
        page.readUInt32LE(META.pageBytes) === this.#pageBytes &&
        (page.readUInt16LE(META.freeTree + TREE.flags) & LAYOUT_FLAGS) === INTEGER_KEYS &&
        page.readUInt16LE(META.mainTree + TREE.flags) === 0 &&
        uint64(page, META.mapBytes) <= MAX_MAP_BYTES &&
        uint64(page, META.lastPage) * this.#pageBytes <= uint64(page, META.mapBytes),
      'its header is invalid',
    )
    return page
  }

  /** Adds the tree's values to `values`, if it is given. */
  #checkTree(offset: number, values: Buffer[] | null): void {
    const tree = this.#meta.subarray(offset)
    const depth = tree.readUInt16LE(TREE.depth)
    verify(depth <= MAX_TREE_DEPTH, 'its header is invalid')
    const isEmpty = tree.readBigInt64LE(TREE.root) === -1n
    const count = isEmpty ? 0 : this.#countValues(uint64(tree, TREE.root), depth, values)
    verify(count === uint64(tree, TREE.entries), 'entries are missing')
  }

  #countValues(number: number, depth: number, values: Buffer[] | null): number {
    const page = this.#pages(number, 1, depth > 1 ? PageType.branch : PageType.leaf)
    const body = page.subarray(PAGE.body)
    const problem = `page ${number} is invalid`
    const [lower, upper] = [page.readUInt16LE(PAGE.lower), page.readUInt16LE(PAGE.upper)]
    verify(lower > 0 && lower % 2 === 0 && lower <= upper, problem)
    const starts = Array.from({ length: lower / 2 }, (_, index) => body.readUInt16LE(2 * index))
    starts.sort((a, b) => a - b)
    verify(starts[0] === upper, problem)
    return starts.reduce((count, start, index) => {
      const node = body.subarray(start, starts[index + 1])
      const valueStart = NODE.key + node.readUInt16LE(NODE.keyBytes)
      verify(valueStart <= node.length, problem)
      // A branch node starts with the 48-bit number of its child page.
      if (depth > 1) return count + this.#countValues(node.readUIntLE(0, 6), depth - 1, values)
      const [flags, length] = [node.readUInt16LE(NODE.flags), node.readUInt32LE(NODE.valueBytes)]
      const inline = node.subarray(valueStart)
      const value = flags === VALUE_IN_OVERFLOW_PAGES ? this.#overflow(inline) : inline
      verify(flags <= VALUE_IN_OVERFLOW_PAGES && length <= value.length, problem)
      values?.push(value.subarray(0, length))
      return count + 1
    }, 0)
  }

  #overflow(reference: Buffer): Buffer {
    const first = uint64(reference, OVERFLOW.firstPage)
    const pages = this.#pages(first, uint64(reference, OVERFLOW.pageCount), PageType.overflow)
    return pages.subarray(PAGE.body)
  }

  #pages(first: number, count: number, type: number): Buffer {
    const end = (first + count) * this.#pageBytes
    verify(end <= this.#file.length, `page ${first} is beyond the end of the file`)
    const pages = this.#file.subarray(first * this.#pageBytes, end)
    verify(
      uint64(pages, PAGE.number) === first &&
        pages.readUInt8(PAGE.type) === type &&
        uint64(pages, PAGE.transaction) <= uint64(this.#meta, META.transaction),
      `page ${first} is invalid`,
    )
    for (let number = first; number < first + count; number += 1) {
      this.#checkUnused(number)
      this.#usedPages.add(number)
    }
    return pages
  }

  /** The list is a count, then page numbers. Zero is padding, and -N precedes a run of N pages. */
  #checkFreeList(list: Buffer): void {
    let runLength = 1
    for (let index = 1; index <= uint64(list, 0); index += 1) {
      const entry = Number(list.readBigInt64LE(8 * index))
      if (entry > 0) for (let page = 0; page < runLength; page += 1) this.#checkUnused(entry + page)
      runLength = Math.max(1, -entry)
    }
  }

  #checkUnused(number: number): void {
    const exists = number >= META_PAGES && number <= uint64(this.#meta, META.lastPage)
    verify(exists && !this.#usedPages.has(number), `a reference to page ${number} is invalid`)
  }
}

function uint64(bytes: Buffer, offset: number): number {
  return Number(bytes.readBigUInt64LE(offset))
}

function verify(isValid: boolean, problem: string): void {
  if (!isValid) throw new CorruptionError(problem)
}
