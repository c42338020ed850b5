import type { RegistryNode } from '../registry-node.ts'
import { isRetained } from '../service/lookups.ts'
import { guidOf } from '../store/content-hash.ts'
import { contentJson, type SchemaVersion } from '../store/records.ts'
import { contextOf, splitSubject } from '../store/subject-name.ts'
import type { RestRequest } from './route.ts'

/** The schema's text in the requested format. */
export async function textOf(
  version: SchemaVersion,
  request: RestRequest,
  { registration }: RegistryNode,
): Promise<string> {
  const format = request.query.get('format')?.toLowerCase()
  if (format !== 'serialized' || version.schemaType !== 'PROTOBUF') return version.schema
  const parsed = await registration.parser.parseStored(version)
  return parsed.serializedText?.() ?? version.schema
}

/** The response for a schema ID. */
export async function schemaJson(
  version: SchemaVersion,
  request: RestRequest,
  node: RegistryNode,
): Promise<object> {
  const schema = await textOf(version, request, node)
  const { schemaType, deleted } = version
  return {
    guid: guidOf(version),
    ...contentJson({ ...version, schema }),
    ...(node.config.apiVersion.isAtLeast('8.0') && { schemaType }),
    deleted,
  }
}

/** The response for a version of a subject. */
export async function versionJson(
  found: SchemaVersion,
  request: RestRequest,
  node: RegistryNode,
): Promise<object> {
  const { subject, version, id } = found
  const content = await schemaJson(found, request, node)
  return { subject, version, id, ...content }
}

/**
 * The response to a registration. Before 8.0 it has only the ID, except that from 7.5 it has a new
 * version whose text, metadata or rules the registry may have filled in.
 */
export async function registrationJson(
  found: SchemaVersion,
  request: RestRequest,
  node: RegistryNode,
  isAmended = false,
): Promise<object> {
  if (!node.config.apiVersion.isAtLeast(isAmended ? '7.5' : '8.0')) return { id: found.id }
  return versionJson(found, request, node)
}

/** Whether a listing includes a version, given the parameters `deleted` and `deletedOnly`. */
export function isListed({ subject, deleted }: SchemaVersion, request: RestRequest): boolean {
  if (isRetained(subject)) return false
  return request.flag('deletedOnly') ? deleted : !deleted || request.flag('deleted')
}

/** The subjects that start with `prefix`, where `:*:` stands for every context. */
export function matchingSubjects(prefix: string, { state }: RegistryNode): readonly string[] {
  const isEverywhere = prefix.startsWith(':*:')
  const { context, name } = splitSubject(isEverywhere ? prefix.slice(3) : prefix)
  return state.subjects.filter(
    (subject) =>
      (isEverywhere || contextOf(subject) === context) &&
      splitSubject(subject).name.startsWith(name),
  )
}
