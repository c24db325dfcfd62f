import { exitCode } from '@ottla/app-kit/exit-code'
import { sleepUnlessStopped, untilStopped } from '@ottla/app-kit/stop-signal'
import { type Client, isRetriableError } from '@ottla/client'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { outageClientOptions } from '../connection/outage.ts'
import { explain } from '../errors/report.ts'
import { counted } from '../output/amounts.ts'
import { type OutputFormat, render } from '../output/format.ts'
import { printText } from '../output/print-text.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { groupActivity, topicActivity } from './activity.ts'
import { groupLines, partitionLines, Trends, topicLines } from './activity-text.ts'
import { type ClusterSample, sampleCluster } from './cluster-sample.ts'
import { Screen } from './screen.ts'

export interface LiveOptions extends ClusterAccess {
  readonly interval: number
  readonly count?: number
  readonly output: OutputFormat
}

/**
 * The time window over which rates are calculated. Consumers commit every five seconds by default, so over a shorter
 * window their rate would alternate between 0 and spikes.
 */
const RATE_WINDOW_MS = 15_000

interface Frame {
  readonly title: string
  readonly lines: readonly string[]
  readonly data: object
}

/** Renders a frame from the newest sample and an older one. `height` is the screen height in lines. */
type View = (now: ClusterSample, before: ClusterSample, height: number) => Frame

/** Runs `ottla top`, which shows the busiest topics and the groups with the most lag. */
export function runTop(options: LiveOptions): Promise<void> {
  const [rates, lags] = [new Trends(), new Trends()]
  return runLive(
    options,
    (client) => sampleCluster(client, [], true),
    (now, before, height) => {
      const [topics, groups] = [topicActivity(now, before), groupActivity(now, before)]
      rates.record(topics.map(({ topic, writeRate }) => [topic, writeRate]))
      lags.record(groups.map(({ group, lag }) => [group, lag]))
      // Up to half of the screen is reserved for the groups.
      const room = Math.max(height - 5 - Math.min(groups.length, Math.floor(height / 2) - 2), 1)
      const more = topics.length > room ? [`and ${counted(topics.length - room, 'quieter topic')}`] : []
      const inSync = now.hasGaps ? 'HEALTH UNKNOWN' : 'all in sync'
      const health = now.unhealthy === 0 ? inSync : `${counted(now.unhealthy, 'partition')} OFFLINE OR UNDER-REPLICATED`
      return {
        title: [
          counted(now.brokers, 'broker'),
          counted(topics.length, 'topic'),
          counted(groups.length, 'group'),
          health,
        ].join(', '),
        lines: ['', ...topicLines(topics.slice(0, room), rates), ...more, '', ...groupLines(groups, lags)],
        data: {
          brokers: now.brokers,
          unhealthyPartitions: now.unhealthy,
          ...(now.hasGaps && { hasGaps: true }),
          topics,
          groups,
        },
      }
    },
  )
}

/** Runs `ottla groups watch`, which shows one line per group, plus the partitions of any named groups. */
export function watchGroups(named: readonly string[], options: LiveOptions): Promise<void> {
  const lags = new Trends()
  return runLive(
    options,
    (client) => sampleCluster(client, named, false),
    (now, before) => {
      const groups = groupActivity(now, before)
      lags.record(groups.map(({ group, lag }) => [group, lag]))
      const details = named.length === 0 ? [] : groups.flatMap((group) => ['', ...partitionLines(group)])
      return {
        title: `${counted(groups.length, 'group')}${now.hasGaps ? ', OTHERS UNKNOWN' : ''}`,
        lines: ['', ...groupLines(groups, lags), ...details],
        data: { groups },
      }
    },
  )
}

function runLive(options: LiveOptions, sample: (client: Client) => Promise<ClusterSample>, view: View): Promise<void> {
  const isScreen =
    options.output === 'table' && options.count === undefined && process.stdout.isTTY && process.env.TERM !== 'dumb'
  const run = (client: Client) =>
    untilStopped(async (stop) => {
      const screen = isScreen ? new Screen() : undefined
      const end = screen === undefined ? stop : AbortSignal.any([stop, screen.closed])
      try {
        await showFrames(
          samplesOf(() => sample(client), options.interval, end),
          view,
          screen,
          options,
        )
      } finally {
        screen?.close()
      }
    })
  return withClient(options, run, outageClientOptions)
}

async function showFrames(
  samples: AsyncIterable<ClusterSample | Error>,
  view: View,
  screen: Screen | undefined,
  options: LiveOptions,
): Promise<void> {
  const recent: ClusterSample[] = []
  let left = options.count ?? Number.POSITIVE_INFINITY
  for await (const sample of samples) {
    const time = new Date()
    const clock = time.toTimeString().slice(0, 8)
    if (sample instanceof Error) {
      const problem = printable(explain(sample).text ?? '')
      if (screen === undefined) printNotice(`ottla: ${problem}`)
      else screen.show(`${clock}  NO RESPONSE, figures are stale: ${problem}`)
      if (options.count !== undefined) process.exitCode = exitCode.failed
    } else {
      while (recent.length > 1 && sample.atMs - recent[1]!.atMs >= RATE_WINDOW_MS) recent.shift()
      recent.push(sample)
      // When printing instead of using the full-screen view, print nothing for the first sample, because rates need two
      // samples.
      if (screen === undefined && recent.length === 1) continue
      const { title, lines, data } = view(sample, recent[0]!, screen?.height ?? Number.POSITIVE_INFINITY)
      if (screen !== undefined) screen.show(`${clock}  ${title}`, lines)
      else if (options.output === 'table') await printText(`${clock}  ${title}\n${lines.join('\n')}\n\n`)
      else await printText(`${options.output === 'yaml' ? '---\n' : ''}${render({ time, ...data }, options.output)}\n`)
    }
    if (--left === 0) return
  }
}

/** Yields a sample after each interval, or a retriable error while the cluster is unavailable. */
async function* samplesOf(sample: () => Promise<ClusterSample>, intervalMs: number, end: AbortSignal) {
  while (!end.aborted) {
    const taken = await sample().catch((error: Error) => (isRetriableError(error) ? error : Promise.reject(error)))
    if (end.aborted) return
    yield taken
    await sleepUnlessStopped(intervalMs, end)
  }
}
