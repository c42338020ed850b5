/** Kafka's compression codecs, in the order of their IDs. */
export const CODEC_NAMES = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
