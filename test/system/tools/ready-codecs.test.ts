// Codecs generated at build time behave like those compiled at run time. The test uses a separate
// process, because the build inspects the codecs that its process has compiled.
import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

const ROOT = new URL('../../../', import.meta.url)
const COMPARE = `
const { readyCodecs } = await import('${new URL('tools/build/ready-codecs.ts', ROOT).href}')
const { RUNTIME } = await import('${new URL('src/wire/schema-compiler.ts', ROOT).href}')
const { encodeToBuffer } = await import('${new URL('src/wire/schema.ts', ROOT).href}')
const { Reader } = await import('${new URL('src/wire/reader.ts', ROOT).href}')
const { produceApi } = await import('${new URL('src/wire/messages/00-produce.ts', ROOT).href}')
const ready = new Function('runtime', (await readyCodecs()) + '; return readyCodecs')(RUNTIME)
const topicData = [{ partitionData: [{ index: 3, records: Buffer.from('a') }] }]
const codecs = ready('ProduceRequest')
const version = codecs.length - 1
const bytes = encodeToBuffer(produceApi.request, version, { acks: -1, topicData })
const { acks, topicData: [topic] } = codecs[version].decode(new Reader(bytes))
console.log(acks, topic.partitionData[0].index, topic.partitionData[0].records.toString(), ready('unknown').length)
`

it('messages that every cluster sends have ready codecs, others none', () => {
  const args = ['--disable-warning=ExperimentalWarning', '--input-type=module', '-e', COMPARE]
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('-1 3 a 0\n')
}, 30_000)
