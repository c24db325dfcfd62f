import type { ApiSpec, MessageInput, Uuid } from '@ottla/protocol'

/** A test request, and the permissions that a caller needs to get a complete response. */
export interface Need {
  readonly name: string
  readonly api: ApiSpec<unknown, unknown>
  readonly version: number
  readonly request: (ids: TopicIds) => object
  /** The errors for a caller without permissions. Empty if the response is only filtered. */
  readonly rejections: readonly string[]
  /** Alternative sets of permissions. Each set is sufficient, and every permission in it is necessary. */
  readonly enough: readonly (readonly string[])[]
  /** Set if the response lists the caller's authorized operations. */
  readonly listsOperations?: true
  /** The topic that the request deletes. The test creates it before each attempt. */
  readonly takes?: string
}

/** Returns the id of a topic that the test created, or else an unknown id. */
export type TopicIds = (topic: string) => Uuid

export function need<Request, Response>(
  name: string,
  api: ApiSpec<Request, Response>,
  request: MessageInput<Request> | ((ids: TopicIds) => MessageInput<Request>),
  rejections: readonly string[],
  enough: readonly (readonly string[])[],
  options: Pick<Need, 'takes' | 'listsOperations'> & { readonly version?: number } = {},
): Need {
  const { version = api.latestStable, ...rest } = options
  return {
    name,
    api: api as ApiSpec<unknown, unknown>,
    version,
    request: typeof request === 'function' ? (request as Need['request']) : () => request as object,
    rejections,
    enough,
    ...rest,
  }
}

export const NO_TOPIC = 'TOPIC_AUTHORIZATION_FAILED'
export const NO_GROUP = 'GROUP_AUTHORIZATION_FAILED'
export const NO_CLUSTER = 'CLUSTER_AUTHORIZATION_FAILED'
export const NO_TRANSACTIONS = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
export const NOTHING_NEEDED: readonly (readonly string[])[] = [[]]

/** Builds one alternative permission set for each operation on the cluster. */
export const cluster = (...operations: string[]) =>
  operations.map((operation) => [`${operation} CLUSTER kafka-cluster`])
export const CLUSTER_OPERATIONS = ['CREATE', 'ALTER', 'CLUSTER_ACTION', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE']
export const describesTopic = (name: string) =>
  ['DESCRIBE', 'READ', 'WRITE', 'DELETE', 'ALTER'].map((operation) => [`${operation} TOPIC ${name}`])

export const named = (...topics: string[]) => topics.map((name) => ({ name, partitions: [0] }))

export const offsetOf = (ids: TopicIds, ...topics: string[]) =>
  topics.map((name) => ({ name, topicId: ids(name), partitions: [{ partitionIndex: 0, committedOffset: 1 }] }))
