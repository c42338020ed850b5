import { describeClientQuotasApi } from '../../wire/messages/48-describe-client-quotas.ts'
import { alterClientQuotasApi } from '../../wire/messages/49-alter-client-quotas.ts'
import { describeUserScramCredentialsApi } from '../../wire/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentialsApi } from '../../wire/messages/51-alter-user-scram-credentials.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { AdminOperations } from './admin-channel.ts'
import { firstError, KafkaError } from '../kafka-error.ts'

const MatchType = { EXACT: 0, DEFAULT: 1, ANY: 2 } as const

export type QuotaEntityType = 'user' | 'client-id' | 'ip'

/** Maps entity types to names. A null name is the default entity of that type. */
export type QuotaEntity = ReadonlyMap<string, string | null>

export interface QuotaFilter {
  readonly type: QuotaEntityType
  /** Null matches the default entity, and undefined matches any entity. */
  readonly name: string | null | undefined
}

export interface QuotaDescription {
  readonly entity: QuotaEntity
  readonly values: ReadonlyMap<string, number>
}

export interface ScramDescription {
  readonly user: string
  readonly error: KafkaError | null
  /** Mechanisms: 1 is SCRAM-SHA-256, 2 is SCRAM-SHA-512. */
  readonly credentials: readonly { readonly mechanism: number; readonly iterations: number }[]
}

export interface ScramUpsertion {
  readonly mechanism: number
  readonly iterations: number
  readonly salt: Buffer
  readonly saltedPassword: Buffer
}

/** Manages client quotas and SCRAM credentials. */
export class AdminQuotas extends AdminOperations {
  /** Returns the quotas of matching entities that have exactly the filters' entity types. */
  async describe(filters: readonly QuotaFilter[]): Promise<readonly QuotaDescription[]> {
    const { body } = await this.channel.request({
      what: 'describe client quotas',
      to: 'any',
      api: describeClientQuotasApi,
      body: () => ({
        components: filters.map(({ type, name }) => ({
          entityType: type,
          matchType: matchTypeOf(name),
          match: name ?? null,
        })),
        strict: true,
      }),
      check: (response) => firstError([response]),
    })
    return (body.entries ?? []).map(({ entity, values }) => ({
      entity: new Map(entity.map(({ entityType, entityName }) => [entityType, entityName])),
      values: new Map(values.map(({ key, value }) => [key, value])),
    }))
  }

  /** Sets the quotas of one entity. A null value removes that quota. */
  async alter(entity: QuotaEntity, values: ReadonlyMap<string, number | null>): Promise<void> {
    await this.channel.request({
      what: 'alter client quotas',
      to: 'controller',
      api: alterClientQuotasApi,
      body: () => ({
        entries: [
          {
            entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
            ops: [...values].map(([key, value]) => ({
              key,
              value: value ?? 0,
              remove: value === null,
            })),
          },
        ],
        validateOnly: false,
      }),
      check: (response) => firstError(response.entries),
    })
  }

  /** Describes `users`, or all users if the list is empty. Omits users without credentials. */
  async describeScram(users: readonly string[]): Promise<readonly ScramDescription[]> {
    const { body } = await this.channel.request({
      what: 'describe SCRAM credentials',
      to: 'any',
      api: describeUserScramCredentialsApi,
      body: () => ({ users: users.length === 0 ? null : users.map((name) => ({ name })) }),
      check: (response) => firstError([response]),
    })
    return body.results
      .filter(({ errorCode }) => errorCode !== ErrorCode.RESOURCE_NOT_FOUND)
      .map(({ user, errorCode, errorMessage, credentialInfos }) => ({
        user,
        error: errorCode === ErrorCode.NONE ? null : new KafkaError(errorCode, errorMessage),
        credentials: credentialInfos,
      }))
  }

  /**
   * Resolves once every broker has exactly `credentials` credentials for each user. Brokers apply
   * a change shortly after the controller responds.
   */
  async untilBrokersKnowUsers(users: readonly string[], credentials: number): Promise<void> {
    await this.channel.requestAll({
      what: `wait for the brokers to load the credentials of ${users.join(', ')}`,
      api: describeUserScramCredentialsApi,
      body: () => ({ users: users.map((name) => ({ name })) }),
      check: ({ results }) =>
        results.every(({ credentialInfos }) => credentialInfos.length === credentials)
          ? null
          : new KafkaError(ErrorCode.REQUEST_TIMED_OUT),
    })
  }

  /** Sets and deletes the SCRAM credentials of a user. `deletions` lists mechanism codes. */
  async alterScram(
    user: string,
    upsertions: readonly ScramUpsertion[],
    deletions: readonly number[],
  ): Promise<void> {
    await this.channel.request({
      what: `alter SCRAM credentials of ${user}`,
      to: 'controller',
      api: alterUserScramCredentialsApi,
      body: () => ({
        deletions: deletions.map((mechanism) => ({ name: user, mechanism })),
        upsertions: upsertions.map((each) => ({ name: user, ...each })),
      }),
      check: (response) => firstError(response.results),
    })
  }
}

function matchTypeOf(name: string | null | undefined): number {
  if (name === undefined) return MatchType.ANY
  return name === null ? MatchType.DEFAULT : MatchType.EXACT
}
