import type { Incompatibility, ParsedSchema } from '../formats/schema-format.ts'
import type { SchemaMetadata, SchemaVersion } from '../store/records.ts'
import type { SchemaParser } from './parsing.ts'
import type { EffectiveConfig } from './subject-settings.ts'

const SHOWN_CHARACTERS = 10_240

/**
 * Returns the reasons why a schema may not follow `earlier`, which is sorted oldest first. The
 * result is empty if the schema is compatible.
 */
export async function checkCompatibility(
  parser: SchemaParser,
  candidate: { readonly parsed: ParsedSchema; readonly metadata: SchemaMetadata | undefined },
  earlier: readonly SchemaVersion[],
  config: EffectiveConfig,
): Promise<readonly string[]> {
  const { compatibilityLevel: level, compatibilityGroup: group } = config
  if (level === 'NONE') return []
  const groupOf = (metadata?: SchemaMetadata): unknown => group && metadata?.properties?.[group]
  const inGroup = earlier.filter(
    ({ metadata }) => groupOf(metadata) === groupOf(candidate.metadata),
  )
  const compared = level.endsWith('_TRANSITIVE') ? inGroup.toReversed() : inGroup.slice(-1)
  for (const old of compared) {
    const messages =
      old.schemaType === candidate.parsed.type
        ? compare(candidate.parsed, await parser.parseStored(old), config)
        : ['Incompatible because of different schema type']
    if (messages.length === 0) continue
    return [
      ...messages,
      `{oldSchemaVersion: ${old.version}}`,
      `{oldSchema: '${old.schema.slice(0, SHOWN_CHARACTERS)}'}`,
      `{validateFields: 'false', compatibility: '${level}'}`,
    ]
  }
  return []
}

function compare(
  next: ParsedSchema,
  old: ParsedSchema,
  { compatibilityLevel: level, compatibilityPolicy }: EffectiveConfig,
): readonly string[] {
  const isLenient = compatibilityPolicy === 'LENIENT'
  const forward = level.startsWith('BACKWARD')
    ? []
    : old.findIncompatibilities(next, { reader: 'old', isLenient })
  const backward = level.startsWith('FORWARD')
    ? []
    : next.findIncompatibilities(old, { reader: 'new', isLenient })
  return [...forward, ...backward].map(formatIncompatibility)
}

function formatIncompatibility({
  errorType,
  description,
  additionalInfo,
}: Incompatibility): string {
  const more = additionalInfo === undefined ? '' : `, additionalInfo:'${additionalInfo}'`
  return `{errorType:'${errorType}', description:'${description}'${more}}`
}
