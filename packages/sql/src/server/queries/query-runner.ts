import { ClientError, isRetriableError } from '@ottla/client'
import { AssertionError, backoffAfter, classifyFailure, messageOf } from '@ottla/platform'
import { formatGap, type Gap, type GapListing, type GapPolicy } from '@ottla/platform/gaps'
import type { WorkStatus } from '@ottla/platform/internal/work-status'
import { adviseAtStoppingGap } from '@ottla/platform/internal/work-status'
import { KafkaError } from '@ottla/protocol'
import { KafkaStreams, type Pipeline, StreamsError, type TaskReport, type Topology } from '@ottla/streams'
import { FAIL_ON_ROW_SETTING, isShadow, type PersistentQuery } from '../../catalog/command.ts'
import { APPLY_AGAIN } from '../../catalog/live-view.ts'
import { listSteps } from '../../catalog/query-plan.ts'
import { isRebuildable } from '../../plan/replace.ts'
import type { RunEnvironment } from '../../run/environment.ts'
import { failAtRows, isFailedRow } from '../../run/failed-row.ts'
import type { TableReader } from '../../run/streams/table-reader.ts'
import { buildPersistentTopology } from '../../run/streams/topologies.ts'
import { type QueryFailure, type QueryStatus, slowestWatermark } from '../cluster/peers.ts'
import { completeMovedQuery, readTopicIds } from '../cluster/query-origin.ts'
import type { ServiceContext } from '../service-context.ts'
import { type QueryLog, toRunEnvironment } from './processing-logs.ts'
import { applicationIdOf, inputTopicsOf, stagingTopicOf, toStreamsOptions } from './query-application.ts'
import { NO_CHAIN, type QueryChain } from './query-chain.ts'
import { adviseRebuild, hasGainedColumn, isStopAtGap } from './query-gaps.ts'

/** A query that has run this long without a failure restarts after the shortest delay again. */
const STABLE_AFTER_MS = 300_000
/** Lookups are too frequent to ask the tasks for misplaced keys each time. */
const PLACEMENT_CACHE_MS = 1000

/** Builds the topology of a persistent query, and the options of its application. */
export function buildQuery(
  context: ServiceContext,
  query: PersistentQuery,
  log = context.logs.open(query.id),
  onGap?: (gap: Gap) => GapPolicy,
  onTableProblem?: RunEnvironment['onTableProblem'],
) {
  const settings = context.settings.withStored(query.settings)
  const { step, target } = query.plan
  const application = {
    applicationId: applicationIdOf(settings, query.id),
    settings,
    log,
    step,
    target,
    isPersistent: true,
  }
  const environment = failAtRows(toRunEnvironment(context, settings, log))
  const onValueGap = (gap: Gap) => {
    environment.onGap?.(gap)
    if (onGap?.(gap) === 'stop') throw new StreamsError('gap', formatGap(gap))
  }
  const topic = query.rebuild && stagingTopicOf(settings, query.id)
  return {
    ...buildPersistentTopology(query, { ...environment, onGap: onValueGap, onTableProblem }, topic),
    application,
  }
}

/** Returns where a query writes. It does not run while the last of its staged rows are copied. */
export function outputOf({ rebuild }: PersistentQuery): 'target' | 'staging' | 'nowhere' {
  return rebuild === undefined ? 'target' : rebuild.phase === 'closing' ? 'nowhere' : 'staging'
}

/** Describes the queries of a chain as Streams applications. */
export function toPipeline(context: ServiceContext, { writers, ...flags }: QueryChain): Pipeline {
  const describe = (query: PersistentQuery) => {
    const { topology, application } = buildQuery(context, query)
    return { topology, applicationId: application.applicationId }
  }
  return { ...flags, writers: new Map([...writers].map(([topic, queries]) => [topic, queries.map(describe)])) }
}

