import type { Client } from '@ottla/client'
import { sumOf } from '../watch/sample.ts'
import { type Message, messageOf, ROW } from './message.ts'
import { isolationOf, type Range, rangesOf, readRange } from './ranges.ts'
import type { MessageQuery, Selection } from './selection.ts'

/** A progress event of a search. Events are sent until one has `isDone`. */
export interface SearchEvent {
  readonly messages: readonly Message[]
  readonly scanned: number
  /** The number of offsets that the search covers. */
  readonly total: number
  /** The number of messages that a live tail has skipped to keep up. */
  readonly skipped: number
  readonly notes: readonly string[]
  readonly isDone: boolean
  /** The offset ranges that remain to be searched for the next page of results; empty when the search is complete. */
  readonly rest?: readonly Range[]
  /**
   * The next offset of each partition that a live tail has advanced in since the previous event. The first event lists
   * all partitions. To resume the tail, pass them as the `start` of each range in `rest`.
   */
  readonly positions?: readonly (readonly [partition: number, offset: number])[]
}

export interface Search {
  readonly client: Client
  readonly query: MessageQuery
  readonly selection: Selection
  /** The offset ranges that the previous page of results left unsearched, or at which a live tail resumes. */
  readonly rest: readonly Range[] | undefined
  readonly signal: AbortSignal
  /** Ends a page early. It is called between reads, with the number of messages that the page has so far. */
  readonly isPageFull?: (count: number) => boolean
  /** Sends an event and resolves when it is flushed, so that a slow browser slows the search down. */
  readonly emit: (event: SearchEvent) => Promise<void>
}

/** The search state of one partition. */
interface PartitionScan {
  readonly range: Range
  /** Matching messages that were read but not yet sent to the browser, in display order. */
  found: Message[]
  /** The record timestamp that the scan of this partition has reached. */
  reachedMs: number
  window: number
}

const PAGE = 50
const REPORT_EVERY_MS = 200
const WINDOW_BYTES = 1024 * 1024
const WINDOW_MAX = 20_000
const CONCURRENT_SCANS = 8
const TAIL_EVERY_MS = 400
const TAIL_MESSAGES_MAX = 100
/** If a filtered live tail falls more than this many offsets behind in a partition, it skips ahead. */
const TAIL_BACKLOG_MAX = 100_000

/**
 * Sends one page of matching messages, merged from all partitions by timestamp. Only the shortened form shown in the
 * list is kept in memory, never whole records.
 */
export async function searchPage(search: Search): Promise<void> {
  const { client, query, selection, emit } = search
  const { ranges, notes } = await rangesOf(client, query)
  const isBackward = query.from === 'newest'
  const scans = narrowed(ranges, search.rest).map(
    (range): PartitionScan => ({ range, found: [], reachedMs: 0, window: 2 }),
  )
  const total = sumOf(scans, ({ range }) => range.end - range.start)
  const messages: Message[] = []
  const eventOf = (isDone: boolean) => {
    const { scanned } = selection
    return { messages: messages.splice(0), scanned, total, skipped: 0, notes: [...notes, ...selection.notes], isDone }
  }
  for (let index = 0; index < scans.length; index += CONCURRENT_SCANS) {
    await Promise.all(scans.slice(index, index + CONCURRENT_SCANS).map((scan) => advance(scan, search)))
  }
  const rankOf = ({ found, reachedMs }: PartitionScan) => (found[0]?.timestampMs ?? reachedMs) * (isBackward ? -1 : 1)
  let reportedMs = client.clock.monotonicMs()
  for (let count = 0; count < PAGE && !search.isPageFull?.(count);) {
    const open = scans.filter(({ found, range }) => found.length > 0 || range.start < range.end)
    if (open.length === 0) break
    const scan = open.reduce((best, one) => (rankOf(one) < rankOf(best) ? one : best))
    if (scan.found.length === 0) await advance(scan, search)
    else {
      messages.push(scan.found.shift()!)
      count += 1
    }
    if (client.clock.monotonicMs() - reportedMs > REPORT_EVERY_MS) {
      await emit(eventOf(false))
      reportedMs = client.clock.monotonicMs()
    }
  }
  const rest = scans.map(({ range, found: [next] }) => ({
    ...range,
    ...(next && (isBackward ? { end: next.offset + 1 } : { start: next.offset })),
  }))
  await emit({ ...eventOf(true), rest: rest.filter(({ start, end }) => start < end) })
}

