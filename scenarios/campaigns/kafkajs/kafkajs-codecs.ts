import { compress, decompress } from '../../../src/wire/compression/index.ts'
import type { KafkajsCodec, KafkajsExports } from './kafkajs-incarnation.ts'

/** Registers the codecs that kafkajs lacks. It includes only gzip. */
export function addCodecs({ CompressionTypes, CompressionCodecs }: KafkajsExports): void {
  for (const name of ['Snappy', 'LZ4', 'ZSTD'] as const) {
    const codec = codecOf(name)
    CompressionCodecs[CompressionTypes[name]] = () => codec
  }
}

const CODEC_IDS = { Snappy: 2, LZ4: 3, ZSTD: 4 } as const

function codecOf(name: keyof typeof CODEC_IDS): KafkajsCodec {
  const id = CODEC_IDS[name]
  return {
    compress: ({ buffer }) => Promise.resolve(compress(id, buffer)),
    decompress: async (bytes) => Promise.resolve(decompress(id, bytes)),
  }
}
