import type { Clock, Logger } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import type { GroupMeter } from '../../meters.ts'
import { STEPS_PER_TURN } from '../../regex/linear-regex.ts'
import type { Outcome } from '../../shard.ts'
import type { Decision } from '../decision.ts'
import type { GroupConfig } from '../group-config.ts'
import type { GroupRequestContext } from '../group-request-context.ts'
import type { GroupTimers } from '../group-timers.ts'
import type { TopicView } from '../topic-view.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { groupEpochRecord, regexRecord, regexTombstone } from './consumer-records.ts'
import { GroupSubscription, type ResolvedRegex } from './group-subscription.ts'
import { compileTopicRegex, type TopicRegex } from './regex/topic-regex.ts'
import type { TopicHashes } from './topic-hash.ts'

export interface RegexResolutionOptions {
  readonly timers: GroupTimers
  readonly clock: Clock
  readonly logger: Logger
  readonly config: () => GroupConfig
  readonly topics: () => TopicView
  readonly meter: GroupMeter
  readonly hashes: TopicHashes
  readonly find: (groupId: string) => ConsumerGroup | undefined
}

/** How a heartbeat changed a member's regular expression. */
export type RegexChange = 'none' | 'changed' | 'changed to one that is resolved'

/**
 * The minimum time between resolutions. Topics are often created in bursts, and one resolution covers a whole burst.
 */
const RESOLUTION_INTERVAL_MS = 10_000
/** An upper bound on the cost of compiling one character of an expression, in matching steps. */
const COMPILE_STEPS = 250
/** The time after which a group's topics are checked again even if no change was reported. */
export const TOPICS_INTERVAL_MS = 2_147_483_647

/**
 * The progress of resolving a group's regular expressions to topics. The job does a little work in each event loop
 * turn, so that it does not delay requests. Expressions are processed one at a time, because each member may have its
 * own, and a compiled expression can take megabytes.
 */
interface Job {
  readonly regexes: readonly string[]
  readonly names: readonly string[]
  /**
   * Whether the member whose heartbeat triggered the regex resolution is authorized to describe a topic. If not, the
   * topic is left out of the regex matches for the whole group.
   */
  readonly maySee: (topicName: string) => boolean
  readonly found: ReadonlyMap<string, Set<string>>
  readonly version: number
  readonly startedMs: number
  nextRegex: number
  /** The compiled form of the expression at `nextRegex`. */
  compiled: TopicRegex | undefined
  nextName: number
}

/**
 * Resolves the regular expressions of consumer groups to topics in the background, and writes the results as group
 * records. All expressions of a group are resolved together, so that a topic change causes only one new assignment.
 * Resolution runs when an expression is new, when topics are created, and periodically.
 */
export class RegexResolution {
  readonly #options: RegexResolutionOptions
  readonly #jobs = new Map<string, Job>()
  /** The metadata version in which topics were last created. */
  #newTopicsVersion = -1

  constructor(options: RegexResolutionOptions) {
    this.#options = options
  }

  topicsCreated(version: number): void {
    this.#newTopicsVersion = version
  }

  /**
   * Handles a change of a member's regular expression, and schedules a resolution if one is due. Throws
   * INVALID_REGULAR_EXPRESSION.
   */
  update(
    group: ConsumerGroup,
    change: { before: ConsumerMember; after: ConsumerMember; context: GroupRequestContext },
    decision: Decision,
  ) {
    const [before, after] = [change.before.subscribedTopicRegex, change.after.subscribedTopicRegex]
    const { subscription, groupId } = group
    let result: RegexChange = 'none'
    let isDue = false
    if (before !== after) {
      result = 'changed'
      if (before !== '' && subscription.membersOf(before) === 1) decision.records.push(regexTombstone(groupId, before))
      if (after === '') {
        result = 'changed to one that is resolved'
      } else if (subscription.membersOf(after) === 0) {
        compileTopicRegex(after)
        isDue = true
      } else if (subscription.resolved.has(after)) {
        result = 'changed to one that is resolved'
      }
    }
    if ((isDue || subscription.regexes.size > 0) && !this.#jobs.has(groupId)) {
      if (this.#isResolutionDue(group, [before, after], isDue)) {
        decision.afterCommit(() => this.#start(groupId, change.context))
      }
    }
    return result
  }

  #isResolutionDue(group: ConsumerGroup, [before, after]: [string, string], isNew: boolean): boolean {
    const { clock, config } = this.#options
    const { subscription } = group
    const nowMs = clock.now()
    const lastMs = Math.max(subscription.lastResolvedMs, group.regexesTriedMs)
    // A time in the future comes from another broker's clock or a clock adjustment, and is ignored.
    if (lastMs <= nowMs && nowMs <= lastMs + RESOLUTION_INTERVAL_MS) return false
    const regexes = new Set(subscription.regexes.keys())
    if (before !== after && subscription.membersOf(before) === 1) regexes.delete(before)
    if (after !== '') regexes.add(after)
    if (regexes.size === 0) return false
    return (
      isNew ||
      regexes.size !== subscription.resolved.size ||
      subscription.lastResolvedVersion < this.#newTopicsVersion ||
      nowMs > lastMs + config().consumer.regexRefreshIntervalMs
    )
  }

