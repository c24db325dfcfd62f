import type { PersistentQuery } from '../../catalog/command.ts'
import { hasTiming, isFlinkPlan, isTableStep, listSteps, type Step } from '../../catalog/query-plan.ts'
import type { Source } from '../../catalog/source.ts'

/** The place of a query among the persistent queries that feed it and that it feeds. */
export interface QueryChain {
  /** The queries that write each topic before the query. It is empty if the query waits for none. */
  readonly writers: ReadonlyMap<string, readonly PersistentQuery[]>
  /** True if the query holds results for which a window of a later query waits. */
  readonly isAwaited: boolean
  /** True if a TIMESTAMP column may replace the times of rows between two of the queries. */
  readonly changesTime?: boolean
}

export const NO_CHAIN: QueryChain = { writers: new Map(), isAwaited: false }

/** Returns whether the query's results depend on records arriving in time order. */
export function hasWindow(last: Step): boolean {
  return listSteps(last).some(
    (step) =>
      hasTiming(step) ||
      (step.kind === 'aggregate' && step.window !== undefined) ||
      (step.kind === 'join' && step.within !== undefined) ||
      (step.kind === 'deduplicate' && step.withinMs !== undefined),
  )
}

export function isSameChain(a: QueryChain, b: QueryChain): boolean {
  const describe = ({ writers }: QueryChain) =>
    [...writers.values()]
      .flat()
      .map(({ id }) => id)
      .join()
  return a.isAwaited === b.isAwaited && describe(a) === describe(b)
}

/** Connects the persistent queries of a service by their topics. */
export class QueryChains {
  readonly #writers = new Map<string, PersistentQuery[]>()
  readonly #earlier = new Map<Step, ReadonlySet<Source>>()
  /** The topics from which rows reach a window. */
  readonly #awaited = new Set<string>()
  readonly #writtenTopics: ReadonlySet<string>

  constructor(queries: readonly PersistentQuery[], writtenTopics: ReadonlySet<string> = new Set()) {
    this.#writtenTopics = writtenTopics
    for (const query of queries) {
      const { writesTopic, target } = query.plan
      if (writesTopic && query.rebuild === undefined)
        this.#writers.set(target.topic, [...(this.#writers.get(target.topic) ?? []), query])
    }
    for (const { plan } of queries)
      if (hasWindow(plan.step)) for (const { topic } of this.#findEarlierSources(plan.step)) this.#awaited.add(topic)
  }

  /** A push query has no `target`. */
  find({ step, target }: { readonly step: Step; readonly target?: Source }): QueryChain {
    const steps = listSteps(step)
    const tables = steps.flatMap((one) => (one.kind === 'join' && !isTableStep(one) ? one.right : []))
    const writers = new Map<string, PersistentQuery[]>()
    let changesTime = false
    for (const { topic, timestamp } of (hasWindow(step) ? [step] : tables).flatMap((one) => [
      ...this.#findEarlierSources(one),
    ])) {
      // The queries of a cycle would wait for each other.
      const found = this.#writers
        .get(topic)
        ?.filter(({ plan }) => ![...this.#findEarlierSources(plan.step)].some((one) => one.topic === topic))
      // The topic of a terminated query is still out of order.
      if (this.#writtenTopics.has(topic)) writers.set(topic, found ?? [])
      if (found?.some(({ plan }) => timestamp ?? plan.target.timestamp)) changesTime = true
    }
    return {
      writers,
      changesTime,
      // In Flink's dialect, the watermark alone closes a window, even if its task gets no later record.
      isAwaited:
        (isFlinkPlan(step) && hasWindow(step)) ||
        (target !== undefined && this.#awaited.has(target.topic) && steps.some(holdsResults)),
    }
  }

  #findEarlierSources(last: Step): ReadonlySet<Source> {
    const known = this.#earlier.get(last)
    if (known !== undefined) return known
    const [steps, sources] = [new Set([last]), new Set<Source>()]
    // Iterating over a set also visits the entries that the loop adds.
    for (const step of steps) {
      for (const { source } of listSteps(step).filter((one) => one.kind === 'source')) {
        sources.add(source)
        for (const { plan } of this.#writers.get(source.topic) ?? []) steps.add(plan.step)
      }
    }
    this.#earlier.set(last, sources)
    return sources
  }
}

function holdsResults(step: Step): boolean {
  if (step.kind === 'aggregate') return step.isFinal
  return step.kind === 'join' && step.type !== 'INNER' && step.within?.graceMs !== undefined
}
