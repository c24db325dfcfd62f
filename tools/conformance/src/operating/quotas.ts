import { type RequestLine, replayAlter, replayDescribe } from './quota-requests.ts'
import { QuotaStage } from './quota-stage.ts'
import { createMeteredTopic, observePrecedence, observeThrottling } from './quota-throttling.ts'
import { readLines, Tally } from './recorded-lines.ts'

/** Maps cases to the rows of docs/migrate/differences.md that explain their differences. */
const KNOWN: Readonly<Record<string, string>> = {
  'alter/same-entity-twice': 'Client quotas',
  'fetch/over': 'Fetch over a quota',
  'fetch/next': 'Fetch over a quota',
}

/** Kafka 4.3, which was recorded, accepted some quotas that are not finite. Kafka 4.4 rejects them all. */
const NOT_FINITE = /^value\/\w+\/(inf|nan)$/

/** Comparison tolerances, because times are measured on a real clock and the recording rounds them. */
const TOLERANCE = { ms: 600, share: 0.01, count: 2 }

const UNTIMED_CASE = /^(alter|value|describe|precedence)\//

/**
 * Replays `quotas.jsonl` against a broker process and returns whether the results match. `quick` skips the cases that
 * measure delays, which need an idle machine.
 */
export async function replayQuotas(file: string, { quick = false } = {}): Promise<boolean> {
  const lines = readLines<RequestLine & Record<string, unknown>>(file).filter(
    (line) => !quick || UNTIMED_CASE.test(line.case),
  )
  const tally = new Tally()
  const stage = await QuotaStage.start()
  try {
    const throttling = new Map<string, object>()
    await createMeteredTopic(stage)
    if (!quick) for await (const [name, seen] of observeThrottling(stage)) throttling.set(name, seen)
    for (const line of lines) {
      const seen = Object.entries(throttling.get(line.case) ?? (await replay(stage, line))).filter(
        ([field]) => field in line,
      )
      const holds = seen.length > 0 && seen.every(([field, value]) => agrees(field, value, line[field]))
      const isRejected = JSON.stringify(seen).includes('INVALID_REQUEST')
      tally.add(
        line.case,
        holds ? undefined : `${JSON.stringify(Object.fromEntries(seen))}, recorded ${JSON.stringify(line)}`,
        isRejected && NOT_FINITE.test(line.case) ? 'Kafka 4.4 rejects it too' : KNOWN[line.case],
      )
    }
  } finally {
    await stage.stop()
  }
  return tally.finish()
}

async function replay(stage: QuotaStage, line: RequestLine): Promise<object> {
  const [kind] = line.case.split('/')
  if (kind === 'alter' || kind === 'value') return replayAlter(stage, line)
  if (kind === 'describe') return replayDescribe(stage, line)
  return kind === 'precedence' ? observePrecedence(stage, line.case) : {}
}

/**
 * Compares an observed value with the recorded one. The order of lists and entity parts is ignored. Numbers have a
 * tolerance, but a recorded throttle time of 0 must match exactly.
 */
function agrees(field: string, seen: unknown, recorded: unknown): boolean {
  if (typeof seen === 'number' && typeof recorded === 'number') {
    if (field === 'throttle_time_ms' && recorded === 0) return seen === 0
    return (
      Math.abs(seen - recorded) <=
      Math.max(recorded * TOLERANCE.share, field.endsWith('_ms') ? TOLERANCE.ms : TOLERANCE.count)
    )
  }
  if (Array.isArray(seen) && Array.isArray(recorded)) return unordered(seen) === unordered(recorded)
  if (!(seen instanceof Object && recorded instanceof Object)) return seen === recorded
  return Object.entries(recorded).every(([inner, value]) =>
    agrees(inner, (seen as Record<string, unknown>)[inner], value),
  )
}

function unordered(texts: readonly string[]): string {
  return texts
    .map((text) => text.split(/:? /).sort().join(' '))
    .sort()
    .join('\n')
}