function narrowed(ranges: readonly Range[], rest: readonly Range[] | undefined): Range[] {
  const left = new Map((rest ?? ranges).map((range) => [range.partition, range]))
  return ranges.flatMap(({ partition, start, end }) => {
    const range = left.get(partition)
    return range ? [{ partition, start: Math.max(start, range.start), end: Math.min(end, range.end) }] : []
  })
}

/**
 * Reads the next range of offsets from one partition. The ranges grow until one holds about a megabyte, so huge
 * messages are read a few at a time.
 */
async function advance(scan: PartitionScan, { client, query, selection, signal }: Search): Promise<void> {
  const { range, window } = scan
  if (range.start >= range.end) return
  const isBackward = query.from === 'newest'
  const part = isBackward
    ? { ...range, start: Math.max(range.start, range.end - window) }
    : { ...range, end: Math.min(range.end, range.start + window) }
  let bytes = 0
  let found: Message[] = []
  let isFirst = true
  for await (const records of readRange(client, query, part, signal)) {
    if (isFirst || !isBackward) scan.reachedMs = records.at(isBackward ? 0 : -1)!.timestampMs
    isFirst = false
    bytes += sumOf(records, ({ key, value }) => (key?.length ?? 0) + (value?.length ?? 0))
    // Keeps one more matching message than fits on a page of results, so that the next page can begin at that message.
    const page = <T>(all: T[]) => (isBackward ? all.slice(-PAGE - 1) : all.slice(0, PAGE + 1))
    found = page([...found, ...page(await selection.select(records, signal)).map((one) => messageOf(one, ROW))])
  }
  scan.found = isBackward ? found.reverse() : found
  if (isBackward) range.end = part.start
  else range.start = part.end
  const windowMax = selection.isSelective || found.length === 0 ? WINDOW_MAX : PAGE
  scan.window = Math.max(1, Math.min(windowMax, window * 8, Math.floor((window * WINDOW_BYTES) / (bytes + 1))))
}

/**
 * Runs a live tail: sends new matching messages, oldest first, until the browser disconnects. It polls instead of
 * long-polling, so that it does not block the user's other Fetch requests.
 */
export async function tail({ client, query, selection, rest, signal, emit }: Search): Promise<void> {
  let { ranges, notes } = await rangesOf(client, query)
  const next = new Map([
    ...ranges.map(({ partition, end }) => [partition, end] as const),
    ...(rest ?? []).map(({ partition, start }) => [partition, start] as const),
  ])
  const backlogMax = selection.isSelective ? TAIL_BACKLOG_MAX : TAIL_MESSAGES_MAX
  let messages: Message[] = []
  let positions = [...next]
  for (let skipped = 0; ;) {
    const { scanned } = selection
    const allNotes = [...notes, ...selection.notes]
    await emit({ messages, scanned, total: 0, skipped, notes: allNotes, isDone: false, positions })
    await client.clock.sleep(TAIL_EVERY_MS, signal)
    messages = []
    positions = []
    // Partitions without a leader were left out. They join the tail when they have one again.
    if (notes.length > 0) ({ ranges, notes } = await rangesOf(client, query))
    const partitions = ranges.map(({ partition }) => ({ topic: query.topic, partition }))
    const ends = await client.admin.partitions.offsetsAt(partitions, 'latest', isolationOf(query))
    for (const [index, { partition }] of ranges.entries()) {
      const [position, end] = [next.get(partition), ends[index]!]
      if (position === end) continue
      const start = Math.max(position ?? end, end - backlogMax)
      skipped += start - (position ?? end)
      next.set(partition, end)
      positions.push([partition, end])
      for await (const records of readRange(client, query, { partition, start, end }, signal)) {
        const chosen = await selection.select(records, signal)
        const all = [...messages, ...chosen.slice(-TAIL_MESSAGES_MAX).map((one) => messageOf(one, ROW))]
        const kept = all.sort((a, b) => a.timestampMs - b.timestampMs).slice(-TAIL_MESSAGES_MAX)
        skipped += messages.length + chosen.length - kept.length
        messages = kept
      }
    }
  }
}
