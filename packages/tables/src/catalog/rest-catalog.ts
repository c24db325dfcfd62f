import { parseExactJson, stringifyExactJson } from '@ottla/java-compat/json'
import { messageOf, type Platform, shorten, TransientError } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { endpointTokens, readResponseText } from '@ottla/security'
import type { StoreAccess } from '../files/store-files.ts'
import type { StringMap } from '../format/metadata.ts'
import { PermanentError, RejectedLoginError } from '../format/permanent-error.ts'
import type { SignRequest } from './aws-signer.ts'
import {
  type Catalog,
  ConflictError,
  type LoadedTable,
  type NewTable,
  type TableCommit,
  type TableName,
} from './catalog.ts'
import { usesSigV4 } from './settings.ts'
import { type AccessResponse, TableAccess } from './table-access.ts'

interface CatalogResponse {
  readonly request: string
  readonly status: number
  readonly body: AccessResponse & {
    readonly error?: { readonly message?: string }
    /** AWS reports a rejected signature here. */
    readonly message?: string
    readonly 'metadata-location'?: string
    readonly defaults?: StringMap
    readonly overrides?: StringMap
  }
}

const TIMEOUT_MS = 60_000
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024

/** A client of an Iceberg REST catalog. It never repeats a request that may have had an effect. */
export class RestCatalog implements Catalog {
  /** The configured properties. After the first request, they include the catalog's defaults and overrides. */
  properties: StringMap
  /** Logins and headers come only from these, so that a catalog cannot direct a secret to another address. */
  readonly #given: StringMap
  readonly #platform: Pick<Platform, 'clock' | 'logger'>
  readonly #signal: AbortSignal | undefined
  readonly #base: string
  readonly #access: TableAccess
  #signer: Promise<SignRequest> | undefined
  #tokens: (() => Promise<string>) | undefined

  constructor(properties: StringMap, platform: Pick<Platform, 'clock' | 'logger'>, signal?: AbortSignal) {
    this.properties = properties
    this.#given = properties
    this.#platform = platform
    this.#signal = signal
    this.#access = new TableAccess(platform.clock)
    this.#base = `${properties.uri!.replace(/\/+$/, '')}/v1`
  }

  async loadTable(name: TableName): Promise<LoadedTable | undefined> {
    const response = await this.#send((await this.#findPaths(name)).table)
    // A proxy's 404 has no error in Iceberg's format, and says nothing about the table.
    return isMissing(response) ? undefined : this.#adopt(name, response)
  }

  findAccess(uri: string): Promise<StoreAccess | undefined> {
    return this.#access.find(uri, (name) => this.loadTable(name))
  }

  async createTable(name: TableName, { schema, spec, properties }: NewTable): Promise<LoadedTable> {
    const paths = await this.#findPaths(name)
    const root = this.#given['table-root']?.replace(/\/+$/, '')
    const table = {
      name: name.name,
      ...(root && { location: [root, ...name.namespace, name.name].join('/') }),
      'stage-create': false,
      schema,
      'partition-spec': spec,
      properties: { ...properties, 'format-version': '2' },
    }
    const response = await this.#send(paths.tables, table)
    if (response.status === 400 && !root && /location/i.test(describe(response)))
      throw new PermanentError(`${describe(response)}. Set iceberg.catalog.table-root`)
    if (!isMissing(response)) return this.#adopt(name, response)
    // Namespaces are created only now, because a login may be allowed to create tables and nothing else.
    for (let length = 1; length <= name.namespace.length; length += 1) {
      const created = await this.#send(paths.namespaces, { namespace: name.namespace.slice(0, length), properties: {} })
      if (created.status !== 409) requireSuccess(created)
    }
    return this.#adopt(name, await this.#send(paths.tables, table))
  }

  async commitTable(name: TableName, commit: TableCommit): Promise<LoadedTable> {
    const response = await this.#send((await this.#findPaths(name)).table, commit)
    // Java's catalog responds with 400 if a commit to another branch has taken the sequence number.
    const isOvertaken = response.status === 400 && /sequence number/i.test(String(response.body.error?.message))
    if (isMissing(response) || isOvertaken) throw new ConflictError(describe(response))
    return toTable(response)
  }

