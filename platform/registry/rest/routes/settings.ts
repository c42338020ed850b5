// The config and the mode. Without a subject in the path, a route applies to the whole context.
import { RegistryError } from '../../client/registry-types.ts'
import type { RegistryNode } from '../../registry-node.ts'
import { subjectNotFound } from '../../service/lookups.ts'
import { changeMode } from '../../service/mode-change.ts'
import { checkWritable, modeOf } from '../../service/subject-settings.ts'
import type { StoreRecord } from '../../store/records.ts'
import { contextOf, splitSubject } from '../../store/subject-name.ts'
import { configChangeOf, field } from '../request-body.ts'
import { validSubject, type RestRequest, type RegistryRoute } from '../route.ts'

const MODES = new Set(['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'])

export const SETTING_ROUTES: readonly RegistryRoute[] = [
  { call: 'GET /config/:subject?', handle: getConfig },
  { call: 'PUT /config/:subject?', writes: true, handle: putConfig },
  { call: 'DELETE /config/:subject?', writes: true, handle: deleteConfig },
  { call: 'GET /mode/:subject?', handle: getMode },
  { call: 'PUT /mode/:subject?', writes: true, handle: putMode },
  { call: 'DELETE /mode/:subject?', writes: true, handle: deleteMode },
]

function getConfig(request: RestRequest, { state, registration }: RegistryNode): object {
  const { subject } = request
  const effective = registration.configOf(subject)
  if (subject === '' || request.flag('defaultToGlobal')) return effective
  const own = state.configs.get(subject)
  if (own !== undefined) return { compatibilityLevel: effective.compatibilityLevel, ...own }
  const text = `Subject '${subject}' does not have subject-level compatibility configured`
  throw new RegistryError(40408, text)
}

function putConfig(request: RestRequest, { store }: RegistryNode): Promise<object> {
  const subject = validSubject(request.subject, 'setting')
  const change = configChangeOf(request.body)
  const { compatibilityLevel: compatibility, ...others } = change
  return store.write((state) => {
    checkWritable(state, subject)
    const value = { ...state.configs.get(subject), ...change }
    return { records: [{ type: 'CONFIG', subject, value }], result: { ...others, compatibility } }
  })
}

function deleteConfig({ subject }: RestRequest, node: RegistryNode): Promise<object> {
  return node.store.write((state) => {
    const effective = node.registration.configOf(subject)
    const old = subject === '' ? effective : state.configs.get(subject)
    if (old === undefined) throw subjectNotFound(subject)
    checkWritable(state, subject)
    const result = { compatibilityLevel: effective.compatibilityLevel, ...old }
    return { records: [{ type: 'CONFIG', subject, value: null }], result }
  })
}

function getMode(request: RestRequest, { state }: RegistryNode): object {
  const { subject } = request
  if (subject === '' || request.flag('defaultToGlobal')) return { mode: modeOf(state, subject) }
  const mode = state.modes.get(subject)
  if (mode !== undefined) return { mode }
  throw new RegistryError(40409, `Subject '${subject}' does not have subject-level mode configured`)
}

function putMode(request: RestRequest, node: RegistryNode): Promise<object> {
  const subject = validSubject(request.subject, 'setting')
  const { body } = request
  const mode = field(body, 'mode', 'string')?.toUpperCase() ?? null
  // A null or absent mode clears the setting, but a misspelled field must not.
  if (mode === null ? Object.keys(body).some((name) => name !== 'mode') : !MODES.has(mode)) {
    throw new RegistryError(42204, 'Invalid mode. Valid values are READWRITE, READONLY and IMPORT.')
  }
  checkModeMutable(node)
  return node.store.write((state) => ({
    records: changeMode(state, subject, mode, request.flag('force')),
    result: { mode: mode ?? undefined },
  }))
}

function deleteMode(request: RestRequest, node: RegistryNode): Promise<object> {
  const { subject } = request
  const isRecursive = request.flag('recursive') && splitSubject(subject).name === ''
  checkModeMutable(node)
  return node.store.write((state) => {
    if (subject !== '' && !isRecursive && !state.modes.has(subject)) throw subjectNotFound(subject)
    const removed = [...state.modes.keys()].filter((each) =>
      isRecursive ? contextOf(each) === contextOf(subject) : each === subject,
    )
    const records = removed.map((each): StoreRecord => ({
      type: 'MODE',
      subject: each,
      value: null,
    }))
    return { records, result: { mode: modeOf(state, subject) } }
  })
}

function checkModeMutable({ config }: RegistryNode): void {
  if (!config.isModeMutable) throw new RegistryError(42205, 'Mode changes are not allowed')
}
