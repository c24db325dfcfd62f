export type Environment = Readonly<Record<string, string | undefined>>

/** Options of a JVM and of log4j. They share the prefix of the settings, but are not settings. */
const JVM_VARIABLE = /_OPTS$|(^|_)JMX_(PORT|HOSTNAME)$|_LOG4J2?_/

/**
 * Reads the settings in the variables that start with `prefix`, by the convention of Kafka's images: in a name, `_` stands for `.`,
 * `__` for `_`, and `___` for `-`.
 */
export function readVariables(env: Environment, prefix: string, excluded?: RegExp): Map<string, string> {
  const settings = new Map<string, string>()
  for (const [variable, value] of Object.entries(env)) {
    if (value === undefined || !variable.startsWith(prefix) || excluded?.test(variable)) continue
    if (isJvmVariable(variable) || isServiceLink(variable, value)) continue
    const name = variable.slice(prefix.length).toLowerCase()
    settings.set(
      name.replace(/_{1,3}/g, ({ length }) => '._-'[length - 1]!),
      value,
    )
  }
  return settings
}

export function isJvmVariable(variable: string): boolean {
  return JVM_VARIABLE.test(variable)
}

/** Kubernetes injects these for every Service, so a Service named `kafka` yields `KAFKA_PORT=tcp://10.0.0.1:9092`. */
function isServiceLink(variable: string, value: string): boolean {
  return (
    /_SERVICE_(HOST|PORT(_\w+)?)$|_PORT_\d+_(TCP|UDP|SCTP)(_\w+)?$/.test(variable) ||
    (variable.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value))
  )
}

/** Ottla's images set `OTTLA_CONTAINER`. */
export function isContainer(env: Environment): boolean {
  return Boolean(env.OTTLA_CONTAINER)
}

/** The host of a listener that the user has not configured. In a container, loopback would be unreachable. */
export function defaultHost(env: Environment): string {
  return isContainer(env) ? '0.0.0.0' : '127.0.0.1'
}
