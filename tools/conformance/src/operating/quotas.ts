import { type RequestLine, replayAlter, replayDescribe } from './quota-requests.ts'
import { QuotaStage } from './quota-stage.ts'
import { createMeteredTopic, observePrecedence, observeThrottling } from './quota-throttling.ts'
import { readLines, Tally } from './recorded-lines.ts'

/** The rows of docs/migrate/differences.md that explain a case. */
const KNOWN: Readonly<Record<string, string>> = {
  'alter/same-entity-twice': 'Client quotas',
  'fetch/over': 'Fetch over a quota',
  'fetch/next': 'Fetch over a quota',
}

/** The recording rounds its times, and both sides measured them on a real clock. */
const TOLERANCE = { ms: 600, share: 0.01, count: 2 }

const UNTIMED_CASE = /^(alter|value|describe|precedence)\//

/**
 * Replays a `quotas.jsonl` against a broker process, and resolves to whether it agrees. `quick` leaves out the cases that measure
 * delays, which need an idle machine.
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
      tally.add(
        line.case,
        holds ? undefined : `${JSON.stringify(Object.fromEntries(seen))}, recorded ${JSON.stringify(line)}`,
        KNOWN[line.case],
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

/** Lists may have any order, and so may the parts of an entity. A throttle time of 0 has to be exactly that. */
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
