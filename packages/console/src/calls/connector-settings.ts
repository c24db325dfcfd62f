import { HttpError } from '@ottla/http-server'
import { parseProperties } from '@ottla/platform'
import { isSecretName } from './cluster.ts'

export type ConnectorSettings = Readonly<Record<string, string>>

const HIDDEN = '(hidden)'
/**
 * Matches credentials in a setting's value, as in `://user:password@`, Oracle's `thin:user/password@` and `?token=`.
 * The bounded repetitions keep the matching time linear.
 */
const LOGIN =
  /:\/\/[^/@:\s]*:([^/@\s]*|[^@\s]{0,256})@|:(thin|oci):[^@\s]{1,256}@|(password|pwd|secret|token|key|sig)=/i
const isObject = (value: unknown) => typeof value === 'object' && value !== null

function mapped(settings: ConnectorSettings, replace: (setting: string, value: string) => string): ConnectorSettings {
  return Object.fromEntries(Object.entries(settings).map(([setting, value]) => [setting, replace(setting, value)]))
}

export function withoutSecrets(settings: ConnectorSettings): ConnectorSettings {
  return mapped(settings, (setting, value) => (isSecretName(setting) || LOGIN.test(value) ? HIDDEN : value))
}

/** Restores the real value of each setting that the user left as `(hidden)`. */
export function withSecretsOf(present: ConnectorSettings, edited: ConnectorSettings): ConnectorSettings {
  return mapped(edited, (setting, value) => {
    if (value !== HIDDEN) return value
    if (Object.hasOwn(present, setting)) return present[setting]!
    throw new HttpError(400, `${setting} needs its real value instead of ${HIDDEN}`)
  })
}

/** Parses connector settings from properties, a JSON object, or the `name` and `config` form of Connect's REST API. */
export function parseSettings(given: string): ConnectorSettings {
  const text = given.trim()
  if (!/^[{[]/.test(text)) return Object.fromEntries(parseProperties(text).entries)
  const json = parseJson(text)
  if (Array.isArray(json)) throw new HttpError(400, 'The settings are not a JSON object')
  const settings: object = isObject(json.config) ? { ...(json.name && { name: json.name }), ...json.config } : json
  const entries = Object.entries(settings).map(([setting, value]) => {
    if (typeof value === 'object') throw new HttpError(400, `The setting ${setting} is not a text, number or boolean`)
    return [setting, String(value)]
  })
  return Object.fromEntries(entries)
}

function parseJson(text: string) {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new HttpError(400, `The settings are not valid JSON: ${(cause as Error).message}`, { cause })
  }
}
