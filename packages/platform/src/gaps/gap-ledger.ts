import { createHash } from 'node:crypto'
import type { Clock } from '../clock.ts'
import type { Logger } from '../logger.ts'
import { gauge } from '../metrics/metric-definition.ts'
import { defineMetrics, type MetricSeries } from '../metrics/metrics.ts'
import { shorten } from '../text/shorten.ts'
import { formatGap, type Gap, type GapPolicy } from './gap.ts'
import { type GapCode, gapKinds } from './gap-table.ts'

/** Further subjects share one entry for each code. */
const ENTRIES_MAX = 200
const OCCURRENCES_MAX = 256
const SUBJECT_LENGTH_MAX = 200
const MESSAGE_LENGTH_MAX = 1_000
/** An open gap that keeps occurring is logged and saved this often. */
const REPEAT_MS = 60_000
const HASHES_MAX = 1_000
const OTHERS = 'other subjects'

export const gapMetrics = defineMetrics({
  open: gauge('ottla_open_gaps', ['code'], 'Gaps that nobody has acknowledged.'),
})

/** A gap as the REST APIs list it. */
export interface GapListing {
  /** Depends only on the code and the subject. */
  readonly id: string
  readonly code: GapCode
  readonly subject: string
  /** The cause and the remedy of the latest occurrence. */
  readonly message: string
  readonly isCertain: boolean
  readonly firstMs: number
  readonly lastMs: number
}

/** The stored form of a gap. It is JSON. */
export interface GapEntry extends GapListing {
  /** Hashes of the latest occurrences. */
  readonly occurrences: readonly string[]
  /** Hashes of the occurrences that somebody has acknowledged. */
  readonly acknowledged: readonly string[]
}

export interface GapLedgerOptions {
  readonly clock: Pick<Clock, 'now'>
  /** Gets a line for each gap that is saved. */
  readonly logger?: Logger | undefined
  /** The entries that were saved earlier. */
  readonly entries?: Iterable<GapEntry> | undefined
  /** Stores an entry, or deletes it if it is null. A store of whole ledgers writes `ledger.entries` instead. */
  readonly save?: ((id: string, entry: GapEntry | null) => void) | undefined
  /** Makes this a copy of a ledger that is stored elsewhere. It gets the reports that the stored ledger has to see. */
  readonly forward?: ((gap: Gap, decision: GapPolicy) => void) | undefined
}

/** The gaps of one connector, query or link. It is bounded, and never drops a gap that nobody has acknowledged. */
export class GapLedger {
  readonly #options: GapLedgerOptions
  readonly #entries = new Map<string, GapEntry>()

  constructor(options: GapLedgerOptions) {
    this.#options = options
    // A copy forwards the first report of each gap, because the write of its entry may have failed.
    for (const entry of options.entries ?? [])
      this.#entries.set(entry.id, options.forward ? { ...entry, lastMs: -Infinity } : entry)
  }

