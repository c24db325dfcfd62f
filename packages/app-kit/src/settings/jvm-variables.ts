import type { Logger } from '@ottla/platform'
import { type Environment, isJvmVariable } from './environment.ts'

export const JAAS_PROPERTY = 'java.security.auth.login.config'
export const OAUTH_URLS_PROPERTY = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'
const KERBEROS_PROPERTY = 'java.security.krb5.conf'

/** The variables from which the start scripts of Kafka and Confluent take JVM options. Later ones take precedence. */
const OPTION_VARIABLES = [
  'JAVA_TOOL_OPTIONS',
  'EXTRA_ARGS',
  'KAFKA_OPTS',
  'SCHEMA_REGISTRY_OPTS',
  'KAFKAREST_OPTS',
  'KSQL_OPTS',
]

const levels: Readonly<Record<string, string>> = {
  ALL: 'trace',
  TRACE: 'trace',
  DEBUG: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERROR: 'error',
  FATAL: 'error',
  OFF: 'silent',
}

/** Returns the `-Dname=value` system properties in the JVM option variables. */
export function readSystemProperties(env: Environment): Map<string, string> {
  const options = OPTION_VARIABLES.map((variable) => env[variable] ?? '').join(' ')
  const matches = options.matchAll(/(?:^|\s)["']?-D([\w.-]+)=+(?:"([^"]*)"|'([^']*)'|([^\s"']*))/g)
  return new Map([...matches].map(([, name, ...values]) => [name!, values.find((value) => value !== undefined)!]))
}

/**
 * Returns Ottla's equivalents of the JVM variables for the log level and Kerberos. Variables that are already set keep
 * their values.
 */
export function translateJvmVariables(env: Environment, prefix: string): Record<string, string> {
  const level = env.OTTLA_LOG_LEVEL ?? rootLevelOf(env, prefix)
  const kerberos = env.KRB5_CONFIG ?? readSystemProperties(env).get(KERBEROS_PROPERTY)
  return { ...(level && { OTTLA_LOG_LEVEL: level }), ...(kerberos && { KRB5_CONFIG: kerberos }) }
}

function rootLevelOf(env: Environment, prefix: string): string | undefined {
  return levels[env[`${prefix}LOG4J_ROOT_LOGLEVEL`]?.trim().toUpperCase() ?? '']
}

/** Logs the JVM variables that are ignored. Only names are logged, because JVM options can contain passwords. */
export function reportJvmVariables(env: Environment, prefix: string, logger: Logger): void {
  const properties = [...readSystemProperties(env).keys()]
  const honored = [JAAS_PROPERTY, KERBEROS_PROPERTY, OAUTH_URLS_PROPERTY].filter((name) => properties.includes(name))
  const isForJvm = (variable: string) =>
    OPTION_VARIABLES.includes(variable) ||
    (isJvmVariable(variable) && ['KAFKA', 'JMX_', prefix].some((start) => variable.startsWith(start)))
  const isLevel = (variable: string) => variable === `${prefix}LOG4J_ROOT_LOGLEVEL` && rootLevelOf(env, prefix)
  const variables = Object.keys(env).filter((variable) => env[variable] && isForJvm(variable) && !isLevel(variable))
  if (variables.length > 0) {
    logger.info({ variables, ...(honored.length > 0 && { except: honored }) }, 'JVM and log4j variables are ignored')
  }
  const ofTls = properties.filter((name) => name.startsWith('javax.net.ssl.'))
  if (ofTls.length > 0) logger.warn({ properties: ofTls }, "Java's default key stores are not used; set ssl.* instead")
}
