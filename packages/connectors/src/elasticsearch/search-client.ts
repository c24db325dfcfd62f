import { gzipSync } from 'node:zlib'
import { ConnectError, type SinkContext } from '@ottla/connect'
import { addDetails, addRemedy } from '@ottla/connect/internal/error-text'
import { backoffAfter } from '@ottla/platform'
import { basicAuthorization, bodyText, type HttpResponse, responseText } from '../http/http-client.ts'
import { RetryingClient, type RetryingClientOptions } from '../http/retrying-client.ts'
import type { Mapping } from './mapping.ts'
import { explainServerError, type ServerError } from './server-errors.ts'
import type { ElasticsearchSettings } from './settings.ts'

export type Index = {
  readonly isStream: boolean
  readonly isAlias?: boolean
  /** For an alias or a data stream, it is that of the last index by name. */
  readonly mapping?: Mapping | undefined
}

export interface BulkItem {
  readonly status: number
  readonly error?: { readonly type: string; readonly reason?: string }
}

const BACKOFF_MAX_MS = 60_000

export function isRetriable(status: number): boolean {
  return status === 429 || status >= 500
}

/**
 * A client for the requests that Elasticsearch and OpenSearch have in common. Each product's official client rejects
 * the other server.
 */
export class SearchClient {
  readonly #client: RetryingClient
  readonly #settings: ElasticsearchSettings
  #node: number

  static async open(settings: ElasticsearchSettings, context: SinkContext): Promise<SearchClient> {
    // Only the OpenSearch connector accepts TLS settings with this prefix.
    const hasOwnTls = Object.keys(context.properties).some((name) => name.startsWith('connection.ssl.'))
    const options: RetryingClientOptions = {
      connectTimeoutMs: settings['connection.timeout.ms'],
      requestTimeoutMs: settings['read.timeout.ms'],
      tlsPrefix: hasOwnTls ? 'connection.' : 'elastic.https.',
      retriesMax: settings['max.retries'],
      isRetried: isRetriable,
      isOutage: () => true,
      pauseMs: (attempt) =>
        backoffAfter(attempt + 1, { backoffMs: settings['retry.backoff.ms'], backoffMaxMs: BACKOFF_MAX_MS }),
      exhaustedText: (reason) => addRemedy(reason, `That was after ${settings['max.retries']} of max.retries`),
      explain: explainResponse,
    }
    return new SearchClient(await RetryingClient.open(options, context), settings, context.taskId)
  }

  private constructor(client: RetryingClient, settings: ElasticsearchSettings, firstNode: number) {
    this.#client = client
    this.#settings = settings
    this.#node = firstNode
  }

  /**
   * Creates an index, unless an index, alias or data stream of that name exists. It is created without a mapping, which
   * would override its templates. The returned mapping is undefined unless the name is that of one readable index.
   */
  async ensureIndex(index: string, mayCreate = true): Promise<Index> {
    const path = encodeURIComponent(index)
    if ((await this.#send('HEAD', path, undefined, ({ status }) => status === 404)).status === 404) {
      // The server creates a data stream for its first document.
      if (!mayCreate) return { isStream: true }
      const needsStream = ({ body }: HttpResponse) => body.includes('creates data streams only')
      const isExpected = (response: HttpResponse) =>
        needsStream(response) || response.body.includes('resource_already_exists_exception')
      if (needsStream(await this.#send('PUT', path, '{}', isExpected))) return { isStream: true }
    }
    const found = parseBody<Record<string, { mappings?: Mapping }>>(
      await this.#send('GET', `${path}/_mapping`, undefined, isForbidden),
    )
    return {
      isStream: Object.keys(found ?? {}).some((name) => name.startsWith('.ds-')),
      isAlias: found?.[index] === undefined,
      mapping: found?.[Object.keys(found).sort().at(-1)!]?.mappings,
    }
  }

  /** Returns the reason if the server rejects the fields, for example because another task has just added them. */
  async addMapping(index: string, mapping: Mapping): Promise<string | undefined> {
    const isRejected = (response: HttpResponse) => response.status === 400 || isForbidden(response)
    const response = await this.#send(
      'PUT',
      `${encodeURIComponent(index)}/_mapping`,
      JSON.stringify(mapping),
      isRejected,
    )
    return isRejected(response) ? responseText(response) : undefined
  }

  /** Sends a bulk request and returns one result per action, in order. */
  async bulk(actions: readonly string[]): Promise<BulkItem[]> {
    const response = await this.#send(
      'POST',
      '_bulk?filter_path=items.*.status,items.*.error,items.*.failure_store',
      actions.join(''),
    )
    const items = parseBody<{ items?: object[] }>(response)?.items
    if (items?.length === actions.length) return items.map((item) => readItem(Object.values(item)[0]))
    throw new ConnectError(
      addDetails(
        'connection.url did not return an Elasticsearch response. Check its host, port and path',
        responseText(response),
      ),
    )
  }

  /** Waits before a retry, or throws if no retries are left. */
  backOff(attempt: number, reason: string, status: number): Promise<void> {
    return this.#client.backOff(attempt, reason, undefined, 0, status)
  }

  close(): void {
    this.#client.http.close()
  }

  #send(
    method: string,
    path: string,
    text?: string,
    isExpected?: (response: HttpResponse) => boolean,
  ): Promise<HttpResponse> {
    const { 'connection.url': nodes, 'connection.username': user, 'connection.password': password } = this.#settings
    const apiKey = this.#settings['connection.api.key']
    const isCompressed = this.#settings['connection.compression'] && text !== undefined
    const body = isCompressed ? gzipSync(text) : text
    const headers = {
      'content-type': method === 'POST' ? 'application/x-ndjson' : 'application/json',
      ...(isCompressed && { 'content-encoding': 'gzip' }),
      ...(apiKey && {
        authorization: `ApiKey ${apiKey.includes(':') ? Buffer.from(apiKey).toString('base64') : apiKey}`,
      }),
      ...(user && { authorization: basicAuthorization(user, password) }),
    }
    const request = (attempt: number) => {
      if (attempt > 0) this.#node += 1
      const node = nodes[this.#node % nodes.length]!.replace(/\/$/, '')
      return { method, url: new URL(`${node}/${path}`), headers, body }
    }
    return this.#client.send({ request, isExpected })
  }
}

/** Elasticsearch 9 reports success for a document that it could not index and has diverted to a failure store. */
function readItem(item: BulkItem & { readonly failure_store?: string }): BulkItem {
  if (item.failure_store !== 'used') return item
  const reason = "the document was not indexed. The data stream's failure store has it, with the cause"
  return { status: 400, error: { type: 'failure_store', reason } }
}

function explainResponse(response: HttpResponse): string {
  const error = parseBody<ServerError | null>(response)?.error
  return explainServerError({ status: response.status, error }, bodyText(response))
}

function isForbidden({ status }: HttpResponse): boolean {
  return status === 403
}

function parseBody<Body>({ body }: HttpResponse): Body | undefined {
  try {
    return JSON.parse(body.toString())
  } catch {
    // The caller reports the unparsable response.
    return undefined
  }
}
