// The parameters of the URL fragment that select a run, such as `lesson=acks&seed=3`.
import type { Setup } from '../../model/playground.ts'

export type RunRequest =
  | { readonly setup: Setup; readonly seed: number }
  | { readonly link: string; readonly atMs?: number }

export const DEFAULT_SEED = 1
export const MAX_SEED = 2 ** 32 - 1
/** The run of a URL without parameters. */
export const WELCOME: RunRequest = { setup: { kind: 'welcome' }, seed: DEFAULT_SEED }

const SELECTORS = ['run', 'lesson', 'challenge', 'scenario', 'sandbox'] as const
/** Precedes the name of a lesson's setting. */
const SETTING = 'set.'
/** The parameter that selects an item of the view. */
const VIEW_ITEM = 'id'

/** Null if the parameters select no run. Throws if they are malformed. */
export function parseRunRequest(query: URLSearchParams): RunRequest | null {
  const names = [...query.keys()].filter((name) => name !== VIEW_ITEM)
  if (names.length === 0) return null
  const [kind, other] = SELECTORS.filter((name) => query.has(name))
  if (kind === undefined || other !== undefined) {
    throw new Error(`Expected exactly one of the parameters ${SELECTORS.join(', ')}`)
  }
  const seen = new Set<string>()
  for (const name of names) {
    const isSetting = kind === 'lesson' && name.startsWith(SETTING)
    if (name !== kind && name !== (kind === 'run' ? 'at' : 'seed') && !isSetting) {
      throw new Error(`The parameter "${name}" cannot be combined with "${kind}"`)
    }
    if (seen.has(name)) throw new Error(`The parameter "${name}" is given twice`)
    seen.add(name)
  }
  const value = query.get(kind) ?? ''
  if (kind === 'run') {
    const at = query.get('at')
    return at === null ? { link: value } : { link: value, atMs: parseTime(at) }
  }
  const seed = parseSeed(query.get('seed') ?? String(DEFAULT_SEED))
  if (kind === 'sandbox') {
    if (value !== '') throw new Error('The parameter "sandbox" takes no value')
    return { setup: { kind }, seed }
  }
  const settings = [...query].flatMap(([name, text]) =>
    name.startsWith(SETTING) ? [[name.slice(SETTING.length), text] as const] : [],
  )
  const changed = settings.length > 0 && { settings: Object.fromEntries(settings) }
  return { setup: { kind, name: value, ...changed }, seed }
}

export function formatRunRequest(request: RunRequest): Record<string, string> {
  if ('link' in request) {
    return { run: request.link, ...(request.atMs !== undefined && { at: String(request.atMs) }) }
  }

  const { setup, seed } = request
  if (setup.kind === 'welcome') return {}

  const settings = Object.entries((setup.kind === 'lesson' && setup.settings) || {})
  return {
    [setup.kind]: setup.kind === 'sandbox' ? '' : setup.name,
    ...(seed !== DEFAULT_SEED && { seed: String(seed) }),
    ...Object.fromEntries(settings.map(([name, value]) => [SETTING + name, value])),
  }
}

export function namesRun(query: URLSearchParams): boolean {
  return SELECTORS.some((name) => query.has(name))
}

function parseSeed(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_SEED) return Number(text)
  throw new Error(`Expected "seed" to be an integer from 0 to ${MAX_SEED}, not "${text}"`)
}

function parseTime(text: string): number {
  if (/^\d{1,15}(\.\d+)?$/.test(text)) return Number(text)
  throw new Error(`Expected "at" to be a time in milliseconds, not "${text}"`)
}
