import { KafkaError } from '@ottla/protocol'
import { isNewInFlink, type PlanContext } from '../../plan/context.ts'
import { applicationIdOf } from '../queries/query-application.ts'
import type { ServiceContext } from '../service-context.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'

const GUARANTEE = 'ksql.streams.processing.guarantee'

/** Makes a new query of Flink's dialect exactly once, unless the setting is explicit or the server may not use transactions. */
export async function withFlinkGuarantee(
  context: PlanContext,
  { client, settings }: ServiceContext,
): Promise<PlanContext> {
  if (!isNewInFlink(context) || GUARANTEE in context.settings) return context
  const producer = client.producer({ transactionalId: applicationIdOf(settings, 'probe') })
  try {
    await producer.begin()
    await producer.abort()
    return { ...context, overrides: { ...context.overrides, [GUARANTEE]: 'exactly_once_v2' } }
  } catch (error) {
    if (error instanceof KafkaError && error.errorName === 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED') return context
    throw error
  } finally {
    await producer.close({ timeoutMs: 0 })
  }
}

/** Returns a warning if a persistent query of Flink's dialect lacks the guarantee, and nobody has chosen that. */
export function warnOfGuarantee(queryId: string, settings: SqlSettings): string[] {
  if (settings.get('ksql.dialect') !== 'flink' || GUARANTEE in settings.forPlans) return []
  return [
    `Unlike in Flink, a crash can count rows twice. Allow the server the transactional ids that start with ${applicationIdOf(settings, queryId)}, and run: ALTER QUERY ${queryId} SET 'processing.guarantee'='exactly_once_v2';`,
  ]
}
