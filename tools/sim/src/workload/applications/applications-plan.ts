import type { SeededRandom } from '@ottla/platform/simulated'

export const GROUP = 'billing'
export const TOPICS = { input: 'orders', output: 'bills', retry: 'orders-retry', dead: 'orders-dead' } as const
export const SESSION_MS = 6_000

const coreWays = ['loop', 'poll', 'batches', 'run batches', 'run', 'run by key', 'stream'] as const
const families = {
  core: coreWays,
  onFailure: ['run', 'run by key'],
  share: ['loop', 'batches', 'run', 'run batches'],
  kafkajs: ['run', 'run batches'],
} as const
const orderlyEvents = ['close', 'signal', 'pause', 'seek'] as const
const faults = ['kill', 'cut', 'cut and stall', 'stall', 'reset', 'broker restart'] as const

export type ApplicationEvent = (typeof orderlyEvents)[number] | (typeof faults)[number]
export type ApplicationsPlan = ReturnType<typeof drawApplicationsPlan>
export type MemberPlan = ApplicationsPlan['members'][number]

/**
 * Picks random parameters for a run. Each seed enables only some kinds of events, because one kind can mask the bugs
 * that another triggers.
 */
export function drawApplicationsPlan(random: SeededRandom) {
  const family = random.pick(['core', 'core', 'onFailure', 'onFailure', 'share', 'kafkajs'] as const)
  // A handler that outlasts its membership while the consumer rejoins is rare unless a run is made for it.
  const losesPartitions = family === 'core' && random.chance(0.25)
  const isTransactional = losesPartitions || (family !== 'share' && random.chance(0.4))
  const hasFaults = losesPartitions || random.chance(0.5)
  const events: ApplicationEvent[] = losesPartitions
    ? ['cut and stall']
    : [...orderlyEvents, ...(hasFaults ? faults : [])].filter(
        // An application that seeks back writes its output again.
        (event) => random.chance(0.6) && !(event === 'seek' && isTransactional),
      )
  const offered = family === 'core' && random.chance(0.5) ? (['loop', 'batches', 'stream'] as const) : families[family]
  const ways = random.chance(0.5) ? offered : [random.pick(offered)]
  return {
    family,
    isTransactional,
    hasFaults,
    /** Whether streams buffer and loops continue after a failed record. Records may then repeat, but not get lost. */
    readsAhead: family === 'core' && !isTransactional && random.chance(0.4),
    writesThroughStream: random.chance(0.3),
    events,
    eventCount: events.length === 0 ? 0 : random.pick([4, 12, 30]),
    /** The probability of an event at each step of a handler or a rebalance. */
    eventProbability: random.pick([0.02, 0.1, 0.3]),
    failureProbability: random.pick([0, 0.1, 0.3]),
    partitionCount: random.pick([1, 2, 4]),
    recordCount: random.pick([8, 24, 48]),
    keyCount: random.pick([2, 7]),
    isNetworkSlow: random.chance(0.3),
    assignor: random.pick(['range', 'cooperative-sticky', 'coordinator'] as const),
    onFailure: {
      attempts: random.pick([1, 3]),
      backoffMs: random.pick(hasFaults ? [50, 4_000] : [10, 100]),
      retryTopics: random.chance(0.6) ? [{ topic: TOPICS.retry, delayMs: random.pick([0, 300, 3_000]) }] : [],
      deadLetterTopic: TOPICS.dead,
    },
    members: Array.from({ length: losesPartitions ? 1 : 1 + random.integer(3) }, () => ({
      way: random.pick<(typeof coreWays)[number]>(ways),
      /** Whether it catches a handler's error, and goes on with the same consumer and producer. */
      triesAgain: family !== 'onFailure' && random.chance(0.6),
      concurrency: random.pick([1, 3, 8]),
      workMsMax: random.pick([0, 20, 400, 400]),
      decodesAsynchronously: random.chance(0.2),
      autoCommitIntervalMs: random.pick([100, 5_000]),
      maxPollRecords: random.pick([2, 500]),
      maxPollIntervalMs: random.pick(hasFaults ? [10_000, 60_000] : [60_000]),
    })),
  }
}
