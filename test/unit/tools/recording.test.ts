import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { digest, Recording, type RecordingOptions } from '../../../tools/recording.ts'
import { exchanges, loginResults } from '../../comparison/sasl/recordings.ts'

const CASES = "import { a } from './a.ts'\n\n// The cases.\nexport const CASES = [\n  'one',\n]\n"
const FILE = 'test/vectors/recordings/example.json'

let root: string
let messages: string

const write = (name: string, text: string): void => writeFileSync(join(root, name), text)
const recording = (more: Partial<RecordingOptions> = {}) =>
  new Recording<string>({ name: 'example', command: 'compare', sources: ['*.ts'], root, ...more })
/** Java responds with `live`. The recording has `recorded`. */
const replay = async (more?: Partial<RecordingOptions>) =>
  (await recording(more).replay(async () => ({ one: 'live' })))['one']

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kafkette-recording-'))
  vi.stubEnv('CI', undefined).stubEnv('KAFKETTE_RECORD', undefined)
  const stderr = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    messages += String(text)
    return true
  })
  write('cases.ts', CASES)
  recording().save({ one: 'recorded' })
  messages = ''
  return () => {
    stderr.mockRestore()
    vi.unstubAllEnvs()
    rmSync(root, { recursive: true })
  }
})

describe('a recording', () => {
  it.each([
    ['nothing', CASES],
    ['line endings', CASES.replaceAll('\n', '\r\n')],
    [
      'imports',
      CASES.replace("{ a } from './a.ts'", "{\n  a,\n  b,\n} from './b.ts'\nimport './c.ts'"),
    ],
    ['comments', CASES.replace('// The cases.', '/**\n * Other words.\n */')],
  ])('is replayed after a change of %s', async (_, text) => {
    write('cases.ts', text)
    expect(await replay()).toBe('recorded')
    expect(recording().require()).toEqual({ one: 'recorded' })
    expect(messages).toBe('')
  })

  it.each<[string, () => unknown, Partial<RecordingOptions>, string]>([
    ['a case changes', () => write('cases.ts', CASES.replace('one', 'two')), {}, 'have changed'],
    ['a file of cases is added', () => write('more.ts', CASES), {}, 'have changed'],
    ['generated cases change', () => undefined, { cases: [1] }, 'have changed'],
    ['the release changes', () => undefined, { release: 'Kafka 9' }, 'from Apache Kafka'],
    ['it is missing', () => rmSync(join(root, FILE)), {}, 'is missing'],
    ['it has a merge conflict', () => write(FILE, '<<<<<<<'), {}, 'is not valid JSON'],
  ])('is recorded again if %s', async (_, change, options, reason) => {
    change()
    expect(() => recording(options).require()).toThrow(new RegExp(`${reason}.*Run \`compare\``))
    expect(await replay(options)).toBe('live')
    expect(messages).toContain(reason)
    expect(recording(options).require()).toEqual({ one: 'live' })
  })

  it('is recorded again with KAFKETTE_RECORD=1', async () => {
    vi.stubEnv('KAFKETTE_RECORD', '1')
    expect(await replay()).toBe('live')
    expect(recording().require()).toEqual({ one: 'live' })
  })

  it('is replayed in CI, or else reported as stale and left unchanged', async () => {
    vi.stubEnv('CI', 'true')
    expect(await replay()).toBe('recorded')
    const before = readFileSync(join(root, FILE), 'utf8')
    expect(await replay({ cases: [1] })).toBe('live')
    expect(messages).toContain(`STALE RECORDING ${FILE}. Run \`compare\``)
    expect(readFileSync(join(root, FILE), 'utf8')).toBe(before)
  })

  it('fails if it is stale and Java cannot run', async () => {
    const stale = recording({ cases: [1] })
    await expect(stale.replay(() => Promise.reject(new Error('no Java')))).rejects.toThrow(
      'no Java',
    )
    expect(stale.load()).toBeNull()
  })

  it('does not depend on the order of keys in a response', () => {
    const texts = [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ].map((one) => {
      new Recording({ name: 'example', command: 'compare', sources: [], root }).save({ one })
      return readFileSync(join(root, FILE), 'utf8')
    })
    expect(texts[1]).toBe(texts[0])
  })

  it('rejects a source that has moved', () => {
    expect(() => recording({ sources: ['gone.ts'] })).toThrow('No file matches gone.ts')
  })
})

it('a digest ignores the order of keys, but not of elements', () => {
  expect(digest({ a: [1, 2], b: null })).toBe(digest({ b: null, a: [1, 2] }))
  expect(digest({ a: [1, 2] })).not.toBe(digest({ a: [2, 1] }))
})

// The tests that replay these run last in CI.
it('has current recordings for the tests that cannot run Java', () => {
  expect(exchanges.require()).not.toEqual({})
  expect(loginResults.require()).toHaveProperty('kafkajs')
})
