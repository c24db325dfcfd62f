import { HttpError } from '@ottla/http-server'
import { HIDDEN_SECRET, isSecretSetting } from '@ottla/operations'
import { parseProperties } from '@ottla/platform'

export type ConnectorSettings = Readonly<Record<string, string>>

const isObject = (value: unknown) => typeof value === 'object' && value !== null

function mapped(settings: ConnectorSettings, replace: (setting: string, value: string) => string): ConnectorSettings {
  return Object.fromEntries(Object.entries(settings).map(([setting, value]) => [setting, replace(setting, value)]))
}

export function withoutSecrets(settings: ConnectorSettings): ConnectorSettings {
  return mapped(settings, (setting, value) => (isSecretSetting(setting, value) ? HIDDEN_SECRET : value))
}

/** Restores the real value of each setting that the user left as `(hidden)`. */
export function withSecretsOf(present: ConnectorSettings, edited: ConnectorSettings): ConnectorSettings {
  return mapped(edited, (setting, value) => {
    if (value !== HIDDEN_SECRET) return value
    if (Object.hasOwn(present, setting)) return present[setting]!
    throw new HttpError(400, `${setting} needs its real value instead of ${HIDDEN_SECRET}`)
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
    if (typeof value === 'object') throw new HttpError(400, `The setting ${setting} is not a string, number or boolean`)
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
