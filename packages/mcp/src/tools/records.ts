import type { Content, Message, SearchEvent } from '@ottla/console/api'
import { isoTime, primitiveTypes, UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { jsonBytes } from '../bounded-result.ts'
import { index, name, parseTime, type Tool, type ToolContext, tool } from '../tool.ts'

/** How long one call scans a topic before it returns its matches so far, with a cursor. */
const SCAN_MS = 10_000
const CURSORS_MAX = 100
/** The part of the size limit that is kept free for the cursor and the notes of a page. */
const RESERVED_BYTES = 1_024

const binaryType = z.enum(primitiveTypes).optional().describe('Decodes binary data without a schema as this type')
const partTypes = { keyType: binaryType, valueType: binaryType }

/** The state of a search between two calls. */
interface Continuation {
  readonly query: Readonly<Record<string, unknown>>
  /** Matches that were found, but did not fit into the previous result. */
  readonly unsent: readonly Message[]
  /** The offset ranges that are still to be scanned; `undefined` before the first scan. */
  readonly rest: SearchEvent['rest']
}

/** Creates the tools that read records. They store search cursors, so servers must not share them. */
export function recordTools(): Tool[] {
  const cursors = new Cursors()
  const limit = z.number().int().min(1).max(50).default(10).describe('The most records to return')
  return [
    tool({
      name: 'read_records',
      description:
        'Reads or searches the records of a topic, without joining a group or committing offsets. Avro, Protobuf and ' +
        'JSON Schema are decoded if the server has a registry. Keys and values are cut to 400 characters and headers ' +
        'are omitted, but searches see whole records. Masked fields show as **** and never match.',
      input: {
        topic: name,
        partition: index.optional(),
        from: z
          .union([z.string(), index])
          .default('newest')
          .describe(
            '"newest" reads backwards. "oldest", an offset, a time such as 2026-01-31T12:00:00Z, or -2h reads forwards',
          ),
        key: name.optional().describe('Only records with exactly this key'),
        text: name.optional().describe('Only records with this text in the key, value or headers, ignoring case'),
        filter: name
          .optional()
          .describe(
            'Only records for which this JavaScript expression is true, such as value.total > 100. It can use key, ' +
              'value, keyText, valueText, headers, partition, offset and timestamp',
          ),
        committedOnly: z.boolean().default(false).describe('Omits records of open and aborted transactions'),
        ...partTypes,
        limit,
      },
      run({ from, committedOnly, limit, ...selection }, context) {
        const query = { ...selection, ...parseStart(from, context), committed: String(committedOnly) }
        return readPage({ query, unsent: [], rest: undefined }, limit, cursors, context)
      },
    }),

    tool({
      name: 'read_more_records',
      description: 'Continues read_records from the cursor in its result.',
      input: { cursor: name, limit },
      run: ({ cursor, limit }, context) => readPage(cursors.find(cursor), limit, cursors, context),
    }),

    tool({
      name: 'get_record',
      description: 'Returns one record with its whole key, value and headers, decoded and masked as in read_records.',
      input: { topic: name, partition: index, offset: index, ...partTypes },
      async run(place, { operations }) {
        const message = await operations.read('message', place)
        const headers = message.headers.map(({ key, value }) => ({ key, ...contentFields('value', value) }))
        const notes = [...message.notes]
        if (isCut(message) || message.headers.some(({ value }) => value?.isCut)) {
          notes.push('Content with a "…Bytes" field was cut; that field has its stored size.')
        }
        if (headers.length < message.headerCount) notes.push(`The headers were cut to the first ${headers.length}.`)
        return { ...recordOf(message), headers, notes }
      },
    }),
  ]
}

function parseStart(from: string | number, { clock }: ToolContext) {
  if (from === 'newest' || from === 'latest') return { from: 'newest' }
  if (from === 'oldest' || from === 'earliest') return { from: 'oldest' }
  if (typeof from === 'number' || /^\d+$/.test(from)) return { from: 'offset', at: Number(from) }
  return { from: 'time', at: parseTime(from, clock, 'newest, oldest, an offset') }
}

async function readPage(search: Continuation, limit: number, cursors: Cursors, context: ToolContext) {
  const { operations, clock, signal, resultBytesMax } = context
  const { query, unsent } = search
  let deadlineMs: number | undefined
  const isPageFull = (count: number) => {
    // The time starts after the first read of each partition, so that a search advances even if those reads are slow.
    deadlineMs ??= clock.monotonicMs() + SCAN_MS
    return unsent.length + count >= limit || clock.monotonicMs() > deadlineMs
  }
  const isScanNeeded = unsent.length < limit && search.rest?.length !== 0
  const page = isScanNeeded ? await operations.search(query, { rest: search.rest, signal, isPageFull }) : undefined
  const found = [...unsent, ...(page?.messages ?? [])]
  const rest = (page ?? search).rest ?? []
  const notes = [...(page?.notes ?? [])]
  const sent = takeFitting(found.slice(0, limit), resultBytesMax - RESERVED_BYTES - jsonBytes(notes))
  const hasMore = sent.length < found.length || rest.length > 0
  if (sent.some(isCut)) notes.push('Content with a "…Bytes" field was cut; get_record returns more of it.')
  if (hasMore) {
    const reason = sent.length === limit ? 'record' : sent.length < found.length ? 'size' : 'time'
    notes.push(`The result was cut at its ${reason} limit. Pass the cursor to read_more_records to continue.`)
  }
  const cursor = hasMore ? cursors.add({ query, unsent: found.slice(sent.length), rest }) : undefined
  return { records: sent.map(recordOf), scanned: page?.scanned ?? 0, cursor, notes }
}

/** Returns the leading messages that fit into `bytesMax`, and at least one, so that a cursor always advances. */
function takeFitting(messages: readonly Message[], bytesMax: number): readonly Message[] {
  let bytes = 0
  const firstOver = messages.findIndex((message) => {
    bytes += jsonBytes(recordOf(message)) + 1
    return bytes > bytesMax
  })
  return firstOver < 0 ? messages : messages.slice(0, Math.max(1, firstOver))
}

function isCut({ key, value }: Message): boolean {
  return key?.isCut === true || value?.isCut === true
}

function recordOf({ partition, offset, timestampMs, key, value, headerCount, control, isMasked }: Message) {
  return {
    partition,
    offset,
    time: timestampMs < 0 ? null : isoTime(timestampMs),
    ...contentFields('key', key),
    ...contentFields('value', value),
    ...(headerCount > 0 && { headerCount }),
    control,
    ...(isMasked && { isMasked }),
  }
}

/** Content stays a string even if it is JSON, so that the client cannot round its 64-bit numbers. */
function contentFields(part: 'key' | 'value', content: Content | null) {
  if (content === null) return { [part]: null }
  const { text, format, schemaId, messageType, isCut, bytes } = content
  return {
    [part]: text,
    [`${part}Format`]: format === 'text' || format === 'json' ? undefined : format,
    [`${part}SchemaId`]: schemaId,
    [`${part}MessageType`]: messageType,
    [`${part}Bytes`]: isCut ? bytes : undefined,
  }
}

/** Keeps the state of recent searches. It stays in the server, because it has an entry for every partition. */
class Cursors {
  readonly #searches = new Map<string, Continuation>()
  #count = 0

  add(search: Continuation): string {
    this.#count += 1
    this.#searches.set(`c${this.#count}`, search)
    this.#searches.delete(`c${this.#count - CURSORS_MAX}`)
    return `c${this.#count}`
  }

  find(cursor: string): Continuation {
    const search = this.#searches.get(cursor)
    if (search !== undefined) return search
    throw new UsageError(`The cursor is not one of the last ${CURSORS_MAX}. Call read_records again.`)
  }
}
