/**
 * Contexts for running a connector without a worker, for example in tests. Members that the caller omits get no-op
 * defaults.
 */
import { silentLogger } from '@ottla/client/parts'
import { type Logger, MetricRegistry, type Platform } from '@ottla/platform'
import { nodePlatform } from '@ottla/platform/node'
import type { ConnectorContext, SinkContext, SourceContext } from './connector.ts'

const ignore = () => {}

/** Creates a platform with the real clock, disk and network, and its own metric registry. */
export function defaultPlatform(logger: Logger = silentLogger): Platform {
  return nodePlatform({ logger, metrics: new MetricRegistry() })
}

/**
 * Creates a ConnectorContext for running a connector without a worker. It defaults to the real platform with logging
 * disabled.
 */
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

/** Creates a SourceContext for running a task without a worker. By default, there are no stored offsets, and `reportBadItem` rejects. */
export function sourceContext(given: Partial<SourceContext> = {}): SourceContext {
  return {
    taskId: 0,
    offsetOf: async () => null,
    reportBadItem: (_item, error) => Promise.reject(error),
    ...connectorContext(given),
  }
}

/**
 * Creates a SinkContext for running a task without a worker. By default, `reportError` rejects and the consumer
 * controls do nothing.
 */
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
