import { parseProperties } from '@ottla/platform'
import { UsageError } from '../user-errors.ts'

export type Environment = Readonly<Record<string, string | undefined>>

/** Matches JVM and log4j variables, which share the prefix of the settings but are not settings. */
const JVM_VARIABLE = /_OPTS$|(^|_)JMX_(PORT|HOSTNAME)$|_LOG4J2?_/

/**
 * Reads settings from the variables that start with `prefix`. As in Kafka's images, `_` in a name stands for `.`, `__`
 * for `_`, and `___` for `-`.
 */
export function readVariables(env: Environment, prefix: string, excluded?: RegExp): Map<string, string> {
  const settings = new Map<string, string>()
  for (const [variable, value] of Object.entries(env)) {
    if (value === undefined || !variable.startsWith(prefix) || excluded?.test(variable)) continue
    if (isJvmVariable(variable) || isServiceLink(variable, value)) continue
    const name = variable.slice(prefix.length).toLowerCase()
    settings.set(
      name.replace(/_{1,3}/g, ({ length }) => '._-'[length - 1]!),
      prefix.startsWith('OTTLA_') ? value : parseValue(variable, value),
    )
  }
  return settings
}

/**
 * Applies the escapes and line continuations of a properties file, because the images that Ottla replaces copy their
 * variables into one. Other line breaks would end the value there. Here they are kept, so that a value can be a PEM block.
 */
function parseValue(variable: string, value: string): string {
  const oneEntry = value
    .replace(/[\r\n]+$/, '')
    .replace(/\\(?:\r\n|.)|[\r\n]/gs, (found) => ({ '\r': '\\r', '\n': '\\n' })[found] ?? found)
  const { entries, malformed } = parseProperties(`value=${oneEntry}`)
  if (malformed.length === 0) return entries.get('value')!
  throw new UsageError(`${variable} has a \\u without four hex digits after it; write a backslash as \\\\`)
}

export function isJvmVariable(variable: string): boolean {
  return JVM_VARIABLE.test(variable)
}

/**
 * Whether Kubernetes injected this variable for a Service. A Service named `kafka`, for example, yields
 * `KAFKA_PORT=tcp://10.0.0.1:9092`.
 */
function isServiceLink(variable: string, value: string): boolean {
  return (
    /_SERVICE_(HOST|PORT(_\w+)?)$|_PORT_\d+_(TCP|UDP|SCTP)(_\w+)?$/.test(variable) ||
    (variable.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value))
  )
}

/** Whether the process runs in one of Ottla's images, which set `OTTLA_CONTAINER`. */
export function isContainer(env: Environment): boolean {
  return Boolean(env.OTTLA_CONTAINER)
}

/** Returns the default host for a listener: loopback, except in a container, where loopback would be unreachable. */
export function defaultHost(env: Environment): string {
  return isContainer(env) ? '0.0.0.0' : '127.0.0.1'
}
