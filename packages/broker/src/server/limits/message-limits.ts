import { type ApiSpec, DecodeError, Reader, STRING_BYTES_MAX } from '@ottla/protocol'

/**
 * The most array elements and tagged fields in one request, counted over all nesting levels. Without a limit, a 100 MB
 * request could decode to gigabytes of objects. This many elements take about 100 MB, and are ten times what the
 * largest cluster needs.
 */
const REQUEST_ELEMENTS_MAX = 500_000
/**
 * The most array elements in a request of an API that is not in `LARGE_REQUEST_APIS`. The handlers of those APIs keep a
 * few kilobytes of promises, errors or records per element.
 */
const COSTLY_ELEMENTS_MAX = 100_000
/** APIs that normally list every partition or topic of a large cluster, and use little memory per element. */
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
/**
 * The limit on the size that a request would have if each name were repeated for every array element under it, such as
 * a topic name for every partition. The limit is high enough for the longest valid topic name on every element.
 */
const EXPANDED_BYTES_MAX = 128 * 1024 * 1024
/** The maximum encoded size of one response, excluding its records. */
export const RESPONSE_BYTES_MAX = 128 * 1024 * 1024
const RESPONSE_ENTRIES_MAX = 1_000_000

export function requestReader(frame: Uint8Array): Reader {
  const reader = new Reader(frame)
  reader.elementsLeft = REQUEST_ELEMENTS_MAX
  reader.stringBytesMax = STRING_BYTES_MAX
  return reader
}

/**
 * Decodes a request body, or throws a `DecodeError`. A request has a topic name once for all its partitions, but the
 * broker's keys, records and error messages repeat the name for each partition. So the size with the names repeated is
 * limited too. Otherwise a long name with many partitions could turn two megabytes into gigabytes.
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

/**
 * Estimates the size of a request if names were repeated for each array element. Sums, over all array elements, the
 * length of the longest string in the structs that enclose the element.
 */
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

/** Thrown when a response would exceed a limit. The router fails the whole request with POLICY_VIOLATION. */
export class ResponseTooLargeError extends Error {
  constructor(limit: string) {
    super(`The response would exceed ${limit}. Split the request.`)
    this.name = 'ResponseTooLargeError'
  }
}

/**
 * Counts the entries of a response while it is built, for APIs in which one request element can produce many entries.
 */
export class ResponseBudget {
  readonly #entries: string
  #count = 0

  /** `entries` is the noun for the error message, such as "settings". */
  constructor(entries: string) {
    this.#entries = entries
  }

  get isExceeded(): boolean {
    return this.#count > RESPONSE_ENTRIES_MAX
  }

  /** Counts entries without throwing. The caller must call `check` afterwards. */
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