  get entries(): GapEntry[] {
    return [...this.#entries.values()]
  }

  /** Returns the gaps that nobody has acknowledged, oldest first. */
  list(): GapListing[] {
    const open = this.entries.filter(isOpen).sort((one, other) => one.firstMs - other.firstMs)
    return open.map(({ occurrences: _occurrences, acknowledged: _acknowledged, ...listing }) => listing)
  }

  /** Whether somebody has acknowledged this occurrence, so that a stopped part may pass it. */
  isAcknowledged(gap: Gap): boolean {
    const occurrence = occurrenceOf(gap)
    return [gap.subject, OTHERS].some((subject) =>
      this.#entries.get(idOf(gap.code, subject))?.acknowledged.includes(occurrence),
    )
  }

  /**
   * Records a gap, and returns what its part must do. An acknowledged gap never stops it, and a possible one only with
   * `stopsIfPossible`.
   */
  report(gap: Gap, policy: GapPolicy, { stopsIfPossible = false } = {}): GapPolicy {
    const { code } = gap
    const { isCertain, unit } = gapKinds[code]
    const { forward } = this.#options
    if (unit !== 'stop' && this.isAcknowledged(gap)) return 'continue'
    const decision = unit !== 'stop' && (isCertain || stopsIfPossible) ? policy : 'continue'
    const subject = this.#entries.has(idOf(code, gap.subject)) || this.#makeRoom() ? gap.subject : OTHERS
    const id = idOf(code, subject)
    const known = this.#entries.get(id)
    const open = known !== undefined && isOpen(known) ? known : undefined
    const nowMs = this.#options.clock.now()
    // A repair acknowledges a stop, and can then fail at the same position.
    const occurrence = occurrenceOf(unit === 'stop' ? { ...gap, at: `${gap.at} ${known?.acknowledged.at(-1)}` } : gap)
    // An open entry stands for further occurrences. A copy cannot know whether the stored entry is still open.
    const isCovered = policy === 'continue' && (forward === undefined || unit === 'record')
    const isRepeat =
      open !== undefined && nowMs - open.lastMs < REPEAT_MS && (isCovered || open.occurrences.includes(occurrence))
    if (!isRepeat || decision === 'stop') forward?.(gap, decision)
    if (isRepeat) return decision
    const message = shorten(formatGap(gap), MESSAGE_LENGTH_MAX)
    this.#options.logger?.[isCertain ? 'error' : 'warn'](
      { id, code, gap: message },
      'the copy may differ from its source',
    )
    this.#store({
      id,
      code,
      subject: shorten(subject, SUBJECT_LENGTH_MAX),
      message,
      isCertain,
      firstMs: open?.firstMs ?? nowMs,
      lastMs: nowMs,
      occurrences: joinLatest(open?.occurrences ?? [], [occurrence]),
      acknowledged: known?.acknowledged ?? [],
    })
    return decision
  }

  /** Acknowledges the occurrences of a gap so far. Returns false if the ledger has no such gap. */
  acknowledge(id: string): boolean {
    const entry = this.#entries.get(id)
    if (entry !== undefined) this.#store({ ...entry, acknowledged: joinLatest(entry.acknowledged, entry.occurrences) })
    return entry !== undefined
  }

  #store(entry: GapEntry): void {
    this.#entries.set(entry.id, entry)
    this.#options.save?.(entry.id, entry)
  }

  #makeRoom(): boolean {
    if (this.#entries.size < ENTRIES_MAX) return true
    const closed = this.entries.filter((entry) => !isOpen(entry))
    const oldest = closed.sort((one, other) => one.lastMs - other.lastMs)[0]
    if (oldest === undefined) return false
    this.#entries.delete(oldest.id)
    this.#options.save?.(oldest.id, null)
    return true
  }
}

/** Returns the series of `gapMetrics.open`, for `Metrics.observeAll`. */
export function countGaps(open: Iterable<Pick<GapListing, 'code'>>): MetricSeries[] {
  const counts = new Map<string, number>()
  for (const { code } of open) counts.set(code, (counts.get(code) ?? 0) + 1)
  return [...counts].map(([code, value]) => ({ labels: { code }, value }))
}

const isOpen = ({ occurrences, acknowledged }: GapEntry) => occurrences.some((one) => !acknowledged.includes(one))
const idOf = (code: GapCode, subject: string) => hash(`${code} ${subject}`)
const occurrenceOf = ({ subject, at }: Gap) => hash(`${subject}\n${at ?? ''}`)

function joinLatest(older: readonly string[], newer: readonly string[]): string[] {
  return [...older.filter((one) => !newer.includes(one)), ...newer].slice(-OCCURRENCES_MAX)
}

/** A gap can be reported for every record, mostly with the same strings. */
const hashes = new Map<string, string>()

function hash(text: string): string {
  const known = hashes.get(text)
  if (known !== undefined) return known
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 10)
  if (hashes.size >= HASHES_MAX) hashes.clear()
  if (text.length <= MESSAGE_LENGTH_MAX) hashes.set(text, digest)
  return digest
}
