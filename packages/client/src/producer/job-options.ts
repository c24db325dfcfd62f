import { DELAY_HEADER, DELIVER_AT_HEADER, PRIORITY_HEADER, PRIORITY_MAX } from '@ottla/protocol/internal/job-headers'
import { ClientError } from '../errors.ts'
import { listHeaders, type RecordToSend } from './queued-send.ts'

/**
 * The options of `send` for the jobs of a queue. They apply to all records of the call, and need Ottla's broker and a
 * share group with delays and priorities, such as a queue of `kafka.yaml`. Other readers get the records at once.
 *
 * @example
 * ```ts
 * import type { Producer } from '@ottla/client'
 *
 * declare const producer: Producer
 * await producer.send('mails', { value: 'Your trial ends soon' }, { delayMs: 3_600_000 })
 * await producer.send('mails', { value: 'Reset your password' }, { priority: 5 })
 * ```
 */
export interface JobOptions {
  /** How long after this call the jobs are due. */
  readonly delayMs?: number | undefined
  /** When the jobs are due, as a date or in milliseconds since the Unix epoch. Set either this or `delayMs`. */
  readonly deliverAt?: Date | number | undefined
  /** Among the due jobs of a partition, those with a higher priority start first. Defaults to 0. */
  readonly priority?: -5 | -4 | -3 | -2 | -1 | 0 | 1 | 2 | 3 | 4 | 5 | undefined
}

export const jobOptionNames: readonly string[] = ['delayMs', 'deliverAt', 'priority']

/** The largest time that the broker reads from a header. */
const TIME_MS_MAX = 10 ** 15 - 1

type AnyRecord = RecordToSend<unknown, unknown>

/** Returns the records with the headers for these options, in place of earlier ones. Throws for an invalid option. */
export function applyJobOptions(
  records: readonly AnyRecord[],
  options: JobOptions,
  nowMs: number,
): readonly AnyRecord[] {
  const dueMs = chooseDueMs(options, nowMs)
  const { priority } = options
  if (dueMs === undefined && priority === undefined) return records
  if (priority !== undefined && !(Number.isInteger(priority) && Math.abs(priority) <= PRIORITY_MAX))
    throw invalid('priority', priority, `an integer from -${PRIORITY_MAX} to ${PRIORITY_MAX}; higher ones start first`)
  // A delay becomes a time, so that a job that is replayed from its dead letter is not delayed again.
  const added = [
    ...(dueMs === undefined ? [] : [{ key: DELIVER_AT_HEADER, value: String(Math.ceil(dueMs)) }]),
    ...(priority === undefined ? [] : [{ key: PRIORITY_HEADER, value: String(priority) }]),
  ]
  const replaced = [...added.map(({ key }) => key), ...(dueMs === undefined ? [] : [DELAY_HEADER])]
  return records.map((record) => {
    if (record?.value === undefined) return record
    const { key, value, timestampMs, partition } = record
    const kept = listHeaders(record.headers ?? []).filter((header) => !replaced.includes(header?.key))
    return { key, value, timestampMs, partition, headers: [...kept, ...added] }
  })
}

function chooseDueMs({ delayMs, deliverAt }: JobOptions, nowMs: number): number | undefined {
  if (delayMs !== undefined && deliverAt !== undefined)
    throw new ClientError('invalid-argument', 'send takes either delayMs or deliverAt, not both')
  if (delayMs !== undefined) {
    if (typeof delayMs === 'number' && delayMs >= 0 && nowMs + delayMs <= TIME_MS_MAX) return nowMs + delayMs
    throw invalid('delayMs', delayMs, 'a number of milliseconds, at least 0')
  }
  if (deliverAt === undefined) return undefined
  const timeMs = typeof deliverAt === 'object' ? deliverAt?.getTime?.() : deliverAt
  if (typeof timeMs === 'number' && timeMs >= 0 && timeMs <= TIME_MS_MAX) return timeMs
  throw invalid('deliverAt', deliverAt, 'a Date, or milliseconds since 1970')
}

function invalid(name: string, value: unknown, expected: string): ClientError {
  const shown = typeof value === 'string' ? JSON.stringify(value) : String(value)
  return new ClientError('invalid-argument', `${name}=${shown}: expected ${expected}`)
}
