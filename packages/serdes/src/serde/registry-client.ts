import { unescape as percentDecode } from 'node:querystring'
import { backoffAfter, type Clock, maskUrlPasswords, messageOf, type TlsClientOptions } from '@ottla/platform'
import { ForwardingError, HttpForwarder, NodeClock, NodeRandom } from '@ottla/platform/node'
import type { Metadata, RuleSet } from '../data-contract.ts'
import { Lookups } from './lookups.ts'

/** Options of a `RegistryClient`. Credentials may also be given in the first URL. */
export interface RegistryClientOptions {
  /** The URLs of the registry's nodes, such as `http://127.0.0.1:8081`. If one does not respond, the next is tried. */
  readonly urls: string | readonly string[]
  /** The user name for HTTP Basic authentication. */
  readonly username?: string
  /** The password for HTTP Basic authentication. */
  readonly password?: string
  /** A bearer token, or a function that returns one for each request. It replaces `username` and `password`. */
  readonly token?: string | (() => string | Promise<string>)
  /** The CA certificates, in PEM, that are trusted for the registry. The default is Node's built-in list. */
  readonly authorities?: string
  /** Returns the complete TLS options, instead of `authorities`. Called for each request. */
  readonly tls?: () => Promise<TlsClientOptions>
  /** HTTP headers to send with each request. */
  readonly headers?: Readonly<Record<string, string>>
  /** How long a node may take to respond. Default: 10 seconds. */
  readonly timeoutMs?: number
  /** How many times all nodes are retried, with growing backoff, if none is available. Default: 3. */
  readonly retries?: number
  /** The first retry backoff. It grows up to `retryPauseMaxMs`. Defaults: 1 and 20 seconds. */
  readonly retryPauseMs?: number
  /** The longest retry backoff, in milliseconds. Default: 20,000. */
  readonly retryPauseMaxMs?: number
  /** How long a failed lookup is cached before it is retried. Default: 1 second. */
  readonly failureTtlMs?: number
  /** How long a "not found" response is cached. The default is `failureTtlMs`. */
  readonly missingTtlMs?: number
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock?: Clock
  /** Sends the requests in place of the built-in HTTP client, for example to a registry in the same process. */
  readonly transport?: Pick<HttpForwarder, 'forward' | 'close'>
}

/** A reference to a registered schema. `name` is how the referring schema names it: a type, an import or a URI. */
export interface SchemaReference {
  /** The name under which the schema refers to the other one: a type's name, an import path or a URL. */
  readonly name: string
  /** The subject of the other schema. */
  readonly subject: string
  /** The version of the other schema in that subject. */
  readonly version: number
}

/** A schema's text with its type and references. */
export interface SchemaText {
  /** The text of the schema. */
  readonly schema: string
  /** `AVRO` (the default), `PROTOBUF` or `JSON`. */
  readonly schemaType?: string
  /** The other schemas that it refers to. */
  readonly references?: readonly SchemaReference[]
}

/** A schema as the registry returns it. Older registries omit some fields. */
export interface StoredSchema extends SchemaText {
  /** The schema's GUID, which is the same in every registry. */
  readonly guid?: string
  /** The version of the schema in its subject. */
  readonly version?: number
  /** The tags and properties that are stored with the schema. */
  readonly metadata?: Metadata
  /** The rules that are stored with the schema. */
  readonly ruleSet?: RuleSet
}

/** A schema with its id in the registry. */
export interface RegisteredSchema extends StoredSchema {
  /** The id of the schema, which each serialized record carries. */
  readonly id: number
}

export interface LookUpOptions extends NormalizeOptions {
  /** Whether soft-deleted versions match too. */
  readonly deleted?: boolean
}

export interface NormalizeOptions {
  /** Whether schemas that differ only in order and formatting count as the same. */
  readonly normalize?: boolean
}

