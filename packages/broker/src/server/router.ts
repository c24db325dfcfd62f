import { AssertionError, type Logger, paced } from '@ottla/platform'
import {
  DecodeError,
  decodeRequestHeader,
  type ErrorName,
  encodeResponse,
  errorCodes,
  KafkaError,
  MessageTooLargeError,
  type Reader,
} from '@ottla/protocol'
import { CloseConnection, NO_RESPONSE } from './handler.ts'
import { intercepted, type RequestInterceptor } from './interceptor.ts'
import { decodeBody, RESPONSE_BYTES_MAX, ResponseTooLargeError, requestReader } from './limits/message-limits.ts'
import type { Request } from './request.ts'
import type { RequestAccounting } from './request-accounting.ts'
import type { AnyHandler, ServedApi, ServedApis } from './served-apis.ts'

const API_VERSIONS_KEY = 18
/** The size of the API key, version and correlation id, with which every request header starts. */
const FIXED_HEADER_BYTES = 8

/** Decodes a request frame, runs its handler, and encodes the handler's result or error as a response. */
export class Router {
  readonly #apis: ServedApis
  readonly #logger: Logger
  readonly #accounting: RequestAccounting | undefined
  readonly #intercept: RequestInterceptor | undefined

  constructor(apis: ServedApis, logger: Logger, accounting?: RequestAccounting, intercept?: RequestInterceptor) {
    this.#intercept = intercept
    this.#accounting = accounting
    this.#apis = apis
    this.#logger = logger
  }

  route(request: Request, frame: Uint8Array): void {
    const reader = requestReader(frame)
    if (frame.length < FIXED_HEADER_BYTES) {
      request.closeConnection(`a request of ${frame.length} bytes is too short for a header`)
      return
    }
    request.apiKey = reader.int16()
    request.apiVersion = reader.int16()
    request.correlationId = reader.int32()
    const api = this.#apis.get(request.apiKey)
    const isServed = api !== undefined && request.apiVersion >= api.oldest && request.apiVersion <= api.newest
    if (!isServed && request.apiKey !== API_VERSIONS_KEY) {
      this.#rejectVersion(request, api)
      return
    }
    try {
      reader.position = 0
      request.clientId = decodeRequestHeader(reader).clientId
    } catch (error) {
      closeOnDecodeError(request, `header of ${api?.info.name} v${request.apiVersion}`, error, frame)
      return
    }
    if (!isServed) {
      this.#rejectVersion(request, api)
      return
    }
    if (api.handler !== undefined) this.#start(request, api.handler, reader)
    else this.#withHandler(request, api, (handler) => this.#start(request, handler, reader))
  }

