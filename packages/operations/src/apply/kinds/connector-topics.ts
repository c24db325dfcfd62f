/** The topics that a connector reads and writes. */

import { JavaFormatError, JavaPattern } from '@ottla/java-compat/regex'
import { matchesWildcard, splitList } from '@ottla/platform'
import type { ConnectApi } from '@ottla/platform/internal/connect-api'
import type { Link, Uses } from '../adapter.ts'
import type { DeclaredConnector } from '../declaration.ts'
import { anyTopic, topicNamed } from '../graph.ts'

type Config = DeclaredConnector['config']

/** Returns the topics that a connector can write, with `*` for any characters, or undefined if the worker does not tell. */
export async function askWrittenTopics(connect: ConnectApi, config: Config): Promise<readonly string[] | undefined> {
  // Not knowing keeps more topics, and the check of a changed connector reports why the worker has rejected it.
  const [response] = await Promise.allSettled([connect.writtenTopics(config)])
  return (response.status === 'fulfilled' && response.value) || undefined
}

/** Returns the cause if a connector writes this topic, and all that may write it have stopped. */
export async function describeStoppedWriter(connect: ConnectApi, topic: string): Promise<string | undefined> {
  // A worker that is away may come back and write the topic.
  const [listing] = await Promise.allSettled([connect.list(['info', 'status'], 'health')])
  if (listing.status === 'rejected') return undefined
  let cause: string | undefined
  for (const [name, { info, status }] of Object.entries(listing.value)) {
    const written = await askWrittenTopics(connect, info.config)
    if (written?.every((pattern) => !matchesWildcard(pattern, topic))) continue
    for (const { health } of status.tasks.length > 0 ? status.tasks : [status.connector]) {
      if (health?.state !== 'stopped') return undefined
      if (written) cause = `connector ${name}, which writes ${topic}, has stopped: ${health.reason}. ${health.remedy}`
    }
  }
  return cause
}

/** `tracked` are the topics that the worker has seen it use. */
export function usesOfConnector(
  name: string,
  config: Config,
  written: readonly string[] | undefined,
  tracked: readonly string[],
): Uses {
  const unknown = anyTopic(`the settings of connector ${name} do not tell its topics`)
  const named = Object.entries(config).flatMap(([key, value]) =>
    /(^|\.)topics?(\.name)?$/.test(key) ? splitList(value) : [],
  )
  const pattern = config['topics.regex']?.trim()
  const isProvided = [...named, pattern].some((one) => /\$\{\w+:/.test(one ?? ''))
  const selected = isProvided ? [unknown] : pattern ? [compilePattern(pattern) ?? unknown] : []
  // Kafka's worker does not tell, but a connector with a subscription is a sink.
  const isSink = (config.topics !== undefined || pattern !== undefined) && !('source.cluster.alias' in config)
  const writes = written?.map(
    (topic): Link => ({ ...topicNamed(topic), matches: (other) => matchesWildcard(topic, other) }),
  )
  return {
    name,
    reads: [...[...named, ...tracked].map(topicNamed), ...selected],
    writes: writes ?? (isSink ? [] : [unknown]),
  }
}

function compilePattern(source: string): Link | undefined {
  try {
    const pattern = new JavaPattern(source)
    return { ...topicNamed(source), matches: (name) => pattern.matches(name) }
  } catch (error) {
    if (error instanceof JavaFormatError) return undefined
    throw error
  }
}