export interface TopicPart {
  /** The name of the topic. */
  readonly topic: string
  /** Whether the data is a record's key or its value. */
  readonly part: 'key' | 'value'
  /** The id of the Kafka cluster that has the topic. */
  readonly kafkaClusterId?: string
}

/** Thrown if the registry rejects a request, or if none of its nodes responds. */
export class RegistryClientError extends Error {
  /** The registry's error code, such as 40403 for an unknown schema. Undefined if no node responded. */
  readonly code: number | undefined
  /** The HTTP status of the response, if there was one. */
  readonly status: number | undefined
  /**
   * Whether the failure may be temporary, as with an outage, a rate limit or a failed login. The record may then be
   * valid, so consumers do not skip it. False only if the registry rejected the schema or schema ID itself.
   */
  readonly isTransient: boolean

  constructor(
    message: string,
    options: ErrorOptions & { readonly code?: number; readonly status?: number; readonly isTransient?: boolean } = {},
  ) {
    super(message, options)
    this.name = 'RegistryClientError'
    this.code = options.code
    this.status = options.status
    this.isTransient = options.isTransient ?? !rejectionStatuses.has(options.status)
  }
}

/** The statuses with which a registry rejects the content of a request. */
const rejectionStatuses: ReadonlySet<number | undefined> = new Set([400, 404, 405, 409, 413, 422])
/** The statuses after which a request is retried, on another node or later. */
const retriable: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504])
/** The error code of a registry that is read-only or importing. It says nothing about the schema. */
const NOT_PERMITTED = 42205
/**
 * Ends the message of a 404 that Ottla's registry sends for lack of a permission. The record that needs the schema may be valid.
 *
 * @internal
 */
export const HIDDEN_SCHEMA = 'This user may not read the subject'
const SCHEMAS_MAX = 1000
const mediaType = 'application/vnd.schemaregistry.v1+json'

/**
 * A Schema Registry client that caches schemas and retries across nodes. Share one instance among all serdes.
 *
 * @example
 * ```ts
 * import { RegistryClient } from '@ottla/serdes'
 *
 * const registry = new RegistryClient({ urls: 'http://localhost:8081' })
 * const { id } = await registry.register('names-value', { schema: '"string"' })
 * console.log(await registry.schemaOf(id))
 * registry.close()
 * ```
 */
export class RegistryClient {
  /** The source of the time and of timers. A simulation can replace it. */
  readonly clock: Clock
  /** Returns how long a lookup that has failed with this error is cached, in milliseconds. */
  readonly failureTtlMs: (error: unknown) => number
  readonly #options: RegistryClientOptions
  readonly #nodes: readonly URL[]
  readonly #login: string | undefined
  readonly #http: Pick<HttpForwarder, 'forward' | 'close'>
  readonly #random = new NodeRandom()
  readonly #schemas: Lookups<string, StoredSchema>
  /** The index of the node that responded last. */
  #current = 0