/** Runs one version of a persistent query on this server, and restarts it with a growing delay when it fails. */
export class QueryRunner {
  /** The running application and its table. It is undefined while the query waits for a restart. */
  current:
    | { readonly app: KafkaStreams; readonly topology: Topology; readonly table: TableReader | undefined }
    | undefined
  restartCount = 0
  readonly log: QueryLog
  readonly chain: QueryChain
  readonly #context: ServiceContext
  readonly #metSubjects = new Set<string>()
  /** Why a live view has stopped following some tables of its sync. */
  readonly #tableProblems = new Map<string, string>()
  readonly #stopping = new AbortController()
  readonly #errors: QueryFailure[] = []
  readonly #ended: Promise<void>
  #query: PersistentQuery
  /** The last failure, until the query runs again. */
  #failure: WorkStatus | undefined
  /** When the query last began to start or rebalance. It is undefined while the query runs. */
  #startingSinceMs: number | undefined
  #rebuildFailure: string | undefined
  #onUpdate: (() => void) | undefined
  #inputIds: Readonly<Record<string, string>> | undefined
  #placement = { isMisplaced: false, untilMs: 0 }

  /** The query starts when `after` has resolved. Two applications with the same id must not run in one process. */
  constructor(context: ServiceContext, query: PersistentQuery, after: Promise<void> | undefined, chain = NO_CHAIN) {
    this.chain = chain
    this.#context = context
    this.#query = query
    this.#startingSinceMs = context.client.clock.now()
    this.log = context.logs.open(query.id)
    this.#ended = this.#run(after)
  }

  get query(): PersistentQuery {
    return this.#query
  }

  get state(): QueryStatus['state'] {
    return this.#failure !== undefined || this.#stoppingGaps.length > 0 || this.#tableFailure !== undefined
      ? 'ERROR'
      : this.#query.isPaused
        ? 'PAUSED'
        : 'RUNNING'
  }

