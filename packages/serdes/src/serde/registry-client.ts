import { unescape as percentDecode } from 'node:querystring'
import { backoffAfter, type Clock, maskUrlPasswords, type TlsClientOptions } from '@ottla/platform'
import { ForwardingError, HttpForwarder, NodeClock, NodeRandom } from '@ottla/platform/node'
import type { Metadata, RuleSet } from '../data-contract.ts'
import { Lookups } from './lookups.ts'

export interface RegistryClientOptions {
  /** Addresses of the registry's nodes, such as `http://127.0.0.1:8081`. The next one is asked where one does not answer. */
  readonly urls: string | readonly string[]
  readonly username?: string
  readonly password?: string
  /** Logs in with a bearer token, or with what a function gives for each request, instead of a name and a password. */
  readonly token?: string | (() => string | Promise<string>)
  /** Certificates, in PEM, of the authorities that vouch for the registry; the well-known ones where it is left out. */
  readonly authorities?: string
  /** All that encrypted connections need, instead of `authorities`; asked for each request. */
  readonly tls?: () => Promise<TlsClientOptions>
  /** Sent with each request. */
  readonly headers?: Readonly<Record<string, string>>
  /** How long a node may take to answer; 10 seconds where it is left out. */
  readonly timeoutMs?: number
  /** How often all nodes are asked again, with growing pauses, where none can answer; 3 times where it is left out. */
  readonly retries?: number
  /** The first of these pauses, and the longest; 1 and 20 seconds where they are left out. */
  readonly retryPauseMs?: number
  readonly retryPauseMaxMs?: number
  /** How long a failure is kept before the registry is asked again; 1 second where it is left out. */
  readonly failureTtlMs?: number
  /** The same for schemas that the registry does not have. */
  readonly missingTtlMs?: number
  readonly clock?: Clock
}

export interface SchemaReference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface SchemaText {
  readonly schema: string
  /** `AVRO` where it is left out. */
  readonly schemaType?: string
  readonly references?: readonly SchemaReference[]
}

/** What a registry tells of a schema; older ones tell less. */
export interface StoredSchema extends SchemaText {
  /** The same in every registry. */
  readonly guid?: string
  readonly version?: number
  readonly metadata?: Metadata
  readonly ruleSet?: RuleSet
}

export interface RegisteredSchema extends StoredSchema {
  readonly id: number
}

export interface LookUpOptions extends NormalizeOptions {
  /** Whether a version counts that was deleted. */
  readonly deleted?: boolean
}

export interface NormalizeOptions {
  /** Whether schemas count as the same that differ in nothing but order and form. */
  readonly normalize?: boolean
}

export interface TopicPart {
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly kafkaClusterId?: string
}

/** The registry refused a request, or no node of it answered. */
export class RegistryClientError extends Error {
  /** The registry's own code, such as 40403 for a schema that it does not have; `undefined` where no node answered. */
  readonly code: number | undefined
  /** That of the answer in HTTP. */
  readonly status: number | undefined
  /**
   * `false` only if the registry rejected the schema or the id itself. After an outage, a rate limit or a rejected login, the record
   * may be valid, so consumers do not skip it.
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
    this.isTransient = options.isTransient ?? !verdicts.has(options.status)
  }
}

/** The statuses with which a registry rejects what a request contains. */
const verdicts: ReadonlySet<number | undefined> = new Set([400, 404, 405, 409, 413, 422])
/** Answers that another node, or the same one later, may not give. */
const retriable: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504])
const SCHEMAS_MAX = 1000
const mediaType = 'application/vnd.schemaregistry.v1+json'

/** Asks a Schema Registry for schemas, and registers them. Programs share one among all their serdes. */
export class RegistryClient {
  readonly clock: Clock
  readonly failureTtlMs: (error: unknown) => number
  readonly #options: RegistryClientOptions
  readonly #nodes: readonly URL[]
  readonly #login: string | undefined
  readonly #http: HttpForwarder
  readonly #random = new NodeRandom()
  readonly #schemas: Lookups<string, StoredSchema>
  /** The node that answered last. */
  #current = 0

