import { sumLeaderEpochs } from '@ottla/metadata'
import { assert, endsWithin } from '@ottla/platform'
import { KafkaError, type Uuid } from '@ottla/protocol'
import { reportBug } from '../link-bugs.ts'
import type { LinkedPartitionStatus } from '../link-contract.ts'
import type { LinkSync } from './link-sync.ts'
import { abridge, collectProblems } from './problems.ts'
import { type LinkedTopic, listTopics, stepTopics } from './stored-links.ts'

type Ending = 'promoting' | 'failing-over'

const SCHEMAS_WAIT_MS = 5_000
const RETRY_MS = 50
const RETRY_MAX_MS = 1_000

/**
 * Promotes a link's topics, or fails them over. A command only checks the conditions and stores the decision. `resume`
 * does the rest from the stored state, so a new coordinator finishes the work without another command.
 */
export class Cutover {
  readonly #sync: LinkSync
  /** The source's end offsets of each topic, and since when they have been the same. */
  readonly #ends = new Map<Uuid, { readonly offsets: string; readonly sinceMs: number }>()
  /** The obstacles of each running loop. A failover has its own loop, so that it never waits for the source. */
  readonly #finishing = new Map<Ending, string[]>()
  #schemas: { readonly startedMs: number; readonly problems: Promise<string[]> } | undefined

  constructor(sync: LinkSync) {
    this.#sync = sync
  }

  get obstacles(): string[] {
    return [...this.#finishing.values()].flat()
  }

  /** Makes one attempt to promote some topics, or the whole link. Returns the obstacles, or none if it has finished. */
  async promote(names: readonly string[] | null, stillMs: number, isCancelled: () => boolean): Promise<string[]> {
    const sync = this.#sync
    const failed = this.#select(names).find(({ state }) => state === 'failed')
    if (failed !== undefined)
      throw new KafkaError('POLICY_VIOLATION', `topic ${failed.name} has failed: ${explainFailure(failed)}`)
    const copying = () => this.#select(names).filter(({ state }) => state === 'copying')
    const closesLink = names === null && !sync.link.isClosed
    if (copying().length === 0 && !closesLink) return this.#listUnfinished(names)
    const obstacles = await collectProblems('the promotion cannot start', async () => {
      const early = await this.#checkDrained(copying(), stillMs)
      if (early.length > 0) return early
      const problems = [
        ...(await sync.syncMetadata((name) => names?.includes(name) ?? true)),
        ...(await this.#syncSchemas(copying())),
      ]
      if (problems.length > 0) return problems
      // The sync took time, and may have added topics or partitions.
      const topics = copying()
      const late = await this.#checkDrained(topics, stillMs)
      if (late.length > 0) return late
      if (isCancelled()) return ['the command was cancelled']
      const steps = topics.map((topic) => ({
        topicId: topic.id,
        state: 'promoting',
        leaderEpochSum: sumLeaderEpochs(topic),
      }))
      await stepTopics(sync.context, { name: sync.link.name, steps, closesLink })
      return []
    })
    return obstacles.length > 0 ? obstacles : this.#listUnfinished(names)
  }

  /** Starts a failover, unless it has started. Returns the obstacles, or none if it has finished. */
  async failover(names: readonly string[] | null): Promise<string[]> {
    const { context, link, progress } = this.#sync
    const topics = this.#select(names).filter(({ state }) => state !== 'failing-over' && state !== 'promoted')
    const closesLink = names === null && !link.isClosed
    if (topics.length > 0 || closesLink) {
      // The leaders know the source's end offsets only while they copy.
      await progress.askLeaders()
      await stepTopics(context, {
        name: link.name,
        steps: topics.map(({ id }) => ({ topicId: id, state: 'failing-over' })),
        closesLink,
      })
    }
    return this.#listUnfinished(names)
  }

  /** Finishes the promotions and failovers that the metadata shows. */
  resume(): void {
    const { context, link } = this.#sync
    for (const state of ['promoting', 'failing-over'] as const) {
      if (this.#finishing.has(state)) continue
      // After a bug, the entry stays, so the loop does not start again.
      void this.#finishAll(state).catch((error: unknown) =>
        this.#finishing.set(state, [reportBug(context.platform.logger, { link: link.name }, error)]),
      )
    }
  }

  #select(names: readonly string[] | null): LinkedTopic[] {
    const { context, link } = this.#sync
    const topics = listTopics(context, link.name)
    const byName = new Map(topics.map((topic) => [topic.name, topic]))
    const unknown = names?.find((name) => !byName.has(name))
    if (unknown !== undefined) throw new KafkaError('INVALID_REQUEST', `link ${link.name} has no topic ${unknown}`)
    return names === null ? topics : [...new Set(names)].map((name) => byName.get(name)!)
  }

  #listUnfinished(names: readonly string[] | null): string[] {
    const open = this.#select(names).filter(({ state }) => state !== 'promoted')
    return open.length === 0
      ? []
      : [...this.obstacles, ...open.map(({ name, state }) => `topic ${name} is in the state ${state}`)]
  }