  #start(request: Request, handler: AnyHandler, reader: Reader): void {
    if (!PACED_APIS.has(handler.api.name)) {
      this.#run(request, handler, reader)
      return
    }
    const started = paced(request.broker.clock, () => this.#run(request, handler, reader))
    if (started instanceof Promise) started.catch((error: unknown) => this.#fatal(request, error))
  }

  #rejectVersion(request: Request, api: ServedApi | undefined): void {
    if (api === undefined) {
      request.closeConnection(`API key ${request.apiKey} (version ${request.apiVersion}) is not served`)
      return
    }
    if (request.apiKey !== API_VERSIONS_KEY) {
      const range = `${api.oldest} to ${api.newest}`
      request.closeConnection(`${api.info.name} version ${request.apiVersion} is not served, only ${range}`)
      return
    }
    // A client cannot know the supported ApiVersions versions in advance, so the error is sent in version 0, which
    // every client can read (KIP-511).
    this.#withHandler(request, api, (handler) => {
      const apiKeys = [{ apiKey: API_VERSIONS_KEY, minVersion: api.oldest, maxVersion: api.newest }]
      const response = { errorCode: errorCodes.UNSUPPORTED_VERSION, apiKeys }
      request.respond(encodeResponse(handler.api, 0, request.correlationId, response))
    })
  }

  #withHandler(request: Request, api: ServedApi, run: (handler: AnyHandler) => void): void {
    if (api.handler !== undefined) {
      run(api.handler)
      return
    }
    api
      .load()
      .then(run)
      .catch((error: unknown) => this.#fatal(request, error))
  }

  #run(request: Request, handler: AnyHandler, reader: Reader): void {
    this.#accounting?.begin(request)
    let body: unknown
    try {
      body = decodeBody(handler.api, reader, request.apiVersion)
    } catch (error) {
      closeOnDecodeError(request, `${handler.api.name} v${request.apiVersion}`, error, reader.source)
      return
    }
    request.details?.noteRequest(request.apiKey, request.apiVersion, body)
    try {
      if (request.rejection !== undefined) throw request.rejection
      request.isIntercepted = this.#intercept !== undefined
      // An interceptor may change the records.
      if (request.isIntercepted) request.prechecks = undefined
      const outcome: unknown =
        this.#intercept === undefined
          ? handler.handle(body, request)
          : this.#intercept(intercepted(request, handler, body))
      request.details?.pauseWork()
      if (outcome instanceof Promise) {
        outcome.then(
          (response: unknown) => this.#answerOrFail(request, handler, body, response),
          (error: unknown) => this.#failed(request, handler, body, error),
        )
      } else {
        this.#answer(request, handler, body, outcome)
      }
    } catch (error) {
      this.#failed(request, handler, body, error)
    }
  }

  #answerOrFail(request: Request, handler: AnyHandler, body: unknown, response: unknown): void {
    try {
      this.#answer(request, handler, body, response)
    } catch (error) {
      this.#failed(request, handler, body, error)
    }
  }

  #answer(request: Request, handler: AnyHandler, body: unknown, response: unknown): void {
    if (response === NO_RESPONSE) {
      request.endSilently()
      return
    }
    const { api } = handler
    const throttled = this.#accounting?.beforeEncoding(request, api, response as object) ?? (response as object)
    const chunks = encodeResponse(api, request.apiVersion, request.correlationId, throttled, RESPONSE_BYTES_MAX)
    this.#accounting?.afterEncoding(request, api)
    this.#accounting?.audit?.onResponse(request, body, response)
    request.respond(chunks)
  }

  #failed(request: Request, handler: AnyHandler, body: unknown, thrown: unknown): void {
    const error = this.#withSizeErrorMapped(request, handler, thrown)
    if (error instanceof AssertionError) {
      this.#fatal(request, error)
      return
    }
    const what = `${handler.api.name} v${request.apiVersion}`
    if (error instanceof CloseConnection) {
      request.closeConnection(error.message)
      return
    }
    if (error instanceof DecodeError) {
      // Do not reuse the frame, because the handler may have kept references to it.
      closeOnDecodeError(request, what, error, undefined)
      return
    }
    let code: number
    if (error instanceof KafkaError) {
      code = error.code
    } else {
      code = errorCodes.UNKNOWN_SERVER_ERROR
      const { apiKey, apiVersion, correlationId, clientId } = request
      const fields = { api: handler.api.name, apiKey, apiVersion, correlationId, clientId, error }
      this.#logger.error(fields, 'request failed unexpectedly')
    }
    request.errorCode = code
    request.forgetRanges()
    try {
      this.#answer(request, handler, body, handler.failed(body, code, request, detailOf(error)))
    } catch (failure) {
      this.#logger.error({ api: handler.api.name, error: failure }, 'response cannot be encoded')
      request.closeConnection(`the response of ${what} cannot be encoded`)
    }
  }

  /**
   * Maps a response size error to POLICY_VIOLATION. It is logged too, because several APIs have no field for the
   * message.
   */
  #withSizeErrorMapped(request: Request, { api }: AnyHandler, thrown: unknown): unknown {
    const error =
      thrown instanceof MessageTooLargeError ? new ResponseTooLargeError(`${RESPONSE_BYTES_MAX} bytes`) : thrown
    if (!(error instanceof ResponseTooLargeError)) return error
    const { clientId, principal, clientHost } = request
    const fields = { api: api.name, clientId, principal, clientHost, reason: error.message }
    this.#logger.warn(fields, 'rejected a request whose response is too large')
    return new KafkaError('POLICY_VIOLATION', error.message)
  }

  /** Handles a bug in the broker by rethrowing outside any promise, so that it becomes an uncaught exception. */
  #fatal(request: Request, error: unknown): void {
    request.closeConnection('the broker failed')
    queueMicrotask(() => {
      throw error
    })
  }
}

/**
 * Returns the error's message if it belongs in the response: either Kafka sends one too, or the cause is specific to
 * Ottla.
 */
function detailOf(error: unknown): string | null {
  const hasText = error instanceof KafkaError && ERRORS_WITH_TEXT.includes(error.errorName)
  return hasText ? error.message : null
}

const ERRORS_WITH_TEXT: readonly ErrorName[] = [
  'POLICY_VIOLATION',
  'KAFKA_STORAGE_ERROR',
  'CLUSTER_AUTHORIZATION_FAILED',
]

function closeOnDecodeError(request: Request, what: string, error: unknown, unread: Uint8Array | undefined): void {
  if (!(error instanceof DecodeError)) throw error
  request.unread = unread
  request.closeConnection(`${what} cannot be read: ${error.message}`)
}

/** The APIs whose cost grows with the cluster's state. A burst of them must not delay Produce and Fetch. */
const PACED_APIS: ReadonlySet<string> = new Set([
  'Metadata',
  'OffsetCommit',
  'OffsetFetch',
  'DescribeAcls',
  'DescribeGroups',
  'ConsumerGroupDescribe',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
])
