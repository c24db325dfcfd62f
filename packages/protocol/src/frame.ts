import type { ApiInfo, ApiSpec } from './api.ts'
import { apisByKey } from './generated/api-table.ts'
import { requestHeader, responseHeader } from './generated/records/header.ts'
import type { MessageInput } from './message.ts'
import { Reader } from './reader.ts'
import { writeInt32 } from './record/fixed-int.ts'
import { shortenString } from './string-limit.ts'
import { rejectOverlongString, Writer } from './writer.ts'

/**
 * Framing of requests and responses on a connection:
 *
 * ```
 * frame := size: int32      the number of bytes that follow
 *          header           its version depends on the API and API version
 *          body
 * ```
 *
 * Encoding returns the complete frame as chunks for `writev`, without copying long byte fields. Decoding takes a frame
 * without its size prefix, which the caller has already consumed.
 */

export interface RequestOptions {
  readonly correlationId: number
  readonly clientId: string | null
}

export interface DecodedRequestHeader {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** The client id. It is also null if the API key is unknown, because the header version is then unknown too. */
  readonly clientId: string | null
  /** `undefined` for an unknown API key. The request's version is not validated. */
  readonly api: ApiInfo | undefined
}

const SIZE_BYTES = 4

export function encodeRequest<Request, Response>(
  api: ApiSpec<Request, Response>,
  version: number,
  options: RequestOptions,
  request: MessageInput<Request>,
): Uint8Array[] {
  const { correlationId, clientId } = options
  const writer = new Writer()
  // Rejects a string above Kafka's length limit here, with a clear error. A broker would just close the connection.
  writer.onOverlongString = rejectOverlongString
  writer.int32(0)
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId, clientId }
  requestHeader.write(writer, header, api.requestHeaderVersion(version))
  api.request.write(writer, request, version)
  return sized(writer)
}

/**
 * Encodes a response frame. Overlong strings are shortened, because they kill the network thread of Java clients.
 * Throws `MessageTooLargeError` beyond `bytesMax`.
 */
export function encodeResponse<Request, Response>(
  api: ApiSpec<Request, Response>,
  version: number,
  correlationId: number,
  response: MessageInput<Response>,
  bytesMax = Number.POSITIVE_INFINITY,
): Uint8Array[] {
  const writer = new Writer()
  writer.bufferBytesMax = bytesMax
  writer.onOverlongString = shortenString
  writer.int32(0)
  responseHeader.write(writer, { correlationId }, api.responseHeaderVersion(version))
  api.response.write(writer, response, version)
  return sized(writer)
}

/** Reads the header of a request and leaves the reader at the body. An unknown key is not an error here. */
export function decodeRequestHeader(reader: Reader): DecodedRequestHeader {
  const start = reader.position
  const apiKey = reader.int16()
  const apiVersion = reader.int16()
  const api = apisByKey.get(apiKey)
  if (api === undefined) return { apiKey, apiVersion, correlationId: reader.int32(), clientId: null, api }
  reader.position = start
  const { correlationId, clientId } = requestHeader.read(reader, api.requestHeaderVersion(apiVersion))
  return { apiKey, apiVersion, correlationId, clientId, api }
}

/** Returns a response's correlation id, which is the first field of every header version. */
export function responseCorrelationId(frame: Uint8Array): number {
  return new Reader(frame).int32()
}

/** Reads header and body of a response. */
export function decodeResponse<Request, Response>(
  api: ApiSpec<Request, Response>,
  version: number,
  frame: Uint8Array,
): Response {
  const reader = new Reader(frame)
  responseHeader.read(reader, api.responseHeaderVersion(version))
  return api.response.read(reader, version)
}

function sized(writer: Writer): Uint8Array[] {
  const chunks = writer.chunks()
  writeInt32(chunks[0]!, 0, writer.length - SIZE_BYTES)
  return chunks
}
