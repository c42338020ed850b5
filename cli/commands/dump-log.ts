import type { PlainTool } from '../kafka-tool.ts'
import type { DumpOptions } from '../dump-log/dump-log.ts'
import type { RecordDecoder } from '../dump-log/record-decoder.ts'
import { flag, option, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { ToolError } from '../tool-errors.ts'
import { expandPattern } from '../file-patterns.ts'

const INT_MAX = 2_147_483_647
const STRING_DECODER = 'org.apache.kafka.tools.api.StringDecoder'

const DECODERS = [
  'offsets-decoder',
  'transaction-log-decoder',
  'cluster-metadata-decoder',
  'remote-log-metadata-decoder',
  'share-group-state-decoder',
  'key-decoder-class',
  'value-decoder-class',
]

export const dumpLogTool: PlainTool = {
  name: 'dump-log',
  summary: 'Print the contents of log segments and indexes (kafka-dump-log.sh).',
  about:
    'This tool helps to parse a log file and dump its contents to the console, useful for debugging a seemingly ' +
    'corrupt log segment.',
  options: [
    option('files', 'REQUIRED: log, index, snapshot or checkpoint files.', 'file1, file2, ...'),
    flag('print-data-log', 'Print keys and values. Implied by any decoder option.'),
    flag('deep-iteration', 'Print records as well as batches. Implied by --print-data-log.'),
    flag('skip-record-metadata', 'Print only keys and values, and omit control records.'),
    flag('verify-index-only', 'Check an index against its log without printing the entries.'),
    flag('index-sanity-check', 'Run only the index check that a broker runs at startup.'),
    option('max-bytes', 'Maximum number of bytes to read from each log.', 'size', {
      type: 'Integer',
      defaultValue: String(INT_MAX),
    }),
    option('max-message-size', 'Accepted for compatibility; has no effect.', 'size', {
      type: 'Integer',
      defaultValue: String(5 * 1024 * 1024),
    }),
    flag('offsets-decoder', 'Decode __consumer_offsets records.'),
    flag('transaction-log-decoder', 'Decode __transaction_state records.'),
    flag('cluster-metadata-decoder', 'Decode __cluster_metadata records.'),
    flag('share-group-state-decoder', 'Decode __share_group_state records.'),
    flag('remote-log-metadata-decoder', 'Not supported: Kafkette has no tiered storage.'),
    option(
      'key-decoder-class',
      'Key decoder: StringDecoder, IntegerDecoder or LongDecoder, with its package.',
      '',
      {
        kind: 'optional',
        defaultValue: STRING_DECODER,
      },
    ),
    option(
      'value-decoder-class',
      'Value decoder: StringDecoder, IntegerDecoder or LongDecoder, with its package.',
      '',
      {
        kind: 'optional',
        defaultValue: STRING_DECODER,
      },
    ),
  ],
  run: async (options, io) => {
    requireOptions(options, ['files'])
    const { dumpFiles } = await import('../dump-log/dump-log.ts')
    const files = (options.value('files') ?? '').split(',').flatMap(expandPattern)
    dumpFiles(files, await dumpOptions(options), io)
    return 0
  },
}

async function dumpOptions(options: ParsedOptions): Promise<DumpOptions> {
  const printsData =
    options.has('print-data-log') || DECODERS.some((decoder) => options.has(decoder))
  const maxBytes = options.number('max-bytes') ?? INT_MAX
  return {
    printsData,
    isDeep: printsData || options.has('deep-iteration'),
    skipsRecordMetadata: options.has('skip-record-metadata'),
    verifyOnly: options.has('verify-index-only'),
    sanityOnly: options.has('index-sanity-check'),
    maxBytes: maxBytes === INT_MAX ? Infinity : maxBytes,
    decoder: await decoderOf(options),
  }
}

async function decoderOf(options: ParsedOptions): Promise<RecordDecoder> {
  const decoders = await import('../dump-log/record-decoder.ts')
  if (options.has('offsets-decoder')) return decoders.offsetsDecoder()
  if (options.has('transaction-log-decoder')) return decoders.transactionDecoder()
  if (options.has('cluster-metadata-decoder')) return decoders.metadataDecoder()
  if (options.has('share-group-state-decoder')) return decoders.shareStateDecoder()
  if (options.has('remote-log-metadata-decoder')) {
    throw new ToolError('--remote-log-metadata-decoder: tiered storage is not supported')
  }
  const [key, value] = ['key-decoder-class', 'value-decoder-class'].map((name) => {
    const className = options.value(name) ?? STRING_DECODER
    const found = decoders.bytesDecoderOf(className)
    if (found === null) throw new ToolError(className, 'java.lang.ClassNotFoundException')
    return found
  })
  const asText = (bytes: Buffer): string => bytes.toString('utf8')
  return decoders.plainDecoder(key ?? asText, value ?? asText)
}
