/** Contexts for running a connector without a worker, as its tests do. What the caller leaves out does nothing. */
import { silentLogger } from '@ottla/client/parts'
import { type Logger, MetricRegistry, type Platform } from '@ottla/platform'
import { nodePlatform } from '@ottla/platform/node'
import type { ConnectorContext, SinkContext, SourceContext } from './connector.ts'

const ignore = () => {}

/** The real clock, disk and network, with metrics of its own. */
export function defaultPlatform(logger: Logger = silentLogger): Platform {
  return nodePlatform({ logger, metrics: new MetricRegistry() })
}

export function connectorContext(given: Partial<ConnectorContext> = {}): ConnectorContext {
  const platform = given.platform ?? defaultPlatform(given.logger)
  return {
    connectorName: given.properties?.name ?? 'connector',
    properties: {},
    logger: platform.logger,
    platform,
    signal: new AbortController().signal,
    ...given,
  }
}

export function sourceContext(given: Partial<SourceContext> = {}): SourceContext {
  return { taskId: 0, offsetOf: async () => null, ...connectorContext(given) }
}

export function sinkContext(given: Partial<SinkContext> = {}): SinkContext {
  return {
    taskId: 0,
    canReportErrors: given.reportError !== undefined,
    reportError: (_record, error) => Promise.reject(error),
    seek: ignore,
    requestCommit: ignore,
    assignment: () => [],
    pause: ignore,
    resume: ignore,
    timeout: ignore,
    ...connectorContext(given),
  }
}
