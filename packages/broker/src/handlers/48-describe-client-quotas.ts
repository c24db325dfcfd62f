import { QuotaEntityType } from '@ottla/controller'
import type { ClientQuotaImage } from '@ottla/metadata'
import { errorCodes, KafkaError } from '@ottla/protocol'
import {
  type DescribeClientQuotasRequest,
  type DescribeClientQuotasResponse,
  describeClientQuotasApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'

const MatchType = { EXACT: 0, DEFAULT: 1, ANY: 2 } as const
const { USER, CLIENT_ID, IP } = QuotaEntityType
const ENTITY_TYPES: readonly string[] = [USER, CLIENT_ID, IP]

type Component = DescribeClientQuotasRequest['components'][number]

/** Handles DescribeClientQuotas: returns the quotas of the entities that match a filter (KIP-546). */
export const handler = defineHandler<DescribeClientQuotasRequest, DescribeClientQuotasResponse>({
  api: describeClientQuotasApi,

  handle({ components, strict }, { access }) {
    const { image } = access.cluster('DESCRIBE_CONFIGS').metadata
    try {
      checkFilter(components)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { errorCode: error.code, errorMessage: error.message, entries: null }
    }
    const entries = [...image.clientQuotas.values()]
      .filter(({ entity }) => isMatch(entity, components, strict))
      .map(({ entity, quotas }) => ({
        entity: entity.map(({ type, name }) => ({ entityType: type, entityName: name })),
        values: [...quotas].map(([key, value]) => ({ key, value })),
      }))
    return { errorCode: errorCodes.NONE, errorMessage: '', entries }
  },

  failed: (_request, errorCode) => ({ errorCode, errorMessage: null, entries: null }),
})

function checkFilter(components: readonly Component[]): void {
  const seen = new Set<string>()
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') throw new KafkaError('INVALID_REQUEST', 'the type of an entity is empty')
    if (seen.has(entityType))
      throw new KafkaError('INVALID_REQUEST', `entity type ${entityType} is in the filter twice`)
    seen.add(entityType)
    if (matchType < MatchType.EXACT || matchType > MatchType.ANY) {
      throw new KafkaError('INVALID_REQUEST', `match type ${matchType} is unknown`)
    }
    if (matchType === MatchType.EXACT && match === null) {
      throw new KafkaError('INVALID_REQUEST', `an exact match on ${entityType} requires a name`)
    }
    if (matchType !== MatchType.EXACT && match !== null) {
      throw new KafkaError('INVALID_REQUEST', `match type ${matchType} of ${entityType} takes no name`)
    }
  }
  for (const type of seen) {
    if (!ENTITY_TYPES.includes(type)) throw new KafkaError('UNSUPPORTED_VERSION', `entity type ${type} is unknown`)
  }
  if (seen.has(IP) && (seen.has(USER) || seen.has(CLIENT_ID))) {
    throw new KafkaError('INVALID_REQUEST', 'an IP filter cannot be combined with a user or client id filter')
  }
}

/** Whether an entity matches every filter component. With `strict`, it must have no other components. */
function isMatch(entity: ClientQuotaImage['entity'], components: readonly Component[], strict: boolean): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, matchType, match }) => {
    const part = entity.find(({ type }) => type === entityType)
    if (part === undefined) return false
    return matchType === MatchType.ANY || part.name === match
  })
}
