import { type ApiSpec, DecodeError, Reader, STRING_BYTES_MAX } from '@ottla/protocol'

/**
 * Elements of arrays in one request, all levels together, tagged fields too. A hundred megabytes of them would be
 * gigabytes of objects; this many are about a hundred megabytes, and ten times what the largest cluster asks for.
 */
const REQUEST_ELEMENTS_MAX = 500_000
/** For all other APIs. They keep promises, errors or records for each element, a few kilobytes in all. */
const COSTLY_ELEMENTS_MAX = 100_000
/** APIs that name every partition or topic of a large cluster in normal use, and spend little on each. */
const LARGE_REQUEST_APIS: ReadonlySet<string> = new Set([
  'Produce',
  'Fetch',
  'ListOffsets',
  'Metadata',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetForLeaderEpoch',
  'DescribeConfigs',
  'DescribeLogDirs',
  'DescribeProducers',
  'ConsumerGroupHeartbeat',
  'WriteTxnMarkers',
  'AlterPartition',
  'AssignReplicasToDirs',
])
/** Enough for the longest valid topic name on every element. */
const EXPANDED_BYTES_MAX = 128 * 1024 * 1024
/** The encoded size of one response, without the records in it. */
export const RESPONSE_BYTES_MAX = 128 * 1024 * 1024
const RESPONSE_ENTRIES_MAX = 1_000_000

export function requestReader(frame: Uint8Array): Reader {
  const reader = new Reader(frame)
  reader.elementsLeft = REQUEST_ELEMENTS_MAX
  reader.stringBytesMax = STRING_BYTES_MAX
  return reader
}

/**
 * Decodes the body of a request, or throws a `DecodeError`. A name is sent once for all its partitions, but keys, records and
 * error messages repeat it for each. So a long name with many partitions would turn two megabytes into gigabytes.
 */
export function decodeBody<Body>(api: ApiSpec<Body, unknown>, reader: Reader, version: number): Body {
  const elementsMax = Math.min(
    reader.elementsLeft,
    LARGE_REQUEST_APIS.has(api.name) ? REQUEST_ELEMENTS_MAX : COSTLY_ELEMENTS_MAX,
  )
  reader.elementsLeft = elementsMax
  const body = api.request.read(reader, version)
  const estimate = (elementsMax - reader.elementsLeft) * reader.longestStringBytes
  if (estimate > EXPANDED_BYTES_MAX && expandedBytes(body, 0) > EXPANDED_BYTES_MAX) {
    const detail = `its names, repeated for each element that they apply to, exceed ${EXPANDED_BYTES_MAX} bytes`
    throw new DecodeError('absurd-length', reader.position, detail)
  }
  return body
}

/** Adds up, for each array element, the longest string of the structs around it. */
function expandedBytes(value: unknown, nameLength: number): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 0
  const isArray = Array.isArray(value)
  const parts: readonly unknown[] = isArray ? value : Object.values(value)
  let longest = nameLength
  if (!isArray) for (const part of parts) if (typeof part === 'string') longest = Math.max(longest, part.length)
  let sum = isArray ? parts.length * nameLength : 0
  for (const part of parts) sum += expandedBytes(part, longest)
  return sum
}

/** The router turns it into POLICY_VIOLATION for the whole request. */
export class ResponseTooLargeError extends Error {
  constructor(limit: string) {
    super(`The response would exceed ${limit}. Split the request.`)
    this.name = 'ResponseTooLargeError'
  }
}

/** Counts the entries of a response while it is built. For APIs in which one element of the request can yield many. */
export class ResponseBudget {
  readonly #entries: string
  #count = 0

  /** `entries` names them in the error message, such as "settings". */
  constructor(entries: string) {
    this.#entries = entries
  }

  get isExceeded(): boolean {
    return this.#count > RESPONSE_ENTRIES_MAX
  }

  /** For code that must not throw. `check` has to follow. */
  add(count: number): void {
    this.#count += count
  }

  check(): void {
    if (this.isExceeded) throw new ResponseTooLargeError(`${RESPONSE_ENTRIES_MAX} ${this.#entries}`)
  }

  spend(count: number): void {
    this.add(count)
    this.check()
  }
}
