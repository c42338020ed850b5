import { createInterface, type Interface } from 'node:readline'

/** Reads answers line by line. The input is not touched until the first question. */
export class LinePrompt {
  readonly #openInput: () => NodeJS.ReadableStream
  #reader: Interface | null = null
  #lines: AsyncIterator<string> | null = null

  constructor(openInput: () => NodeJS.ReadableStream) {
    this.#openInput = openInput
  }

  /** Returns null at the end of the input. */
  async next(): Promise<string | null> {
    this.#reader ??= createInterface({ input: this.#openInput(), crlfDelay: Infinity })
    this.#lines ??= this.#reader[Symbol.asyncIterator]()
    const line = await this.#lines.next()
    return line.done === true ? null : line.value
  }

  close(): void {
    this.#reader?.close()
  }
}