  #start(groupId: string, { maySee = () => true }: GroupRequestContext): void {
    const { clock, topics, find } = this.#options
    const group = find(groupId)
    if (group === undefined || this.#jobs.has(groupId)) return
    const regexes = [...group.subscription.regexes.keys()]
    const found = new Map(regexes.map((regex) => [regex, new Set<string>()]))
    const { version } = topics()
    const startedMs = clock.now()
    group.regexesTriedMs = startedMs
    this.#jobs.set(groupId, {
      regexes,
      names: [...topics().names()],
      maySee,
      found,
      version,
      startedMs,
      nextRegex: 0,
      compiled: undefined,
      nextName: 0,
    })
    this.#scheduleStep(groupId)
  }

  /** Compiles an expression. One that was loaded from the log may exceed Ottla's limits; it then matches no topic. */
  #compiled(groupId: string, regex: string): TopicRegex | undefined {
    try {
      return compileTopicRegex(regex)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#options.logger.warn({ groupId, regex, error }, 'regular expression of a group matches no topic')
      return undefined
    }
  }

  #scheduleStep(groupId: string): void {
    this.#options.timers.set(`resolve ${groupId}`, 0, () => this.#step(groupId))
  }

  #step(groupId: string): Outcome<void> {
    const job = this.#jobs.get(groupId)
    if (job === undefined) return { records: [], response: undefined }
    let steps = 0
    while (job.nextRegex < job.regexes.length) {
      if (steps >= STEPS_PER_TURN) {
        this.#scheduleStep(groupId)
        return { records: [], response: undefined }
      }
      steps += this.#advance(groupId, job)
    }
    this.#jobs.delete(groupId)
    return this.#finish(groupId, job)
  }

  /** Compiles an expression or matches one topic name, and returns an upper bound on the steps used. */
  #advance(groupId: string, job: Job): number {
    const regex = job.regexes[job.nextRegex]!
    const name = job.names[job.nextName]
    if (name === undefined) {
      job.nextRegex += 1
      job.nextName = 0
      job.compiled = undefined
      return 0
    }
    if (job.compiled === undefined) {
      job.compiled = this.#compiled(groupId, regex)
      if (job.compiled === undefined) job.nextName = job.names.length
      return regex.length * COMPILE_STEPS
    }
    if (job.compiled.matches(name) && job.maySee(name)) job.found.get(regex)!.add(name)
    job.nextName += 1
    return job.compiled.stepsOf(name)
  }

  #finish(groupId: string, { found, version, startedMs }: Job): Outcome<void> {
    const { clock, logger, hashes, find, meter } = this.#options
    const group = find(groupId)
    const records = []
    if (group !== undefined) {
      const subscription = new GroupSubscription(group.subscription)
      let isChanged = false
      for (const [regex, topics] of found) {
        // Skip an expression that no member subscribes to any more.
        if (subscription.membersOf(regex) === 0) continue
        const resolved: ResolvedRegex = { topics, version, timestampMs: startedMs }
        isChanged ||= !areEqual(topics, subscription.resolved.get(regex)?.topics)
        subscription.resolve(regex, resolved)
        records.push(regexRecord(groupId, regex, resolved))
      }
      const hash = hashes.ofAll(subscription.topics())
      if (isChanged || hash !== group.metadataHash) {
        const epoch = group.epoch + 1
        records.push(groupEpochRecord(groupId, epoch, hash))
        meter.consumerRebalances.add(1)
        logger.info({ groupId, epoch }, 'topics of a regular expression changed')
        group.topicsDue = { atMs: clock.now() + TOPICS_INTERVAL_MS, epoch }
      }
    }
    const nothing = { records: [], response: undefined }
    const insteadIfTooLarge = () => {
      logger.warn({ groupId }, 'too many topics match a regular expression to store them')
      return nothing
    }
    return { records, response: undefined, insteadIfTooLarge }
  }
}

function areEqual(one: ReadonlySet<string>, other: ReadonlySet<string> | undefined): boolean {
  if (one.size !== (other?.size ?? 0)) return false
  for (const name of one) if (!other!.has(name)) return false
  return true
}