  constructor(options: RegistryClientOptions) {
    const { urls, username, password = '', authorities, tls, timeoutMs = 10_000 } = options
    this.#options = options
    this.#nodes = (typeof urls === 'string' ? urls.split(',') : urls).map(nodeAt)
    if (this.#nodes.length === 0) throw new TypeError('urls must contain at least one registry URL')
    const [{ username: urlUser, password: urlPassword }] = this.#nodes as [URL]
    const login =
      username !== undefined
        ? `${username}:${password}`
        : urlUser === ''
          ? undefined
          : `${percentDecode(urlUser)}:${percentDecode(urlPassword)}`
    this.#login = login === undefined ? undefined : `Basic ${Buffer.from(login).toString('base64')}`
    this.#http =
      options.transport ??
      new HttpForwarder({
        timeoutMs,
        ...(authorities !== undefined && { authorities }),
        ...(tls !== undefined && { tls }),
      })
    this.clock = options.clock ?? new NodeClock()
    const { failureTtlMs = 1000, missingTtlMs = failureTtlMs } = options
    this.failureTtlMs = (error) => {
      return error instanceof RegistryClientError && error.status === 404 ? missingTtlMs : failureTtlMs
    }
    this.#schemas = new Lookups({ clock: this.clock, countMax: SCHEMAS_MAX, failureTtlMs: this.failureTtlMs })
  }

  /** Whether the client sends a password or token, and so may see schemas that others may not. */
  get hasLogin(): boolean {
    return this.#login !== undefined || this.#options.token !== undefined
  }

  /** Registers a schema under a subject, or returns the existing registration. */
  async register(subject: string, schema: SchemaText, options: NormalizeOptions = {}): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}/versions${queryOf(options)}`
    return { ...schema, ...(await this.#send<RegisteredSchema>('POST', path, schema)) }
  }

  /** Looks up a schema among the versions of a subject. Rejects if it is not registered there. */
  async lookUp(subject: string, schema: SchemaText, options: LookUpOptions = {}): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}${queryOf(options)}`
    return { ...schema, ...(await this.#send<RegisteredSchema>('POST', path, schema)) }
  }

  /** Fetches the latest version of a subject. The result is not cached. */
  latest(subject: string): Promise<RegisteredSchema> {
    return this.#send('GET', `/subjects/${encodeURIComponent(subject)}/versions/latest`)
  }

  /** Fetches the latest schema of a subject whose metadata have all these properties. */
  latestWith(subject: string, properties: Readonly<Record<string, string>>): Promise<RegisteredSchema> {
    const wanted = new URLSearchParams()
    for (const [key, value] of Object.entries(properties)) {
      wanted.append('key', key)
      wanted.append('value', value)
    }
    return this.#send('GET', `/subjects/${encodeURIComponent(subject)}/metadata?${wanted}`)
  }

  /**
   * Fetches a schema by id. Ids are specific to a context, which is taken from `subject`; without one, the default
   * context is used.
   */
  schemaOf(id: number, subject?: string): Promise<StoredSchema> {
    return this.#known(`/schemas/ids/${id}${subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`}`)
  }

  /** Fetches a schema by GUID, which is the same in every context and registry. */
  schemaOfGuid(guid: string): Promise<StoredSchema> {
    return this.#known(`/schemas/guids/${guid}`)
  }

  /** Fetches a referenced schema, even if that version has been soft-deleted. */
  referenced({ subject, version }: SchemaReference): Promise<StoredSchema> {
    return this.#known(`/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`)
  }

  /**
   * Fetches the subjects associated with a topic's keys or values. Returns none if the registry does not support
   * associations.
   */
  async associatedSubjects({ topic, part, kafkaClusterId = '-' }: TopicPart): Promise<readonly string[]> {
    const resource = `${encodeURIComponent(kafkaClusterId)}/${encodeURIComponent(topic)}`
    const path = `/associations/resources/${resource}?resourceType=topic&associationType=${part}`
    try {
      const found = await this.#send<unknown>('GET', path)
      return Array.isArray(found) ? found.map(({ subject }: { subject: string }) => subject) : []
    } catch (error) {
      if (error instanceof RegistryClientError && [404, 405].includes(error.status ?? 0)) return []
      throw error
    }
  }

  /** Sends any other request of the registry's REST API, such as `request('GET', '/subjects')`. */
  request<T>(method: string, path: string, body?: unknown): Promise<T> {
    return this.#send(method, path, body)
  }

  /** Closes the keep-alive connections. */
  close(): void {
    this.#http.close()
  }

  /** @internal Sends a request to another vendor's API, with this client's login and retries. Returns the response's body. */
  sendRaw(
    method: string,
    path: string,
    body?: string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    return this.#send(method, path, body, headers)
  }

  #known(path: string): Promise<StoredSchema> {
    return this.#schemas.find(path, () => this.#send('GET', path))
  }

