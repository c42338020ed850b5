import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { element, escapeMarkup } from '../../src/base/markup.ts'
import { PAGE_DATA_ID, WORKER_SCRIPT_ID, type PageData } from '../model/page-data.ts'
import type { Recording } from '../model/recording.ts'

interface DocumentParts {
  readonly title: string
  readonly style: string
  /** The only script that may run. `body` contains its element. */
  readonly script: string
  readonly body: readonly string[]
  readonly hasWorker?: boolean
}

export function renderPage(data: PageData): string {
  return renderApplication(data, [renderNotices('app-notices.txt')])
}

export function replayPage(title: string, recording: Recording): PageData {
  const packedRecording = gzipSync(JSON.stringify(recording)).toString('base64')
  return { title, features: null, packedRecording }
}

/** The page that runs its own cluster. Its worker runs `workerPrelude` before its own script. */
export function renderPlayground(
  data: Pick<PageData, 'title' | 'startLesson'>,
  workerPrelude: string,
): string {
  const packed = gzipSync(workerPrelude + readAsset('worker.js')).toString('base64')
  const worker = element('script', { type: 'application/gzip', id: WORKER_SCRIPT_ID }, packed)
  const parts = [worker, renderNotices('playground-notices.txt')]
  return renderApplication({ ...data, features: null, isPlayground: true }, parts)
}

function renderApplication(data: PageData, parts: readonly string[]): string {
  const [script, style] = [readAsset('app.js'), readAsset('app.css')]
  const body = [
    '<div id="app"></div><noscript>This page requires JavaScript.</noscript>',
    renderJson(PAGE_DATA_ID, data),
    ...parts,
    element('script', { type: 'module' }, script),
  ]
  return renderDocument({ title: data.title, style, script, body, hasWorker: data.isPlayground })
}

function renderJson(id: string, value: unknown): string {
  // Without "<", no text in the data can end the element or open a comment.
  const json = JSON.stringify(value).replaceAll('<', String.raw`\u003c`)
  return element('script', { type: 'application/json', id }, json)
}

/** The licenses of the bundled libraries, which must accompany every copy of the page. */
function renderNotices(asset: string): string {
  return element('template', { id: 'third-party-notices' }, escapeMarkup(readAsset(asset)))
}

/**
 * The content security policy allows only the page's script and style, and either its worker or
 * requests to its origin. The worker inherits the policy.
 */
export function renderDocument({ title, style, script, body, hasWorker }: DocumentParts): string {
  const policy =
    `default-src 'none'; script-src ${hashOf(script)}; style-src ${hashOf(style)}; ` +
    `${hasWorker === true ? 'worker-src blob:' : "connect-src 'self'"}; ` +
    "img-src data:; base-uri 'none'; form-action 'none'"
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<link rel="icon" href="data:,">',
    element('title', {}, escapeMarkup(`${title} · Kafkette`)),
    element('style', {}, style),
    `<body>${body.join('\n')}`,
    '</body></html>\n',
  ].join('\n')
}

export function readAsset(name: string): string {
  const root = import.meta.url.endsWith('.ts') ? '../../dist' : '../..'
  try {
    const bytes = readFileSync(new URL(`${root}/dashboard/${name}.gz`, import.meta.url))
    return gunzipSync(bytes).toString()
  } catch (error) {
    const text = `The dashboard has not been built: ${messageOf(error)}\n  hint: run "npm run build"`
    throw new KafketteError('NO_DASHBOARD', text, { cause: error })
  }
}

function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`
}
