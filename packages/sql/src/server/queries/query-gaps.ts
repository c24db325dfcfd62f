import type { Client } from '@ottla/client'
import { checkPositions, gapOf, isReplaced } from '@ottla/client/parts'
import type { Logger } from '@ottla/platform'
import { type Gap, type GapListing, type GapPolicy, gapKinds } from '@ottla/platform/gaps'
import { StreamsError } from '@ottla/streams'
import type { PersistentQuery } from '../../catalog/command.ts'
import { REPARTITION_SETTING } from '../../catalog/key-placement.ts'
import { APPLY_AGAIN } from '../../catalog/live-view.ts'
import { listSteps, type QueryPlan } from '../../catalog/query-plan.ts'
import { isRebuildable } from '../../plan/replace.ts'
import { formatName } from '../../syntax/format-expression.ts'
import { type SqlType, structType } from '../../types/sql-type.ts'
import type { CommandStore } from '../commands/command-state.ts'
import { type GapEvent, toGapCommand } from '../commands/gap-commands.ts'

/** Returns the steps that compute the result of a query again. */
export function adviseRebuild(
  { id, sink, plan, isInsert, rebuild }: PersistentQuery,
  cause?: 'types' | 'lost-input',
): string {
  const settings = `SET '${REPARTITION_SETTING}'='always'; SET 'auto.offset.reset'='earliest';`
  // A table's own start wins over the setting.
  const startsAtEnd = listSteps(plan.step).some((step) => step.kind === 'source' && step.flink?.startup === 'latest')
  const hint = startsAtEnd ? " with /*+ OPTIONS('scan.startup.mode'='earliest-offset') */ after each source" : ''
  if (plan.target.view !== undefined) return APPLY_AGAIN
  if (isInsert)
    return `Run TERMINATE ${id}; ${settings} and then its INSERT again${hint}, into a new topic if its rows must not repeat`
  if (cause === 'types' || !isRebuildable(plan))
    return `Run ${settings} first. Create the stream or table under another name, and when that has caught up, switch to it with ALTER ... SWAP WITH`
  if (rebuild) return `Run TERMINATE ${id}; and start the rebuild again`
  return cause === 'lost-input'
    ? `Run REBUILD PARTIAL TABLE ${formatName(sink)}; to compute the table from the records that its sources have now`
    : `Run REBUILD TABLE ${formatName(sink)}; to compute the table again`
}

const CHECK_TIMEOUT_MS = 5000

/** The gaps of a query's formats, whose own remedy names the type or the property to change. */
const VALUE_CODES = new Set([
  'VALUE_OUT_OF_RANGE',
  'PRECISION_LOST',
  'VALUE_REPLACED',
  'FIELD_DROPPED',
  'CHANGE_NOT_APPLIED',
  'CHANGE_MAYBE_NOT_APPLIED',
  'LARGE_VALUE_LOST',
])

/** Returns whether an error, or one of its causes, is the stop at a gap. */
export function isStopAtGap(error: unknown): boolean {
  return error instanceof Error && ((error instanceof StreamsError && error.kind === 'gap') || isStopAtGap(error.cause))
}

/** Returns whether a gap is about a dropped field for which a replacement has given the query a column. */
export function hasGainedColumn(plan: QueryPlan, { code, subject }: Pick<Gap, 'code' | 'subject'>): boolean {
  if (code !== 'FIELD_DROPPED') return false
  return listSteps(plan.step).some((step) => {
    if (step.kind !== 'source' || !step.copiesAll || !subject.startsWith(`${step.source.name}.`)) return false
    const field = subject.slice(step.source.name.length + 1)
    return hasField(structType(step.source.columns.filter(({ role }) => role === 'value')), field)
  })
}

/** The path has the names of the enclosing structs, and then the field's name as the schema spells it. */
function hasField(type: SqlType, path: string): boolean {
  if (type.kind === 'ARRAY') return hasField(type.element, path)
  if (type.kind === 'MAP') return hasField(type.value, path)
  if (type.kind !== 'STRUCT') return false
  return type.fields.some(({ name, type: inner }) =>
    path.startsWith(`${name}.`)
      ? hasField(inner, path.slice(name.length + 1))
      : name === path || name === path.toUpperCase(),
  )
}

interface QueryGapsParts {
  readonly client: Client
  readonly logger: Logger
  commands(): CommandStore
  /** Called when this server has stored an event. */
  onChange(): void
}

/** Keeps the gaps of persistent queries in the command topic until somebody acknowledges them. */
export class QueryGaps {
  readonly #parts: QueryGapsParts
  #storing = Promise.resolve()
  /** The gaps of each query that are not known to be stored, by their codes and subjects. */
  readonly #unstored = new Map<string, Map<string, () => Promise<void>>>()

  constructor(parts: QueryGapsParts) {
    this.#parts = parts
  }

  /** Resolves when the gaps that were reported so far are stored, or that has failed. */
  get stored(): Promise<void> {
    return this.#storing
  }