  async #checkDrained(topics: readonly LinkedTopic[], stillMs: number): Promise<string[]> {
    const { progress, context } = this.#sync
    const { clock } = context.platform
    const source = await this.#sync.connect()
    const leaders = await progress.askLeaders()
    const askedMs = clock.monotonicMs()
    const stable = await progress.askSource(source, topics, 'read-committed')
    const ends = await progress.askSource(source, topics)
    return topics.flatMap((topic, index) => {
      const offsets = ends[index]!.join()
      if (this.#ends.get(topic.id)?.offsets !== offsets)
        this.#ends.set(topic.id, { offsets, sinceMs: clock.monotonicMs() })
      if (Math.max(0, askedMs - this.#ends.get(topic.id)!.sinceMs) < stillMs) {
        return [
          `the end offsets of topic ${topic.name} on the source have not been still for ${stillMs} ms. Stop its producers`,
        ]
      }
      return leaders.of(topic).flatMap((status, partition) => {
        const [endOffset, stableOffset] = [ends[index]?.[partition], stable[index]?.[partition]]
        assert(endOffset !== undefined && stableOffset !== undefined, "a promotion lacks the source's end offsets")
        const obstacle = findObstacle(status, endOffset, stableOffset)
        return obstacle === undefined ? [] : [`${topic.name}-${partition} ${obstacle}`]
      })
    })
  }

  /** A large registry takes longer than one command, so a later attempt uses the sync if no records have arrived since. */
  async #syncSchemas(topics: readonly LinkedTopic[]): Promise<string[]> {
    const { clock } = this.#sync.context.platform
    this.#schemas ??= { startedMs: clock.monotonicMs(), problems: this.#sync.syncSchemas(true) }
    const { startedMs, problems } = this.#schemas
    const waiting = ['the schemas are being compared']
    if (!(await endsWithin(clock, SCHEMAS_WAIT_MS, problems))) return waiting
    this.#schemas = undefined
    return topics.some(({ id }) => (this.#ends.get(id)?.sinceMs ?? 0) > startedMs) ? waiting : problems
  }

  async #finishAll(state: Ending): Promise<void> {
    const { context, link } = this.#sync
    this.#finishing.set(state, [])
    for (let attempt = 1; !this.#sync.isStopped; attempt++) {
      const topics = listTopics(context, link.name, state)
      if (topics.length === 0) break
      this.#finishing.set(
        state,
        await collectProblems('the promotion cannot finish', () => this.#finish(state, topics)),
      )
      await context.platform.clock.sleep(Math.min(attempt * RETRY_MS, RETRY_MAX_MS))
    }
    this.#finishing.delete(state)
  }

  /** Makes the topics writable whose partitions are all sealed. */
  async #finish(state: Ending, topics: readonly LinkedTopic[]): Promise<readonly string[]> {
    const sync = this.#sync
    const { context, link, progress } = sync
    const leaders = await progress.askLeaders()
    // A broker that has not seen the new state could still commit a copied offset after the promotion.
    if (leaders.problems.length > 0) return leaders.problems
    const isSealed = (topic: LinkedTopic) => leaders.of(topic).every((status) => status?.isSealed)
    const sealed = topics.filter(isSealed)
    const waiting = topics
      .filter((topic) => !isSealed(topic))
      .map((topic) => {
        const problem = leaders.of(topic).find((status) => status?.problem)?.problem
        return problem
          ? `topic ${topic.name}: ${problem}`
          : `topic ${topic.name} waits for a leader and enough in-sync replicas in every partition`
      })
    if (sealed.length === 0) return waiting
    if (state === 'promoting') {
      const problems = await collectProblems('the source', async () =>
        sync.groups.run(await sync.connect(), link, sealed, true),
      )
      if (problems.length > 0) return [...problems, 'a failover finishes the promotion without the last group offsets']
    }
    const isCurrent = await sync.probe(sealed.filter(({ cause }) => cause === null))
    const steps = sealed.map((topic) => ({
      topicId: topic.id,
      state: 'promoted',
      leaderEpochSum: sumLeaderEpochs(topic),
      missingCount: topic.cause === null ? progress.lagOf(topic) : -1,
      cause:
        [
          topic.cause ?? this.#describeMissing(topic, isCurrent || state === 'promoting'),
          describeAborts(leaders.of(topic)),
        ]
          .flat()
          .join('; ') || null,
    }))
    const producerIdMax = sealed.flatMap(leaders.of).reduce((max, status) => Math.max(max, status!.producerIdMax), -1)
    await stepTopics(context, { name: link.name, steps, producerIdMax })
    context.platform.logger.info(
      { link: link.name, topics: abridge(sealed.map(({ name }) => name)), after: state },
      'linked topics promoted',
    )
    return waiting
  }

