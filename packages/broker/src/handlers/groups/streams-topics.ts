import type { StreamsHeartbeatResult } from '@ottla/coordinator'
import { errorCodes, errorNameOf } from '@ottla/protocol'
import { type CreateTopicsRequest, createTopicsApi, createTopicsRequest } from '@ottla/protocol/messages'
import { type Authorized, partitionByAuthorization } from '../../access/authorized.ts'
import type { OpenServices } from '../../access/broker-services.ts'
import type { RequestContext } from '../../server/context.ts'
import { controllerContext } from '../controller/controller-context.ts'

const CREATE_TIMEOUT_MS = 30_000
/** The backoff before another attempt to create a topic that is still missing. */
const RETRY_MS = 5_000
const ATTEMPTS_MAX = 10_000
const PROBLEMS_SHOWN = 3
const PROBLEM_LENGTH_MAX = 500

interface Attempt {
  /** The time at which creating the topic may be retried. Infinity while the controller's response is pending. */
  retryAtMs: number
  problem: string | undefined
}

/**
 * For each broker, its attempts to create topics, by topic name and oldest first. They prevent duplicate CreateTopics
 * requests, because every heartbeat of every member reports the same missing topics.
 */
const attemptsOfBrokers = new WeakMap<OpenServices, Map<string, Attempt>>()

/**
 * Asks the controller to create a streams group's internal topics, with the member's permissions and without waiting.
 * Returns the failures so far, for the member to log.
 */
export function createStreamsTopics(
  wanted: StreamsHeartbeatResult['topicsToCreate'],
  context: RequestContext,
): string[] {
  const { access, broker } = context
  const attempts = attemptsOfBrokers.get(broker) ?? new Map<string, Attempt>()
  attemptsOfBrokers.set(broker, attempts)
  const { topics } = createTopicsRequest.create({
    topics: wanted.map(({ name, partitions, replicationFactor, topicConfigs }) => ({
      name,
      numPartitions: partitions,
      replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
      configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
    })),
  })
  const { allowed, rejected } = partitionByAuthorization(topics, ({ name }) =>
    access.topics.rejectionOf('CREATE', name),
  )
  const problems = [
    ...rejected.map(({ name }) => `Unauthorized to CREATE topic ${name}`),
    ...allowed.flatMap(({ name }) => attempts.get(name)?.problem ?? []),
  ]
  const nowMs = broker.clock.monotonicMs()
  const due = allowed.filter(({ name }) => (attempts.get(name)?.retryAtMs ?? nowMs) <= nowMs)
  if (due.length > 0) void create(due, attempts, context)
  return problems.slice(0, PROBLEMS_SHOWN)
}

async function create(
  topics: Authorized<CreateTopicsRequest['topics'][number]>[],
  attempts: Map<string, Attempt>,
  context: RequestContext,
): Promise<void> {
  const { clock, logger } = context.broker
  const note = (name: string, attempt: Attempt) => {
    attempts.delete(name)
    attempts.set(name, attempt)
    if (attempts.size > ATTEMPTS_MAX) attempts.delete(attempts.keys().next().value!)
  }
  const settle = (name: string, failure: string | undefined) => {
    if (failure !== undefined)
      logger.warn({ topic: name, detail: failure }, 'creating a topic of a streams group failed')
    const problem = failure && `Creating ${name} failed: ${failure.slice(0, PROBLEM_LENGTH_MAX)}`
    note(name, { retryAtMs: clock.monotonicMs() + RETRY_MS, problem })
  }
  for (const { name } of topics)
    note(name, { retryAtMs: Number.POSITIVE_INFINITY, problem: attempts.get(name)?.problem })
  try {
    // The context's version is that of the heartbeat request, so replace it with a CreateTopics version.
    const asked = { ...controllerContext(context, CREATE_TIMEOUT_MS), apiVersion: createTopicsApi.latestStable }
    const request = { topics, timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false }
    const response = await context.access.controller.createTopics(request, asked)
    context.reportCreatedTopics(request, response)
    for (const { name, errorCode, errorMessage } of response.topics) {
      const isThere = errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS
      settle(name, isThere ? undefined : (errorMessage ?? errorNameOf(errorCode)))
    }
  } catch (error) {
    for (const { name } of topics) settle(name, String(error))
  }
}