  list(queryId: string): GapListing[] {
    return this.#ledgerOf(queryId).list()
  }

  /** Returns whether the query may go on, and stores the gap in the background. */
  report(queryId: string, found: Gap, policy: GapPolicy): GapPolicy {
    const { client, logger } = this.#parts
    if (this.#ledgerOf(queryId).isAcknowledged(found)) return 'continue'
    const decision = gapKinds[found.code].isCertain ? policy : 'continue'
    const query = this.#parts.commands().state.catalog.queries.get(queryId)
    const changesTypes = VALUE_CODES.has(found.code)
    const cause = changesTypes ? 'types' : found.code === 'TOPIC_RECREATED' ? 'lost-input' : undefined
    const remedy = [changesTypes && found.remedy, query && adviseRebuild(query, cause)].filter(Boolean).join('. ')
    const gap = found.code === 'READER_OVERTAKEN' ? found : { ...found, remedy }
    const event = { queryId, gap, policy: decision, timeMs: client.clock.now() }
    // The command topic is kept forever, so a gap that is still open is not stored again.
    const isNew = () => decision === 'stop' || !this.#isOpen(queryId, gap)
    const [unstored, name] = [this.#unstored.get(queryId) ?? new Map(), `${gap.code} ${gap.subject}`]
    const store = async () => {
      if (isNew()) await this.#store(event)
      if (unstored.get(name) === store) unstored.delete(name)
      if (unstored.size === 0 && this.#unstored.get(queryId) === unstored) this.#unstored.delete(queryId)
    }
    this.#unstored.set(queryId, unstored.set(name, store))
    this.#storing = this.#storing
      .then(store)
      .catch((error: unknown) => logger.error({ queryId, gap, error }, 'could not store a gap of a query'))
    return decision
  }

  /** Resolves when a query's gaps are stored, and tries those again that have failed. The query commits only after that. */
  async storeAll(queryId: string): Promise<void> {
    if (!this.#unstored.has(queryId)) return
    await this.#storing
    for (const store of [...(this.#unstored.get(queryId)?.values() ?? [])]) await store()
  }

  /** Returns the gaps of sources that were created again. A query without state has no other trace of that. */
  async findRecreated(queryId: string, inputIds: Readonly<Record<string, string>>): Promise<Gap[]> {
    const { client } = this.#parts
    await client.admin.topics.describe(Object.keys(inputIds))
    const starts = Object.entries(inputIds).map(([topic, topicId]) => ({ topic, topicId, partition: 0, offset: 0 }))
    const unjudged = starts.filter(({ topic, topicId }) => {
      const gap = { code: 'TOPIC_RECREATED', subject: topic, at: client.metadata.topic(topic)?.id } as const
      return isReplaced(client, { topic, topicId }) && !this.#ledgerOf(queryId).isAcknowledged(gap)
    })
    const verdicts = await checkPositions(client.cluster, unjudged)
    // Streams meets the other findings at the query's own offsets.
    return verdicts.flatMap((verdict) => (verdict.kind === 'recreated' ? gapOf(verdict)! : []))
  }

  /**
   * Retention overtakes many partitions together, but a query stops at the first. This reports the others, so that they
   * need not be found and acknowledged one restart after another. It never rejects.
   */
  async reportOtherOvertaken(queryId: string, groupId: string, topics: readonly string[]): Promise<void> {
    const { client, logger } = this.#parts
    await this.stored
    if (!this.list(queryId).some(({ code }) => code === 'READER_OVERTAKEN')) return
    try {
      const committed = (await client.admin.groups.committed(groupId)).filter(({ topic }) => topics.includes(topic))
      const positions = committed.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
      for (const verdict of await checkPositions(client.cluster, positions, { timeoutMs: CHECK_TIMEOUT_MS }))
        if (verdict.kind === 'overtaken') this.report(queryId, gapOf(verdict)!, 'stop')
    } catch (error) {
      logger.warn({ queryId, error }, 'could not check the other partitions of a stopped query')
    }
  }

  /** Returns false if the query has no such gap. */
  async acknowledge(queryId: string, id: string): Promise<boolean> {
    const isKnown = this.#ledgerOf(queryId).entries.some((entry) => entry.id === id)
    if (this.list(queryId).some((open) => open.id === id)) await this.#store({ queryId, acknowledgedId: id })
    return isKnown
  }

  async #store(event: GapEvent): Promise<void> {
    const commands = this.#parts.commands()
    await commands.append(async () => {
      const { isTerminated, catalog } = commands.state
      return { entry: isTerminated || !catalog.queries.has(event.queryId) ? undefined : toGapCommand(event) }
    })
    this.#parts.onChange()
  }

  #isOpen(queryId: string, gap: Gap): boolean {
    return this.list(queryId).some(({ code, subject }) => code === gap.code && subject === gap.subject)
  }

  #ledgerOf(queryId: string) {
    return this.#parts.commands().state.gaps.of(queryId)
  }
}