  #describeMissing(topic: LinkedTopic, isCurrent: boolean): string[] {
    const gaps = this.#sync.progress.of(topic).flatMap(({ partition, copiedOffset, sourceEndOffset }) => {
      if (sourceEndOffset < 0) return [`partition ${partition} lacks any offsets from ${copiedOffset} on`]
      return sourceEndOffset > copiedOffset
        ? [`partition ${partition} lacks the offsets ${copiedOffset} to ${sourceEndOffset - 1}`]
        : []
    })
    const doubt = isCurrent
      ? []
      : ['the source did not respond, so any records that it took after the last contact are missing']
    return [...abridge(gaps), ...doubt]
  }
}

function describeAborts(statuses: readonly (LinkedPartitionStatus | undefined)[]): string[] {
  const partitions = statuses.flatMap((status) => (status?.hasAborted ? `partition ${status.partition}` : []))
  return partitions.length === 0 ? [] : [`open transactions were aborted in ${abridge(partitions).join(', ')}`]
}

function findObstacle(
  status: LinkedPartitionStatus | undefined,
  endOffset: number,
  stableOffset: number,
): string | undefined {
  if (status === undefined) return 'has no leader in this cluster'
  // The producer may already have been told that the transaction is committed, so it must not be aborted here.
  if (stableOffset < endOffset)
    return `has an open transaction on the source from offset ${stableOffset}. Wait until it ends or times out`
  const reason = status.problem === null ? '' : `: ${status.problem}`
  const sourceEnd = Math.max(endOffset, status.sourceEndOffset)
  if (status.copiedOffset !== endOffset || sourceEnd > endOffset)
    return `is copied up to offset ${status.copiedOffset} of ${sourceEnd}${reason}`
  return status.isVerified ? undefined : `has not been compared with the source yet${reason}`
}

/** Returns the cause of a topic's failure, and the ways out. */
export function explainFailure({ name, link, cause }: LinkedTopic): string {
  return `${cause}. To keep the copy and make it writable, run "ottla links failover ${link} --topics ${name}". To copy it again, delete the topic in this cluster, which loses the records that the source no longer has`
}