  get health(): WorkStatus {
    const { id, isPaused, plan } = this.#query
    const [gap] = this.#stoppingGaps
    if (gap !== undefined)
      return {
        state: 'stopped',
        reason: gap.message,
        remedy: plan.target.view ? APPLY_AGAIN : adviseAtStoppingGap(`ottla gaps acknowledge ${gap.id} --of ${id}`),
      }
    if (this.#failure !== undefined) return this.#failure
    const reason = this.#tableFailure
    if (reason !== undefined)
      return {
        state: 'stopped',
        reason,
        remedy: `Unless a migration is still running, fix the query or the table. ${APPLY_AGAIN}`,
      }
    if (isPaused)
      return { state: 'stopped', reason: 'a user has paused it', remedy: `Run: RESUME ${id};`, isRequested: true }
    const { rebuild } = this.#query
    if (this.#rebuildFailure !== undefined)
      return {
        state: 'stopped',
        reason: this.#rebuildFailure,
        remedy: 'Fix the cause. The rebuild continues by itself',
      }
    const outage = this.#listTasks().find((task) => task.outage)?.outage
    if (outage !== undefined) return { state: 'waiting', ...outage }
    if (rebuild !== undefined)
      return { state: 'waiting', reason: `its rebuild is in the phase ${rebuild.phase}`, sinceMs: null }
    if (this.#startingSinceMs === undefined) return { state: 'working' }
    return {
      state: 'waiting',
      reason: 'it is joining its group or restoring its state',
      sinceMs: this.#startingSinceMs,
    }
  }

  /** True if a task on this server has met a key in another partition than the plan expects. */
  get hasMisplacedKeys(): boolean {
    const nowMs = this.#context.client.clock.monotonicMs()
    if (!this.#placement.isMisplaced && nowMs >= this.#placement.untilMs)
      this.#placement = {
        isMisplaced: this.#describeMisplaced(this.#listTasks()).length > 0,
        untilMs: nowMs + PLACEMENT_CACHE_MS,
      }
    return this.#placement.isMisplaced
  }

  /** Takes over a PAUSE, a RESUME, or a change of the query's gaps. The plan must be the same. */
  update(query: PersistentQuery): void {
    if (query.rebuild !== this.#query.rebuild) this.#rebuildFailure = undefined
    this.#query = query
    if (query.isPaused || this.#stoppingGaps.length > 0) this.current?.app.pause()
    else this.current?.app.resume()
    this.#onUpdate?.()
  }

  /** Shows a failure in the query's health until the phase of its rebuild ends. */
  noteRebuildFailure(reason: string): void {
    this.#rebuildFailure = `its rebuild has failed: ${reason}`
  }

  /** Commits, leaves the group and closes the stores. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#onUpdate?.()
    await this.current?.app.close()
    await this.#ended
  }

  report(): QueryStatus {
    const tasks = this.#listTasks()
    const restoring = tasks.filter(({ role, stores }) => role === 'restoring' && stores.length > 0)
    const storeLags: Record<string, QueryStatus['storeLags'][string]> = {}
    for (const { store, partition, offset, endOffset, lag } of tasks.flatMap(({ stores }) => stores)) {
      const name = `${applicationIdOf(this.#context.settings, this.#query.id)}#${store}`
      const lags = storeLags[name] ?? { lagByPartition: {}, size: 0 }
      lags.lagByPartition[partition] = { currentOffsetPosition: offset, endOffsetPosition: endOffset, offsetLag: lag }
      lags.size++
      storeLags[name] = lags
    }
    return {
      storeLags,
      id: this.#query.id,
      state: this.state,
      health: this.health,
      errors: [
        ...this.#errors,
        ...this.#describeMisplaced(tasks),
        ...[this.#tableFailure ?? []]
          .flat()
          .map(
            (errorMessage) => ({ type: 'USER', timestamp: this.#context.client.clock.now(), errorMessage }) as const,
          ),
        ...this.#stoppingGaps.map((gap) => describeStop(this.#query.id, gap)),
      ],
      ...(restoring.length > 0 && {
        restoring: {
          tasks: restoring.length,
          remainingRecords: restoring.flatMap(({ stores }) => stores).reduce((sum, { lag }) => sum + lag, 0),
        },
      }),
      tasks: tasks.map(({ id, role, inputs, stores }) => ({
        taskId: id,
        isActive: role !== 'standby',
        stores: stores.map(({ store }) => store),
        topicOffsets: inputs.map(({ topic, partition, offset, committedOffset, lag }) => ({
          topicPartitionEntity: { topic, partition },
          endOffset: offset === null || lag === null ? -1 : offset + lag,
          committedOffset: committedOffset ?? -1,
        })),
      })),
      recordsPerSecond: tasks.reduce((sum, task) => sum + task.recordsPerSecond, 0),
      failedRecordCount: this.log.failedRecordCount,
      lateRecordCount: this.log.lateRecordCount,
      keylessRecordCount: this.log.keylessRecordCount,
      newerRowCount: this.log.newerRowCount,
      reorderedRowCount: this.log.reorderedRowCount,
      watermark: slowestWatermark(tasks.map(({ watermark, heldBy }) => ({ timestamp: watermark, heldBy }))),
    }
  }

  /** A task that has moved to another server reports its table there. */
  get #tableFailure(): string | undefined {
    if (this.#tableProblems.size === 0) return undefined
    const active = this.#listTasks().flatMap(({ role, inputs }) => (role === 'standby' ? [] : inputs))
    const [failure] = [...this.#tableProblems].filter(([topic]) => active.some((input) => input.topic === topic))
    return failure?.[1]
  }

  get #policy(): GapPolicy {
    // A rebuild that has missed records must not replace the table.
    if (isShadow(this.#query)) return 'stop'
    return this.#context.settings.withStored(this.#query.settings).get('ksql.streams.task.on.gap')
  }

  /** A gap that any server has met stops the query on all of them. */
  get #stoppingGaps(): GapListing[] {
    const { id, plan } = this.#query
    // A query that has met a gap with its current plan would only meet it again.
    const isFixed = (gap: GapListing) => !this.#metSubjects.has(gap.subject) && hasGainedColumn(plan, gap)
    const certain = this.#context.gaps.list(id).filter((gap) => gap.isCertain && !isFixed(gap))
    return certain.length > 0 && this.#policy === 'stop' ? certain : []
  }

  /** Returns whether it had to wait. */
  async #waitForAcknowledgements(): Promise<boolean> {
    await this.#context.gaps.stored
    const mustWait = this.#stoppingGaps.length > 0
    while (this.#stoppingGaps.length > 0 && !this.#stopping.signal.aborted)
      await new Promise<void>((resolve) => {
        this.#onUpdate = resolve
      })
    return mustWait
  }

  #listTasks(): TaskReport[] {
    return this.current?.app.metadataForLocalThreads().flatMap((thread) => thread.tasks) ?? []
  }

  /** Returns one error for each source topic with a misplaced key. */
  #describeMisplaced(tasks: readonly TaskReport[]): QueryFailure[] {
    const found = tasks.flatMap(({ inputs }) => inputs).filter(({ misplacedOffset }) => misplacedOffset !== undefined)
    return [...new Map(found.map((input) => [input.topic, input])).values()].map(
      ({ topic, partition, misplacedOffset }) => ({
        type: 'USER',
        timestamp: this.#context.client.clock.now(),
        errorMessage: `The key at offset ${misplacedOffset} of ${topic}-${partition} belongs in another partition, so joins can miss rows and a key can have several rows. Its producer uses another partitioner, spelling or key schema, or the topic has gained partitions. ${adviseRebuild(this.#query)}.`,
      }),
    )
  }

  async #run(after: Promise<void> | undefined): Promise<void> {
    const { client, settings, gaps } = this.#context
    const { clock, random } = client
    const { signal } = this.#stopping
    const backoff = {
      backoffMs: settings.get('ksql.query.retry.backoff.initial.ms'),
      backoffMaxMs: settings.get('ksql.query.retry.backoff.max.ms'),
      random,
    }
    await after
    if (outputOf(this.#query) === 'nowhere') return
    await this.#waitForAcknowledgements()
    for (let failureCount = 0; !signal.aborted; this.restartCount++) {
      const startMs = clock.monotonicMs()
      try {
        return await this.#runOnce()
      } catch (error) {
        this.current = undefined
        const { id } = this.#query
        if (isStopAtGap(error))
          await gaps.reportOtherOvertaken(id, applicationIdOf(settings, id), [...inputTopicsOf(this.#query)])
        // If the gap could not be stored, the query restarts as after any failure, and meets it again.
        if (isStopAtGap(error) && (await this.#waitForAcknowledgements())) continue
        // The delay must not grow during an outage, or the query would stay down long after its end.
        failureCount =
          failureClassOf(error) === 'outage' || clock.monotonicMs() - startMs > STABLE_AFTER_MS ? 1 : failureCount + 1
        const delayMs = Math.round(backoffAfter(failureCount, backoff))
        this.#recordFailure(withRemedy(error, this.#query), delayMs)
        // The sleep rejects only when the query is stopped.
        await Promise.allSettled([clock.sleep(delayMs, signal)])
      }
    }
  }

  async #runOnce(): Promise<void> {
    // The query may be older than the secrets in its topic, or than the rule against reading them.
    for (const topic of inputTopicsOf(this.#query))
      await this.#context.permissions.requireNoSecrets(this.#context, topic)
    const { client, settings, originOf, gaps, logger } = this.#context
    const origin = originOf?.(this.#query.id)
    if (origin !== undefined) await completeMovedQuery(client, applicationIdOf(settings, this.#query.id), origin)
    if (origin?.clusterId === client.metadata.clusterId) this.#inputIds ??= origin?.inputIds
    this.#inputIds ??= await readTopicIds(client, inputTopicsOf(this.#query))
    const onGap = (gap: Gap) => {
      if (hasGainedColumn(this.#query.plan, gap)) this.#metSubjects.add(gap.subject)
      return gaps.report(this.#query.id, gap, this.#policy)
    }
    for (const gap of await gaps.findRecreated(this.#query.id, this.#inputIds)) {
      logger.error(
        { queryId: this.#query.id, code: gap.code, gap: gap.detail },
        'a source of a query was created again',
      )
      if (onGap(gap) === 'stop') throw new StreamsError('gap', gap.detail!)
    }
    if (this.#stopping.signal.aborted) return
    const { topology, table, application } = buildQuery(
      this.#context,
      this.#query,
      this.log,
      onGap,
      (topic, problem) =>
        problem === undefined ? this.#tableProblems.delete(topic) : this.#tableProblems.set(topic, problem),
    )
    const onStateChange = (state: string) => {
      if (state === 'running') this.#failure = undefined
      this.#startingSinceMs = state === 'running' ? undefined : (this.#startingSinceMs ?? client.clock.now())
    }
    const pipeline = toPipeline(this.#context, this.chain)
    const options = toStreamsOptions(this.#context, { ...application, inputIds: this.#inputIds })
    const storeGaps = () => gaps.storeAll(this.#query.id)
    const listeners = { onStateChange, onGap, storeGaps, confirmAssignment: () => this.#confirmAssignment() }
    const stagingTopic = stagingTopicOf(application.settings, this.#query.id)
    const app = new KafkaStreams(topology, { ...options, pipeline, stagingTopic, ...listeners })
    this.current = { app, topology, table }
    this.update(this.#query)
    await app.start()
    await app.waitUntil('stopped')
  }

  /**
   * While this server was behind on the commands, another may have ended the query and deleted its offsets. Its tasks would then
   * write all results again. Only an empty group is deleted, so a member that has read all commands since it joined is safe.
   */
  async #confirmAssignment(): Promise<void> {
    const { client, logger, catchUp } = this.#context
    const { signal } = this.#stopping
    for (let failureCount = 1; !signal.aborted; failureCount++) {
      try {
        await catchUp?.()
        break
      } catch (error) {
        if (!signal.aborted) logger.warn({ queryId: this.#query.id, error }, 'a query waits for the command topic')
        // The sleep rejects only when the query is stopped.
        await Promise.allSettled([client.clock.sleep(backoffAfter(failureCount, { random: client.random }), signal)])
      }
    }
    if (signal.aborted) this.current?.app.pause()
  }

  #recordFailure(error: unknown, delayMs: number): void {
    const { client, settings, logger } = this.#context
    const reason = messageOf(error)
    const sinceMs = this.#failure?.state === 'waiting' ? this.#failure.sinceMs : client.clock.now()
    this.#failure =
      failureClassOf(error) === 'permanent'
        ? { state: 'stopped', reason, remedy: 'Fix the cause. The server restarts the query by itself' }
        : { state: 'waiting', reason, sinceMs }
    this.#errors.push({ timestamp: client.clock.now(), errorMessage: messageOf(error), type: classify(error) })
    if (this.#errors.length > settings.get('ksql.query.error.max.queue.size')) this.#errors.shift()
    this.log.threadError(error)
    if (this.#stopping.signal.aborted)
      logger.warn({ queryId: this.#query.id, error }, 'a query failed while it was stopping')
    else logger.error({ queryId: this.#query.id, error, delayMs }, 'a query has failed and will restart')
  }
}

const failureClassOf = (error: unknown) =>
  classifyFailure(error, (one) => (isRetriableError(one) ? 'outage' : undefined))

function describeStop(queryId: string, { id, code, message, lastMs }: GapListing): QueryFailure {
  const errorMessage = `The query has stopped at the gap ${code}: ${message}. To go on without that, run: ottla gaps acknowledge ${id} --of ${queryId}`
  return { type: 'USER', timestamp: lastMs, errorMessage }
}

/** Adds the remedies to the errors that every restart meets again. */
function withRemedy(error: unknown, query: PersistentQuery): unknown {
  const queryId = query.id
  if (isFailedRow(error) && query.plan.target.view !== undefined)
    return advise(
      { kind: 'processing', message: messageOf(error), cause: error },
      `Fix the row or the query. ${APPLY_AGAIN}.`,
    )
  if (isFailedRow(error)) {
    // A replacement cannot change a grouping or an aggregate, and keeps the rows that are already repartitioned.
    const change = isShadow(query)
      ? `TERMINATE ${queryId} and another rebuild`
      : isRebuildable(query.plan)
        ? 'REBUILD TABLE ... AS SELECT'
        : 'CREATE OR REPLACE'
    const remedy = `Handle such rows with ${change}. To skip them or write nulls instead, run: ALTER QUERY ${queryId} SET '${FAIL_ON_ROW_SETTING}'='false';`
    return advise({ kind: 'processing', message: messageOf(error), cause: error }, remedy)
  }
  if (!(error instanceof StreamsError)) return error
  // The reset that Streams recommends would write to the same sink topic again, from an empty state.
  const rebuild = `. A source has gained partitions, so its keys have moved. ${adviseRebuild(query)}.`
  if (error.kind === 'topology')
    return new StreamsError('topology', error.message.replace(/: reset the application.*/, rebuild), {
      cause: error.cause,
    })
  const readsTable = listSteps(query.plan.step).some((step) => step.kind === 'source' && step.source.type === 'TABLE')
  // Skipping an update leaves its row as it was, whereas a stream only lacks that record.
  const widen = readsTable
    ? `If the column's type has changed in the source, declare the table with the new type under another name, and read that with REBUILD TABLE ... AS SELECT. A table's record that is set aside leaves its row out of date in the result. `
    : ''
  if (error.kind === 'serde' && error.message.includes('could not read a record'))
    return advise(
      error,
      `${widen}To set such records aside, create a topic and run: ALTER QUERY ${queryId} SET 'errors.dead.letter.queue.topic.name'='TOPIC', 'ksql.fail.on.deserialization.error'='false';`,
    )
  if (error.kind !== 'production') return error
  const { cause } = error
  const isTooLarge =
    (cause instanceof ClientError && cause.kind === 'record-too-large') ||
    (cause instanceof KafkaError && ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'].includes(cause.errorName))
  if (!isTooLarge) return error
  // A view that skipped a result or a state would differ from its query.
  if (query.plan.target.view !== undefined)
    return advise(
      error,
      `A row, or the values that a group collects, must fit in one record. Select the rows of such a group, and collect them in a view of the target database. ${APPLY_AGAIN}`,
    )
  const alternative = error.message.includes('-changelog')
    ? '. State cannot be skipped, but with ksql.fail.on.production.error=false, an aggregate above max.request.size becomes null.'
    : ', or set ksql.fail.on.production.error=false to skip results that are too large.'
  const remedy = `Raise the server's ksql.streams.producer.max.request.size and the topic's max.message.bytes${alternative}`
  return advise(error, remedy)
}

function advise(
  { kind, message, cause }: Pick<StreamsError, 'kind' | 'message' | 'cause'>,
  remedy: string,
): StreamsError {
  return new StreamsError(kind, `${message.replace(/\.$/, '')}. ${remedy}`, { cause })
}

/** `USER` means that a restart will not help until someone changes the data, the query, the topics or the ACLs. */
function classify(error: unknown): QueryFailure['type'] {
  if (error instanceof AssertionError) return 'SYSTEM'
  if (error instanceof KafkaError) return error.retriable ? 'SYSTEM' : 'USER'
  if (error instanceof StreamsError) return error.kind === 'timeout' || error.kind === 'state' ? 'SYSTEM' : 'USER'
  return error instanceof Error && error.cause !== undefined ? classify(error.cause) : 'UNKNOWN'
}
