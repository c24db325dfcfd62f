import { endsWithin, maxOf, pushAll } from '@ottla/platform'
import { type ChartSpan, GAP_SECONDS, mergedChart, POINT, type Timeline } from '@ottla/platform/history'
import { asExtension, extensionIn, KafkaError } from '@ottla/protocol'
import { describeGroupsApi } from '@ottla/protocol/messages'
import { lagHistoryAnswer, lagHistoryQuery } from '@ottla/protocol/records'
import { ConnectionError } from '../../connection/connection-error.ts'
import type { Router } from '../../routing.ts'
import { throwIfFailed } from '../results/throw-if-failed.ts'

/** The time span and resolution of a lag history. */
export interface LagHistoryOptions {
  /** How far to look back from the newest measurement. Defaults to one day; brokers keep one week. */
  readonly seconds?: number
  /** The maximum number of points in a chart, from 2 to 1,000. Defaults to 240. */
  readonly points?: number
  /** How long to wait for the broker list, and again for the brokers' responses. Defaults to 10 seconds. */
  readonly timeoutMs?: number
}

/**
 * Lag at evenly spaced times. Each value is the maximum since the previous point, or `null` if nothing was measured.
 */
export interface LagChart {
  /** The time of each point, in seconds since the Unix epoch. */
  readonly times: readonly number[]
  /** The lag in records. */
  readonly records: readonly (number | null)[]
  /** The lag in seconds, which is the age of the oldest record beyond the committed offset. */
  readonly seconds: readonly (number | null)[]
}

/** The brokers that did and did not contribute to a lag history. */
export interface LagHistorySources {
  /** The ids of the brokers that keep a lag history. Apache Kafka's brokers do not. */
  readonly keptBy: readonly number[]
  /** The ids of the brokers that did not respond in time. Their measurements are missing from the charts. */
  readonly unanswered: readonly number[]
}

const GROUPS_PER_REQUEST = 100
const POINTS_MAX = 1_000

export async function lagHistory(
  router: Router,
  groupIds: readonly string[],
  options: LagHistoryOptions,
): Promise<LagHistorySources & { charts: LagChart[] }> {
  const span = spanOf(options)
  const { answers, ...sources } = await askAllBrokers(router, options, async (brokerId) => {
    const lines: Timeline[] = []
    for (let start = 0; start < groupIds.length; start += GROUPS_PER_REQUEST) {
      const some = await askBroker(router, brokerId, groupIds.slice(start, start + GROUPS_PER_REQUEST), span)
      if (some === undefined) return undefined
      pushAll(lines, some)
    }
    return lines
  })
  // A group has one coordinator at a time, so the lag measurements that different brokers hold for a group do not
  // overlap in time.
  const piecesOf = (index: number) => answers.map((lines) => lines[index] ?? [])
  return { ...sources, charts: groupIds.map((_, index) => chartOf(piecesOf(index), span, 'largest')) }
}

export async function totalLagHistory(
  router: Router,
  options: LagHistoryOptions,
): Promise<LagHistorySources & { chart: LagChart }> {
  const span = spanOf(options)
  const { answers, ...sources } = await askAllBrokers(router, options, (id) => askBroker(router, id, null, span))
  return { ...sources, chart: chartOf(endingTogether(answers.flat()), span, 'sum') }
}

function spanOf({ seconds = 86_400, points = 240 }: LagHistoryOptions): ChartSpan {
  if (!Number.isInteger(seconds) || seconds < 0 || seconds >= 2 ** 31) {
    throw new RangeError(`seconds must be a non-negative integer, but is ${seconds}`)
  }
  if (!Number.isInteger(points) || points < 2 || points > POINTS_MAX) {
    throw new RangeError(`points must be an integer from 2 to ${POINTS_MAX}, but is ${points}`)
  }
  return { seconds, points }
}

/**
 * Requests the lag history from all brokers, since any of them may have coordinated a group earlier. Requests are not
 * retried: a chart with a gap is better than a late chart.
 */
async function askAllBrokers(
  router: Router,
  { timeoutMs = 10_000 }: LagHistoryOptions,
  ask: (brokerId: number) => Promise<Timeline[] | undefined>,
): Promise<LagHistorySources & { answers: Timeline[][] }> {
  const within = async <T>(asking: Promise<T>) => {
    try {
      return (await endsWithin(router.clock, timeoutMs, asking)) ? await asking : 'unanswered'
    } catch (error) {
      if (error instanceof ConnectionError || (error instanceof KafkaError && error.retriable)) return 'unanswered'
      throw error
    }
  }
  // If the metadata refresh fails, the previously known brokers are queried.
  await within(router.anyConnection().then((connection) => router.metadata.refresh(connection, [])))
  const brokerIds = [...router.metadata.brokers.keys()]
  const outcomes = await Promise.all(brokerIds.map((brokerId) => within(ask(brokerId))))
  return {
    answers: outcomes.filter((outcome) => Array.isArray(outcome)),
    keptBy: brokerIds.filter((_, index) => Array.isArray(outcomes[index])),
    unanswered: brokerIds.filter((_, index) => outcomes[index] === 'unanswered'),
  }
}

/**
 * Fetches the lag measurements that one broker has recorded, or returns `undefined` if the broker keeps no lag history.
 * An Apache Kafka broker treats the request as an empty DescribeGroups.
 */
async function askBroker(router: Router, brokerId: number, groupIds: readonly string[] | null, span: ChartSpan) {
  const connection = await router.connectionTo(brokerId)
  if (connection.versionFor(describeGroupsApi) < describeGroupsApi.request.flexibleFrom) return undefined
  const unknownTags = asExtension(lagHistoryQuery, { groupIds, ...span })
  const answer = extensionIn(lagHistoryAnswer, await connection.send(describeGroupsApi, { groups: [], unknownTags }))
  if (answer === undefined) return undefined
  throwIfFailed(answer.errorCode, null, `the lag history of broker ${brokerId}`)
  return answer.lines.map(({ points }) => points)
}

/**
 * Extends each time series of lag measurements to a common end time by repeating its last value. Brokers sample at
 * different times, so the last point of the summed lag would otherwise miss some of the series.
 */
function endingTogether(lines: readonly Timeline[]): Timeline[] {
  const end = maxOf(lines.map((line) => line.at(-POINT) ?? 0))
  return lines.map((line) => {
    const [at = 0, ...values] = line.slice(-POINT)
    return line.length > 0 && at < end && end - at <= GAP_SECONDS ? [...line, end, ...values] : line
  })
}

function chartOf(lines: readonly Timeline[], span: ChartSpan, merging: 'sum' | 'largest'): LagChart {
  const { times, first, second } = mergedChart(lines, span, merging)
  return { times, records: first, seconds: second }
}
