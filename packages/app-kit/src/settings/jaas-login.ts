import { parseJaasFile } from '@ottla/security/server'
import { UsageError } from '../user-errors.ts'
import type { Environment } from './environment.ts'
import { JAAS_PROPERTY, readSystemProperties } from './jvm-variables.ts'
import { readTextFile } from './text-file.ts'

/**
 * Java's clients fall back to the `KafkaClient` section of the JVM's JAAS file. This sets `sasl.jaas.config` from that section, for each
 * prefix whose client uses SASL and has no login of its own.
 */
export function addJaasClientLogin(settings: Map<string, string>, prefixes: readonly string[], env: Environment): void {
  const path = readSystemProperties(env).get(JAAS_PROPERTY)
  const login = path === undefined ? undefined : readClientLogin(path)
  if (login === undefined) return
  for (const prefix of prefixes) {
    const usesSasl = /^\s*SASL_/i.test(settings.get(`${prefix}security.protocol`) ?? '')
    if (usesSasl && !settings.has(`${prefix}sasl.jaas.config`)) settings.set(`${prefix}sasl.jaas.config`, login)
  }
}

function readClientLogin(path: string): string | undefined {
  try {
    const [login] = parseJaasFile(readTextFile(path).text).get('KafkaClient') ?? []
    return login && formatJaasLogin(login.loginModule, login.options)
  } catch (cause) {
    throw new UsageError(`-D${JAAS_PROPERTY}=${path}: ${(cause as Error).message}`, { cause })
  }
}

/** Formats a value for `sasl.jaas.config`. */
export function formatJaasLogin(loginModule: string, options: Iterable<readonly [string, string]>): string {
  const quote = (text: string) => `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`
  const pairs = [...options].map(([name, value]) => `${/^[\w.-]+$/.test(name) ? name : quote(name)}=${quote(value)}`)
  return `${[loginModule, 'required', ...pairs].join(' ')};`
}