  #adopt(name: TableName, response: CatalogResponse): LoadedTable {
    const table = toTable(response)
    this.#access.note(name, response.body)
    return table
  }

  #withOwnHeaders(initial: RequestInit['headers']): Headers {
    const headers = new Headers(initial)
    for (const [name, value] of Object.entries(this.#given))
      if (name.startsWith('header.')) headers.set(name.slice('header.'.length), value)
    return headers
  }

  async #findPaths({ namespace, name }: TableName) {
    if (this.properties === this.#given) {
      const { warehouse } = this.#given
      const response = await this.#send(
        `/config${warehouse === undefined ? '' : `?${new URLSearchParams({ warehouse })}`}`,
      )
      const { defaults, overrides } = requireSuccess(response)
      if (!defaults && !overrides) throw new TransientError(`${describe(response)}, but not as an Iceberg catalog does`)
      this.properties = { ...defaults, ...this.#given, ...overrides }
    }
    if ([...namespace, name].some((part) => /^\.{0,2}$/.test(part)))
      throw new PermanentError("a part of the table's name is empty or has only dots")
    const { prefix, 'namespace-separator': separator = '%1F' } = this.properties
    const namespaces = `${prefix ? `/${prefix}` : ''}/namespaces`
    const tables = `${namespaces}/${namespace.map(encodeURIComponent).join(separator)}/tables`
    return { namespaces, tables, table: `${tables}/${encodeURIComponent(name)}` }
  }

  async #send(path: string, body?: object): Promise<CatalogResponse> {
    const response = await this.#sendOnce(path, body)
    if (this.#tokens === undefined || (response.status !== 401 && response.status !== 419)) return response
    // The token was revoked before it expired, for example by a restart of the catalog.
    this.#tokens = undefined
    return this.#sendOnce(path, body)
  }

  async #sendOnce(path: string, body: object | undefined): Promise<CatalogResponse> {
    const headers = this.#withOwnHeaders({ accept: 'application/json', 'content-type': 'application/json' })
    const token = await this.#fetchToken()
    if (token !== undefined) headers.set('authorization', `Bearer ${token}`)
    const [method, url] = [body ? 'POST' : 'GET', this.#base + path]
    const request = `${method} ${url}`
    const json = body && stringifyExactJson(body)
    if (usesSigV4(this.#given)) {
      this.#signer ??= import('./aws-signer.ts').then(({ createSigner }) => createSigner(this.#given))
      await (await this.#signer)(method, new URL(url), headers, json)
    }
    this.#signal?.throwIfAborted()
    const attempt = new AbortController()
    const abort = () => attempt.abort(new Error(`no response within ${TIMEOUT_MS} ms`))
    const timer = this.#platform.clock.setTimer(TIMEOUT_MS, abort)
    this.#signal?.addEventListener('abort', abort)
    try {
      const response = await fetch(url, {
        method,
        headers,
        body: json ?? null,
        redirect: 'manual',
        signal: attempt.signal,
      })
      const text = await readResponseText(response, RESPONSE_BYTES_MAX)
      return { request, status: response.status, body: /^\s*\{/.test(text) ? Object(parseExactJson(text)) : {} }
    } catch (cause) {
      this.#signal?.throwIfAborted()
      throw new TransientError(
        `the catalog did not respond to ${request}: ${messageOf((cause as Error).cause ?? cause)}`,
        { cause },
      )
    } finally {
      timer.cancel()
      this.#signal?.removeEventListener('abort', abort)
    }
  }

  async #fetchToken(): Promise<string | undefined> {
    const { token, credential, scope = 'catalog', audience, resource, 'oauth2-server-uri': url } = this.#given
    if (credential === undefined) return token
    const [, id, secret = ''] = /^(?:([^:]*):)?(.*)$/s.exec(credential)!
    const form = {
      grant_type: 'client_credentials',
      ...(id && { client_id: id }),
      client_secret: secret,
      scope,
      ...(audience && { audience }),
      ...(resource && { resource }),
    }
    this.#tokens ??= endpointTokens(
      {
        tokenEndpointUrl: url ?? `${this.#base}/oauth/tokens`,
        asker: id ?? 'the sink',
        advice: 'check iceberg.catalog.credential and iceberg.catalog.scope',
        request: () => ({ form }),
      },
      {
        clock: this.#platform.clock,
        logger: this.#platform.logger,
        fetch: (to, init) => {
          const headers = this.#withOwnHeaders(init?.headers)
          // The body is a form, whatever the catalog's requests are.
          headers.delete('content-type')
          return fetch(to, { ...init, headers })
        },
      },
    )
    return this.#tokens().catch((cause: unknown) => {
      throw cause instanceof KafkaError ? new PermanentError(cause.message, { cause }) : cause
    })
  }
}

function isMissing({ status, body }: CatalogResponse): boolean {
  return status === 404 && typeof body.error?.message === 'string'
}

function describe({ request, status, body }: CatalogResponse): string {
  // After its first line, a message of AWS quotes the request with its session token.
  const message = body.error?.message ?? String(body.message ?? '').split('\n')[0]
  const reason = message ? `: ${shorten(String(message), 1000)}` : ''
  return `the catalog responded to ${request} with status ${status}${reason}`
}

function requireSuccess(response: CatalogResponse): CatalogResponse['body'] {
  const { status } = response
  if (status < 300) return response.body
  if (status === 409) throw new ConflictError(describe(response))
  if (status === 401 || status === 403) throw new RejectedLoginError(describe(response))
  throw status >= 500 || status === 408 || status === 429
    ? new TransientError(describe(response))
    : new PermanentError(describe(response))
}

function toTable(response: CatalogResponse): LoadedTable {
  const { metadata, 'metadata-location': metadataLocation = '' } = requireSuccess(response)
  if (typeof metadata?.location !== 'string')
    throw new TransientError(`${describe(response)}, but without the table's metadata`)
  return { metadata, metadataLocation }
}
