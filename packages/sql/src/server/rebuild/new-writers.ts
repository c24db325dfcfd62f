import type { Catalog } from '../../catalog/catalog.ts'
import { isShadow, type PersistentQuery } from '../../catalog/command.ts'
import { isFlinkPlan, listSteps } from '../../catalog/query-plan.ts'
import { inputTopicsOf } from '../queries/query-application.ts'
import type { ServiceContext } from '../service-context.ts'

/**
 * Returns the queries that feed a rebuild through topics that the old query did not read, each after those that feed it.
 * Such a topic can have all of its own records, and still lack a part of the table's history.
 */
export function listNewWriters(catalog: Catalog, query: PersistentQuery, oldId: string): PersistentQuery[] {
  const old = catalog.queries.get(oldId)
  const seen = new Set([query.plan.target.topic, ...(old ? inputTopicsOf(old) : [])])
  // A query of Flink's dialect has its own start positions, and commits no offsets for its lookups.
  const candidates = [...catalog.queries.values()].filter(
    (one) => one.plan.writesTopic && !isShadow(one) && !isFlinkPlan(one.plan.step),
  )
  const visit = (topic: string): PersistentQuery[] => {
    if (seen.has(topic)) return []
    seen.add(topic)
    const writers = candidates.filter(({ plan }) => plan.target.topic === topic)
    return writers.flatMap((writer) => [...inputTopicsOf(writer).flatMap(visit), writer])
  }
  return inputTopicsOf(query).flatMap(visit)
}

/** Returns whether a query skips the records that a stream had before the query was created. */
export function startsAtEnd({ settings }: ServiceContext, query: PersistentQuery): boolean {
  return (
    settings.withStored(query.settings).get('ksql.streams.auto.offset.reset') !== 'earliest' &&
    listSteps(query.plan.step).some((step) => step.kind === 'source' && step.source.type === 'STREAM' && !step.start)
  )
}