  async #send<T>(method: string, path: string, body?: unknown, rawHeaders?: object): Promise<T> {
    const { retries = 3, retryPauseMs = 1000, retryPauseMaxMs = 20_000 } = this.#options
    for (let round = 0; ; round++) {
      let failure: RegistryClientError | undefined
      for (let turn = 0; turn < this.#nodes.length; turn++) {
        const index = this.#current
        const answer = await this.#sendToNode(this.#nodes[index]!, { method, path, body, rawHeaders })
        if (!(answer instanceof RegistryClientError)) return answer as T
        failure = answer
        // A concurrent request may have moved on to the next node already.
        if (this.#current === index) this.#current = (index + 1) % this.#nodes.length
      }
      if (round >= retries) throw failure
      const pauseMs = backoffAfter(round + 1, { backoffMs: retryPauseMs, backoffMaxMs: retryPauseMaxMs })
      // Jitter keeps clients that lost the registry together from all retrying at once.
      await this.clock.sleep(pauseMs * (0.5 + this.#random.float() / 2))
    }
  }

  /**
   * Sends a request to one node. Returns the response or a retriable error, and throws if no other node would do
   * better.
   */
  async #sendToNode(
    node: URL,
    { method, path, body, rawHeaders }: { method: string; path: string; body: unknown; rawHeaders: object | undefined },
  ): Promise<unknown | RegistryClientError> {
    const { token, headers: given } = this.#options
    const bearer = typeof token === 'function' ? await fetchToken(token) : token
    const authorization = bearer === undefined ? this.#login : `Bearer ${bearer}`
    const headers = {
      ...given,
      accept: mediaType,
      ...(body !== undefined && { 'content-type': mediaType }),
      ...(authorization !== undefined && { authorization }),
      ...rawHeaders,
    }
    const url = `${node.pathname.replace(/\/$/, '')}${path}`
    const text = body === undefined ? '' : rawHeaders === undefined ? JSON.stringify(body) : String(body)
    try {
      const response = await this.#http.forward(node.origin, { method, url, headers, body: text })
      const { status } = response
      if (status === 204 && (method === 'DELETE' || path.endsWith('/undelete'))) return undefined
      const answer = parsed(response.body.toString())
      if (status === 200 && answer !== undefined) return rawHeaders === undefined ? answer : response.body.toString()
      const { error_code: code = status, message = 'a response that is not JSON' } = (answer ?? {}) as {
        error_code?: number
        message?: string
      }
      // A proxy without a registry behind it may also respond with 404, but without the registry's error code.
      const isFromProxy = status === 404 && (answer as { error_code?: number } | undefined)?.error_code === undefined
      const isHidden = status === 404 && String(message).endsWith(HIDDEN_SCHEMA)
      const details = {
        code,
        status,
        ...((isFromProxy || isHidden || code === NOT_PERMITTED) && { isTransient: true }),
      }
      const error = new RegistryClientError(`${method} ${node.origin}${url}: ${message} (${code})`, details)
      if (retriable.has(status)) return error
      throw error
    } catch (error) {
      if (error instanceof ForwardingError) return new RegistryClientError(error.message, { cause: error })
      throw error
    }
  }
}

async function fetchToken(token: () => string | Promise<string>): Promise<string> {
  try {
    return await token()
  } catch (cause) {
    const reason = messageOf(cause)
    throw new RegistryClientError(`cannot get a token for the registry: ${reason}`, { cause })
  }
}

function queryOf(options: LookUpOptions): string {
  const names = (['normalize', 'deleted'] as const).filter((name) => options[name])
  return names.length === 0 ? '' : `?${names.map((name) => `${name}=true`).join('&')}`
}

function nodeAt(text: string): URL {
  const url = URL.canParse(text.trim()) ? new URL(text.trim()) : undefined
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url
  const shown = text.includes('://') ? maskUrlPasswords(text) : text.replace(/:.*@/s, ':[redacted]@')
  throw new TypeError(
    `${JSON.stringify(shown)} is not a valid address of a registry; it must begin with http:// or https://`,
  )
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The caller reports an unparsable body together with its status.
    return undefined
  }
}
