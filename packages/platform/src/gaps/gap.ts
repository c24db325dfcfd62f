import { type GapCode, gapKinds } from './gap-table.ts'

/** An event after which a result may differ from its source. It is plain data, and must not quote a record's contents. */
export interface Gap {
  readonly code: GapCode
  /** What the gap concerns, such as `orders-0` or a field's path. Gaps with the same code and subject share an entry. */
  readonly subject: string
  /**
   * Identifies this occurrence, such as by an offset or a topic id, and must be the same after a restart.
   * An acknowledgement covers only the occurrences so far. Without `at`, it also covers all later ones.
   */
  readonly at?: string | number | undefined
  /** Replaces the table's cause in the message. It should name the subject. */
  readonly detail?: string | undefined
  /** Replaces the table's remedy in the message. */
  readonly remedy?: string | undefined
}

/** Whether a part goes on after a certain gap that nobody has acknowledged. */
export type GapPolicy = 'continue' | 'stop'

const LEADING_DETAIL_LENGTH_MAX = 500

/** Returns what has happened and what to do, without a final full stop. */
export function formatGap({ code, subject, detail, remedy }: Gap): string {
  const kind = gapKinds[code]
  const advice = remedy ?? kind.remedy
  // A long detail, such as a database's error, comes last. It would hide the remedy, which a stored message then loses.
  if (detail !== undefined && detail.length > LEADING_DETAIL_LENGTH_MAX && advice !== '')
    return `${kind.cause}. ${advice}. Details: ${detail}`
  const parts = [detail ?? `${subject}: ${kind.cause}`, advice]
  return parts.filter((part) => part !== '').join('. ')
}

/** Returns the gap for a plug-in's own message, which includes the remedy. */
export function freeTextGap(message: string, isCertain: boolean): Gap {
  return { code: isCertain ? 'CONNECTOR_GAP' : 'CONNECTOR_POSSIBLE_GAP', subject: message, detail: message, remedy: '' }
}
