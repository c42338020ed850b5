// The connectors whose other end the runner provides itself: files, HTTP and generated records.
import { decodeSent } from '../../../../failures/history/index.ts'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SINK_URL } from '../../scenario-fields.ts'
import { interpretOnce } from '../../watch/observed-facts.ts'
import {
  entryOf,
  findNotedId,
  noteOf,
  SINK_RETRIES,
  type ExternalSystem,
  type Scratch,
  type SystemPlan,
} from './external-system.ts'
import { without } from './settings.ts'
import { removeTree } from '../../../../src/real/remove-files.ts'

export function fileSource({ scratch }: SystemPlan): ExternalSystem {
  const { path, ...file } = scratchFile(scratch, 'source.txt')
  const workload: Scratch['workload'] = ({ id }) => (appendFileSync(path, `${noteOf(id)}\n`), true)
  return { isExactlyOnce: true, isHarmless: true, scratch: () => ({ ...file, workload }) }
}

export function fileSink({ scratch }: SystemPlan): ExternalSystem {
  const { path, ...file } = scratchFile(scratch, 'sink.txt')
  // The last line may be incomplete.
  const list = () => readFileSync(path, 'utf8').split(/\r?\n/).slice(0, -1).map(entryOf)
  return { isHarmless: true, scratch: () => ({ ...file, sink: { name: 'the file', list } }) }
}

export function httpSink(): ExternalSystem {
  return {
    retryTimers: [SINK_RETRIES],
    scratch: () => ({
      changes: { 'http.api.url': `{${SINK_URL}}/records` },
      description: null,
      sink: { http: 0 },
    }),
  }
}

/** The connector counts up from the run's first ID, so a record implies all earlier ones. */
export function datagenSource({ settings, fields }: SystemPlan): ExternalSystem {
  let highest = 0
  let progress = Promise.withResolvers<void>()
  const create: Scratch['create'] = (cluster) => {
    highest = 0
    progress = Promise.withResolvers()
    cluster.observe({
      api: 'Produce',
      clientId: /^connector-producer-/,
      onRequest: (request) => {
        for (const fact of interpretOnce(request).facts) {
          for (const { bytes } of fact.kind === 'sent' ? decodeSent(fact.bytes) : []) {
            highest = Math.max(highest, Number(findNotedId(bytes?.toString('latin1') ?? '') ?? 0))
          }
        }
        progress.resolve()
        progress = Promise.withResolvers()
      },
    })
  }
  const workload: Scratch['workload'] = async ({ id }) => {
    while (Number(id) > highest) await progress.promise
    return true
  }
  const changes = {
    ...without(settings, /^(?:quickstart|schema\.filename|iterations)$/),
    'tasks.max': '1',
    'max.interval': '50',
    'schema.keyfield': 'id',
    'schema.string': counterSchema(fields),
  }
  return { scratch: () => ({ changes, description: null, create, workload }) }
}

function counterSchema(names: readonly string[]): string {
  const iteration = { start: 'FIRST' }
  const field = (name: string, type: string, more = {}): object => ({
    name,
    type: { type, 'arg.properties': { iteration, ...more } },
  })
  const fields = [
    ...names.map((name) => field(name, 'long')),
    field('note', 'string', { prefix: '#', suffix: '#' }),
  ]
  return JSON.stringify({ type: 'record', name: 'Row', fields }).replaceAll('"FIRST"', '{first-id}')
}

function scratchFile(scratch: string, name: string): Scratch & { readonly path: string } {
  const directory = join(tmpdir(), scratch)
  const path = join(directory, name)
  return {
    path,
    changes: { file: path },
    description: `the file ${path}`,
    create: () => {
      mkdirSync(directory, { mode: 0o700 })
      writeFileSync(path, '')
    },
    remove: () => removeTree(directory),
  }
}
