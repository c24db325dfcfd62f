import { type Clock, defineLogger, type Logger, type LogLevel } from '@ottla/platform'

/** Log4j's levels, from least to most verbose. */
const levels = ['OFF', 'FATAL', 'ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE', 'ALL']
const ROOT = 'root'

/** The logger name for the worker's own messages, which Kafka operators already know. */
export const RUNTIME_LOGGER = 'org.apache.kafka.connect.runtime.Worker'

export interface LoggerLevel {
  readonly level: string
  readonly last_modified: number | null
}

export function isLevel(text: string): boolean {
  return levels.includes(text.toUpperCase())
}

/** Hierarchical loggers whose levels can be changed at run time (KIP-495). A connector logs under its class name. */
export class Loggers {
  readonly levels = new Map<string, LoggerLevel>()
  readonly #target: Logger
  readonly #clock: Clock

  constructor(target: Logger, clock: Clock, level: LogLevel | 'off') {
    this.#target = target
    this.#clock = clock
    this.levels.set(ROOT, { level: level.toUpperCase(), last_modified: null })
  }

  named(name: string): Logger {
    this.#add(name)
    const isWanted = (level: LogLevel) =>
      levels.indexOf(level.toUpperCase()) <= levels.indexOf(this.levels.get(name)!.level)
    return defineLogger({
      isEnabled: (level) => isWanted(level) && this.#target.isEnabled(level),
      write: (level, fields, message) => this.#target[level](fields, message),
    })
  }

  /** Sets the level of a logger and its descendants. Returns the names of the loggers that changed. */
  set(namespace: string, wanted: string): string[] {
    if (!isLevel(wanted)) return []
    const level = wanted.toUpperCase()
    const isRoot = namespace.toLowerCase() === ROOT
    if (!isRoot) this.#add(namespace)
    const covered = [...this.levels.keys()].filter((name) => isRoot || `${name}.`.startsWith(`${namespace}.`))
    const changed = covered.filter((name) => this.levels.get(name)?.level !== level)
    for (const name of changed) this.levels.set(name, { level, last_modified: this.#clock.now() })
    return changed.sort()
  }

  #add(name: string): void {
    if (this.levels.has(name)) return
    const parent = [...this.levels.keys()]
      .filter((other) => name.startsWith(`${other}.`))
      .sort()
      .at(-1)
    this.levels.set(name, { level: this.levels.get(parent ?? ROOT)!.level, last_modified: null })
  }
}
