import type { InterceptedRequest } from '@ottla/broker'
import { type ApiName, checkApiName, type RequestOf } from './api-names.ts'

/** A request that a client sent. */
export interface RecordedRequest<Name extends ApiName = ApiName> {
  /** The name of the API, such as `Produce`. */
  readonly api: Name
  /** The version of the API in which the request was sent. */
  readonly version: number
  /** The `client.id` of the sender, or null. */
  readonly clientId: string | null
  /** The id of the broker that has received the request. */
  readonly brokerId: number
  /** The time at which the broker received the request, by the broker's clock. */
  readonly timeMs: number
  /** The names of the request's topics, even if it refers to them by id. */
  readonly topics: readonly string[]
  /** The decoded request, with Kafka's field names in camelCase. */
  readonly body: RequestOf<Name>
  /** The fault that was applied to the request, if any. */
  readonly fault?: 'fail' | 'delay' | 'drop' | 'answer' | 'disconnect' | 'cut'
}

/** Selects requests of an API. Every field that is given must match. */
export interface RequestFilter<Name extends ApiName = ApiName> {
  /** Selects the requests that name this topic. */
  readonly topic?: string
  /** Selects the requests of the client with this `client.id`. */
  readonly clientId?: string
  /** Selects the requests to this broker. */
  readonly brokerId?: number
  /** Selects the requests for which this function returns true. */
  readonly when?: (request: RecordedRequest<Name>) => boolean
}

export const FILTER_NAMES = ['topic', 'clientId', 'brokerId', 'when']

export function fits<Name extends ApiName>(request: RecordedRequest<Name>, filter: RequestFilter<Name>): boolean {
  const { topic, clientId, brokerId, when } = filter
  return (
    (topic === undefined || request.topics.includes(topic)) &&
    (clientId === undefined || request.clientId === clientId) &&
    (brokerId === undefined || request.brokerId === brokerId) &&
    (when === undefined || when(request))
  )
}

/** The limits on recorded requests apply per API, so that an idle consumer's fetches do not evict other requests. */
const COUNT_MAX = 10_000
const BYTES_MAX = 32 * 1024 * 1024

interface Kept {
  readonly request: RecordedRequest
  readonly sizeBytes: number
  readonly sequence: number
}

/** The most recent requests of each API. */
export class RecordedRequests {
  readonly #byApi = new Map<string, { kept: Kept[]; sizeBytes: number }>()
  #sequence = 0

  add(intercepted: InterceptedRequest, brokerId: number, timeMs: number): RecordedRequest {
    const { api, apiVersion: version, clientId, sizeBytes } = intercepted
    const body = copyOf(intercepted.body) as RequestOf<ApiName>
    const request = {
      api: api.name as ApiName,
      version,
      clientId,
      brokerId,
      timeMs,
      topics: topicsIn(intercepted),
      body,
    }
    const ofApi = this.#byApi.get(api.name) ?? { kept: [], sizeBytes: 0 }
    this.#byApi.set(api.name, ofApi)
    ofApi.kept.push({ request, sizeBytes, sequence: this.#sequence++ })
    ofApi.sizeBytes += sizeBytes
    while (ofApi.kept.length > COUNT_MAX || (ofApi.sizeBytes > BYTES_MAX && ofApi.kept.length > 1)) {
      ofApi.sizeBytes -= ofApi.kept.shift()!.sizeBytes
    }
    return request
  }

  /** Returns the recorded requests of one API or of all, oldest first. */
  of<Name extends ApiName>(api: Name | undefined): RecordedRequest<Name>[] {
    if (api !== undefined) checkApiName(api)
    return [...this.#byApi]
      .flatMap(([name, { kept }]) => (api === undefined || name === api ? kept : []))
      .sort((left, right) => left.sequence - right.sequence)
      .map(({ request }) => request as RecordedRequest<Name>)
  }

  clear(): void {
    this.#byApi.clear()
  }
}

/** Deep-copies a request. `structuredClone` would copy the whole buffer behind each view. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (ArrayBuffer.isView(value)) return new Uint8Array(value as Uint8Array)
  if (Array.isArray(value)) return value.map(copyOf)
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)]))
}

interface WithTopics {
  readonly topics?: readonly NamedTopic[] | null
  readonly topicData?: readonly NamedTopic[]
  readonly topicNames?: readonly string[]
  readonly v3AndBelowTopics?: readonly NamedTopic[]
  readonly groups?: readonly (WithTopics | string)[]
}

interface NamedTopic {
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: string
}

function topicsIn({ body, topicName }: InterceptedRequest): string[] {
  const nameOf = ({ name, topic, topicId }: NamedTopic) => name || topic || (topicId && topicName(topicId)) || []
  const namesIn = (part: WithTopics): string[] => [
    ...[...(part.topics ?? []), ...(part.topicData ?? []), ...(part.v3AndBelowTopics ?? [])].flatMap(nameOf),
    ...(part.topicNames ?? []),
    ...(part.groups ?? []).flatMap((group) => (typeof group === 'string' ? [] : namesIn(group))),
  ]
  return [...new Set(namesIn(body as WithTopics))]
}
