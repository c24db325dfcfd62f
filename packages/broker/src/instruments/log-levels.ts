import type { LogFields, Logger, LogLevel } from '@ottla/platform'

export const ROOT_LOGGER = 'root'
export const REQUEST_LOGGER = 'kafka.request.logger'

/**
 * Kafka's logger names. A logger without its own level inherits from its nearest dotted parent, or else from the root.
 */
export const loggerNames: readonly string[] = [
  ROOT_LOGGER,
  'kafka',
  'kafka.authorizer.logger',
  'kafka.coordinator',
  'kafka.log',
  'kafka.network',
  REQUEST_LOGGER,
  'kafka.server',
  'kafka.server.KafkaApis',
  'kafka.server.ReplicaFetcher',
  'org.apache.kafka',
  'org.apache.kafka.controller',
  'org.apache.kafka.raft',
  'state.change.logger',
]

/** The levels from most to least verbose. Nothing is logged at FATAL, so it is equivalent to OFF. */
export const levelNames = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const
export type LevelName = (typeof levelNames)[number]

const ranks: Readonly<Record<LogLevel, number>> = { trace: 0, debug: 1, info: 2, warn: 3, error: 4 }

interface Threshold {
  rank: number
}

/**
 * The logger levels of one node, which can be changed at runtime through BROKER_LOGGER configs (KIP-412). `root.child({
 * logger: 'kafka.log' })` returns the logger with that name.
 */
export class LogLevels {
  readonly root: Logger
  readonly #own = new Map<string, LevelName>()
  readonly #thresholds = new Map<string, Threshold>(loggerNames.map((name) => [name, { rank: 0 }]))

  constructor(target: Logger) {
    const lowest = (Object.keys(ranks) as LogLevel[]).find((level) => target.isEnabled(level))
    this.set(ROOT_LOGGER, lowest === undefined ? 'OFF' : levelNames[ranks[lowest]])
    // As in Kafka's default configuration, a verbose root logger does not turn on request logging.
    if (target.isEnabled('warn')) this.set(REQUEST_LOGGER, 'WARN')
    this.root = this.#limited(target.withLevel?.('trace') ?? target, this.#thresholds.get(ROOT_LOGGER)!)
  }

  levelOf(name: string): LevelName {
    const dot = name.lastIndexOf('.')
    return this.#own.get(name) ?? this.levelOf(dot === -1 ? ROOT_LOGGER : name.slice(0, dot))
  }

  /** Sets a logger's level. `undefined` makes it inherit again, except for the root, which always has a level. */
  set(name: string, level: LevelName | undefined): void {
    if (level !== undefined) this.#own.set(name, level)
    else if (name !== ROOT_LOGGER) this.#own.delete(name)
    for (const [other, threshold] of this.#thresholds) threshold.rank = levelNames.indexOf(this.levelOf(other))
  }

  #limited(target: Logger, threshold: Threshold): Logger {
    const writer = (level: LogLevel) => (fields: LogFields, message: string) => {
      if (ranks[level] >= threshold.rank) target[level](fields, message)
    }
    return {
      error: writer('error'),
      warn: writer('warn'),
      info: writer('info'),
      debug: writer('debug'),
      trace: writer('trace'),
      isEnabled: (level) => ranks[level] >= threshold.rank && target.isEnabled(level),
      child: ({ logger: name, ...fields }) =>
        this.#limited(target.child(fields), this.#thresholds.get(String(name)) ?? threshold),
    }
  }
}

/** Returns a copy of `parts` in which `logger` is replaced by its child logger called `name`. */
export function loggingAs<Parts extends { readonly logger: Logger }>(name: string, parts: Parts): Parts {
  return { ...parts, logger: parts.logger.child({ logger: name }) }
}