  constructor(options: RegistryClientOptions) {
    const { urls, username, password = '', authorities, tls, timeoutMs = 10_000 } = options
    this.#options = options
    this.#nodes = (typeof urls === 'string' ? urls.split(',') : urls).map(nodeAt)
    if (this.#nodes.length === 0) throw new TypeError('urls names no node of the registry')
    const [{ username: urlUser, password: urlPassword }] = this.#nodes as [URL]
    const login =
      username !== undefined
        ? `${username}:${password}`
        : urlUser === ''
          ? undefined
          : `${percentDecode(urlUser)}:${percentDecode(urlPassword)}`
    this.#login = login === undefined ? undefined : `Basic ${Buffer.from(login).toString('base64')}`
    this.#http = new HttpForwarder({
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

  /** Registers a schema, if the subject does not have it. */
  async register(subject: string, schema: SchemaText, options: NormalizeOptions = {}): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}/versions${queryOf(options)}`
    return { ...schema, ...(await this.#ask<RegisteredSchema>('POST', path, schema)) }
  }

  /** Finds a schema that the subject has. */
  async lookUp(subject: string, schema: SchemaText, options: LookUpOptions = {}): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}${queryOf(options)}`
    return { ...schema, ...(await this.#ask<RegisteredSchema>('POST', path, schema)) }
  }

  latest(subject: string): Promise<RegisteredSchema> {
    return this.#ask('GET', `/subjects/${encodeURIComponent(subject)}/versions/latest`)
  }

  /** The newest schema whose metadata have all these properties. */
  latestWith(subject: string, properties: Readonly<Record<string, string>>): Promise<RegisteredSchema> {
    const wanted = new URLSearchParams()
    for (const [key, value] of Object.entries(properties)) {
      wanted.append('key', key)
      wanted.append('value', value)
    }
    return this.#ask('GET', `/subjects/${encodeURIComponent(subject)}/metadata?${wanted}`)
  }

  /** Ids count for each context, which the subject tells. Without one it is the default context. */
  schemaOf(id: number, subject?: string): Promise<StoredSchema> {
    return this.#known(`/schemas/ids/${id}${subject === undefined ? '' : `?subject=${encodeURIComponent(subject)}`}`)
  }

  /** A GUID means the same in every context and registry. */
  schemaOfGuid(guid: string): Promise<StoredSchema> {
    return this.#known(`/schemas/guids/${guid}`)
  }

  /** What a schema refers to. Others may still need it after it was deleted. */
  referenced({ subject, version }: SchemaReference): Promise<StoredSchema> {
    return this.#known(`/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`)
  }

  /** The subjects that belong to the keys or the values of a topic: none, where the registry knows nothing of that. */
  async associatedSubjects({ topic, part, kafkaClusterId = '-' }: TopicPart): Promise<readonly string[]> {
    const resource = `${encodeURIComponent(kafkaClusterId)}/${encodeURIComponent(topic)}`
    const path = `/associations/resources/${resource}?resourceType=topic&associationType=${part}`
    try {
      const found = await this.#ask<unknown>('GET', path)
      return Array.isArray(found) ? found.map(({ subject }: { subject: string }) => subject) : []
    } catch (error) {
      if (error instanceof RegistryClientError && [404, 405].includes(error.status ?? 0)) return []
      throw error
    }
  }

  /** Any other request of the registry's API: `GET`, `/subjects`. */
  request<T>(method: string, path: string, body?: unknown): Promise<T> {
    return this.#ask(method, path, body)
  }

  /** Ends the connections that are kept for the next request. */
  close(): void {
    this.#http.close()
  }

  #known(path: string): Promise<StoredSchema> {
    return this.#schemas.find(path, () => this.#ask('GET', path))
  }

  async #ask<T>(method: string, path: string, body?: unknown): Promise<T> {
    const { retries = 3, retryPauseMs = 1000, retryPauseMaxMs = 20_000 } = this.#options
    for (let round = 0; ; round++) {
      let failure: RegistryClientError | undefined
      for (let turn = 0; turn < this.#nodes.length; turn++) {
        const index = this.#current
        const answer = await this.#askNode(this.#nodes[index]!, { method, path, body })
        if (!(answer instanceof RegistryClientError)) return answer as T
        failure = answer
        // Those who asked at the same time have perhaps gone on to the next node already.
        if (this.#current === index) this.#current = (index + 1) % this.#nodes.length
      }
      if (round >= retries) throw failure
      const pauseMs = backoffAfter(round + 1, { backoffMs: retryPauseMs, backoffMaxMs: retryPauseMaxMs })
      // Programs that lost the registry at the same time should not all come back at the same time.
      await this.clock.sleep(pauseMs * (0.5 + this.#random.float() / 2))
    }
  }

  /** The answer, or an error that another node may not give. Throws where no node would answer differently. */
  async #askNode(
    node: URL,
    { method, path, body }: { method: string; path: string; body: unknown },
  ): Promise<unknown | RegistryClientError> {
    const { token, headers: given } = this.#options
    const bearer = typeof token === 'function' ? await fetchToken(token) : token
    const authorization = bearer === undefined ? this.#login : `Bearer ${bearer}`
    const headers = {
      ...given,
      accept: mediaType,
      ...(body !== undefined && { 'content-type': mediaType }),
      ...(authorization !== undefined && { authorization }),
    }
    const url = `${node.pathname.replace(/\/$/, '')}${path}`
    const text = body === undefined ? '' : JSON.stringify(body)
    try {
      const response = await this.#http.forward(node.origin, { method, url, headers, body: text })
      const { status } = response
      const answer = parsed(response.body.toString())
      if (status === 200 && answer !== undefined) return answer
      const { error_code: code = status, message = 'an answer that is not JSON' } = (answer ?? {}) as {
        error_code?: number
        message?: string
      }
      // A proxy with no registry behind it may respond with 404 too, but not with the registry's error code.
      const isFromProxy = status === 404 && (answer as { error_code?: number } | undefined)?.error_code === undefined
      const details = { code, status, ...(isFromProxy && { isTransient: true }) }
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
    const reason = cause instanceof Error ? cause.message : String(cause)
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
    `${JSON.stringify(shown)} is not a valid address of a registry; it begins with http:// or https://`,
  )
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The caller tells what came with which status.
    return undefined
  }
}
