// Loaded only if the cluster has a schema registry.
import type { RegistryClient } from '../../../platform/registry/client/registry-client.ts'
import { versionsOf } from '../../../platform/registry/service/lookups.ts'
import { route, type Route } from '../../../fixture/control/route.ts'
import { NUMBER, STRING } from '../../../fixture/control/schema.ts'
import type { SchemaRegistry } from '../../../fixture/registry/schema-registry.ts'
import type { SubjectDetail } from '../../model/responses.ts'

export function registryRoutes(registry: SchemaRegistry): readonly Route[] {
  const { client } = registry.components
  return [
    route('GET /subjects', 'Lists the subjects.', {}, () => client.request('GET', '/subjects')),
    route('GET /subject', 'Describes a subject.', { subject: STRING }, (_, { subject }) =>
      describeSubject(registry, subject),
    ),
    route(
      'GET /schema',
      'Returns the schema that has an ID in the context of a subject.',
      { subject: STRING, id: NUMBER },
      (_, { subject, id }) => client.schema(id, subject),
    ),
  ]
}

/** Prefers the registry's memory, because the REST API lists versions only with their schemas. */
async function describeSubject(registry: SchemaRegistry, subject: string): Promise<SubjectDetail> {
  const node = registry.currentNode()
  if (node === undefined) return requestSubject(registry.components.client, subject)

  return {
    compatibility: node.registration.configOf(subject).compatibilityLevel,
    versions: versionsOf(node.state, subject)
      .map(({ version, id, schemaType }) => ({ version, id, type: schemaType }))
      .reverse(),
  }
}

async function requestSubject(client: RegistryClient, subject: string): Promise<SubjectDetail> {
  const name = encodeURIComponent(subject)
  const numbers = await client.request<number[]>('GET', `/subjects/${name}/versions`)
  const config = await client.request<{ compatibilityLevel: string }>(
    'GET',
    `/config/${name}?defaultToGlobal=true`,
  )

  const versions: SubjectDetail['versions'][number][] = []
  for (const version of numbers.toReversed()) {
    const { id, schemaType = 'AVRO' } = await client.version(subject, version)
    versions.push({ version, id, type: schemaType })
  }
  return { compatibility: config.compatibilityLevel, versions }
}
